import t from "tap";
import { oneGroup, type Topology } from "../../cluster/interfaces/topology.ts";
import type { Effect } from "../effect.ts";
import { expectationsOf, lastingOf, whyNotSurvivable } from "./survivable.ts";

const nodes = ["n1", "n2", "n3", "n4", "n5"];

t.test("faults that affect only liveness have no limit", async (t) => {
  const all: Effect = { down: nodes, paused: nodes, disks: nodes };
  t.equal(whyNotSurvivable(oneGroup(nodes), [], all), null, "all at once");
  t.equal(whyNotSurvivable(oneGroup(nodes), [all], all), null, "and again");
  t.equal(lastingOf(all), null, "nothing of it is left after heal");
});

t.test("no more than a minority may lose its data, whichever faults cause the loss", async (t) => {
  const one: Effect = { retired: ["n1"], down: ["n1"] };
  const two: Effect = { retired: ["n2"] };
  t.equal(whyNotSurvivable(oneGroup(nodes), [], one), null);
  t.equal(whyNotSurvivable(oneGroup(nodes), [one], two), null);
  t.equal(
    whyNotSurvivable(oneGroup(nodes), [one, two], { retired: ["n3"] }),
    "no more than 2 of 5 nodes may lose their data",
  );
  t.equal(
    whyNotSurvivable(oneGroup(nodes), [], { retired: ["n1", "n2", "n3"] }),
    "no more than 2 of 5 nodes may lose their data",
    "in one instance",
  );
  t.equal(
    whyNotSurvivable(oneGroup(["n1", "n2"]), [], { retired: ["n1"] }),
    "no more than 0 of 2 nodes may lose their data",
  );
  t.equal(
    whyNotSurvivable(oneGroup(nodes), [one, two], { down: ["n3"] }),
    null,
    "others may still be hit",
  );
});

t.test("a removed voter counts like a node that lost its data, until it votes again", async (t) => {
  const tooMany = "no more than 2 of 5 nodes may be removed or lose their data";
  t.equal(whyNotSurvivable(oneGroup(nodes), [], { away: ["n1", "n2"] }), null);
  t.equal(whyNotSurvivable(oneGroup(nodes), [{ away: ["n1", "n2"] }], { away: ["n3"] }), tooMany);
  t.equal(
    whyNotSurvivable(oneGroup(nodes), [{ retired: ["n1"] }, { away: ["n2"] }], { away: ["n3"] }),
    tooMany,
  );
  t.equal(
    whyNotSurvivable(oneGroup(nodes), [{ away: ["n1", "n2"] }], { retired: ["n3"] }),
    tooMany,
  );
  t.equal(
    whyNotSurvivable(oneGroup(nodes), [{ away: ["n1"] }], { retired: ["n1"] }),
    "n1 could never become a voter again",
  );
  t.equal(
    whyNotSurvivable(oneGroup(nodes), [{ away: ["n1", "n2"] }], { down: nodes }),
    null,
    "they may be killed",
  );
  t.equal(lastingOf({ away: ["n1"] }), null, "nothing of it is left after heal");
});

t.test("a node that lost data is not started again", async (t) => {
  const lost = lastingOf({ disks: ["n1"], retired: ["n1"] });
  t.same(lost, { retired: ["n1"], forgets: [] });
  t.equal(
    whyNotSurvivable(oneGroup(nodes), [lost ?? {}], { down: ["n1", "n2"] }),
    "n1 lost data and must not restart",
  );
});

t.test("a node must not restart after losing durable data", async (t) => {
  t.equal(
    whyNotSurvivable(oneGroup(nodes), [], { down: ["n1"], forgets: ["n1"] }),
    "n1 would rejoin after losing durable data",
  );
});

t.test(
  "the guarantees expected of a cluster depend on the data that its faults destroyed",
  async (t) => {
    const cases: readonly [string, readonly Effect[], boolean, boolean][] = [
      ["nothing happened", [], true, true],
      ["all lost power", [{ down: nodes }], true, true],
      ["a minority is gone", [{ retired: ["n1"] }, { retired: ["n1", "n2"] }], true, true],
      ["a majority is gone, and knows it", [{ retired: ["n1", "n2", "n3"] }], true, false],
      ["one forgot", [{ down: ["n2"] }, { forgets: ["n1"] }, { forgets: ["n2"] }], false, false],
    ];
    for (const [name, effects, isSafeThroughout, liveness] of cases) {
      const records = effects.map((effect, at) => ({ effect, injectedAt: at * 1e9 }));
      const safeUntilNs = isSafeThroughout ? Number.POSITIVE_INFINITY : 1e9;
      t.same(expectationsOf(oneGroup(nodes), records), { safeUntilNs, liveness }, name);
    }
    const skipped = { injectedAt: null, effect: { forgets: ["n1"] } };
    t.equal(
      expectationsOf(oneGroup(nodes), [skipped]).liveness,
      true,
      "what was not done counts for nothing",
    );
  },
);

t.test("only voters count, so losing a non-voter does not affect the majority", async (t) => {
  const voters = ["n1", "n2", "n3"];
  const others: Effect = { retired: ["n4", "n5"] };
  t.equal(whyNotSurvivable(oneGroup(voters), [others], { retired: ["n1"] }), null);
  t.equal(
    whyNotSurvivable(oneGroup(voters), [{ retired: ["n1"] }], { retired: ["n2"] }),
    "no more than 1 of 3 nodes may lose their data",
  );
  const records = [{ injectedAt: 1, effect: others }];
  t.equal(expectationsOf(oneGroup(voters), records).liveness, true);
  t.equal(
    expectationsOf(oneGroup(voters), [{ injectedAt: 1, effect: { retired: ["n1", "n2"] } }])
      .liveness,
    false,
  );
});

t.test("each group has its own limit on lost nodes", async (t) => {
  const topology: Topology = {
    groups: [
      { name: "meta", nodes: ["n1", "n2", "n3"], quorum: "majority" },
      { name: "storage", nodes: ["n4", "n5", "n6"], quorum: 1 },
    ],
  };
  const isLive = (...retired: string[]): boolean =>
    expectationsOf(topology, [{ injectedAt: 1, effect: { retired } }]).liveness;
  t.equal(whyNotSurvivable(topology, [{ retired: ["n1"] }], { retired: ["n4", "n5"] }), null);
  t.ok(isLive("n1", "n4", "n5"));
  t.equal(
    whyNotSurvivable(topology, [{ retired: ["n1"] }], { retired: ["n2"] }),
    "no more than 1 of 3 nodes of meta may lose their data",
  );
  t.notOk(isLive("n1", "n2"));
});

t.test("a loss is measured against the shards at its injection", async (t) => {
  const loss = { injectedAt: 1, effect: { retired: ["n1"] } };
  const groups = [{ name: "shard a", nodes: ["n1"], quorum: 1 }];
  t.ok(expectationsOf(oneGroup(nodes), [loss]).liveness);
  t.notOk(expectationsOf(oneGroup(nodes), [{ ...loss, groups }]).liveness);
});
