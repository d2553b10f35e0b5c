import t from "tap";
import type { Topology } from "../../../interfaces/topology.ts";
import { runVirtualSystem } from "../../testing/virtual-system.ts";

const roles = { store: ["n1", "n2", "n3"], worker: ["n4"], gateway: ["n5"] };
const topology: Topology = {
  roles,
  zones: { a: ["n1", "n4"], "1h": ["n2"], c: ["n3", "n5"] },
  groups: [
    { name: "store", nodes: roles.store, quorum: "majority" },
    { name: "gateway", nodes: roles.gateway, quorum: 1 },
  ],
};
const run = (keys = {}) => runVirtualSystem({}, { topology: () => topology }, keys);
const only = (nodes: unknown) => ({
  nemesis: { sequential: true, faults: [{ fault: "kill", nodes, for: "2s" }] },
});

t.test(
  "the default run hits each role once, and loses the zones that `needs` allows",
  async (t) => {
    const { verdict, faults, exercised } = run();

    t.equal(verdict, "valid");
    t.same(
      faults
        .filter(({ situation }) => !situation)
        .slice(5, -2)
        .map(({ fault, targets }) => `${fault} ${targets}`),
      ["kill n4", "partition n4", "kill n5", "partition n5", "kill n1,n4", "kill n2"],
    );
    t.match(exercised?.skipped, [
      { reason: /^zone c was left out, .* 1 of 1 nodes of gateway, which would lose n5/ },
    ]);
  },
);

t.test("the default run leaves out a zone that holds a whole shard", async (t) => {
  const shards = { x: ["n1", "n2"], y: ["n3", "n4", "n5"] };
  const zoned = { groups: [], zones: { a: shards.x, b: ["n3"] }, shards: { needs: 1 } };
  const { exercised } = runVirtualSystem({ shards, names: ["shards"] }, { topology: () => zoned });
  t.match(
    exercised?.skipped.map(({ reason }) => reason).join("\n"),
    /^zone a was left out, .* of shard x.*$/,
  );
});

t.test("the roles and zones that a run missed are optional claims", async (t) => {
  const { verdict, sentence, exercised } = run(only({ role: "worker" }));
  t.equal(verdict, "valid");
  t.match(sentence, "faults on the role store, faults on the role gateway");
  t.same(
    exercised?.skipped.map(({ fault }) => fault),
    ["role store", "role gateway"],
  );
  const short = run({ duration: "5s" });
  t.match(
    short.claims?.find(({ id }) => id === "fault/kill/zone:c"),
    { need: "optional", status: "untested" },
  );
  t.ok(short.exercised?.skipped.some(({ fault }) => fault === "loss of zone c"));
});

t.test("a wrong selector is refused with its line, or makes the run vacuous", async (t) => {
  const cases: [unknown, RegExp][] = [
    [{ role: "stor" }, /own.yaml:\d+:\d+.*did you mean store/],
    [[[{ zone: "constructor" }]], /zone: expected one of a, 1h, c/],
    [{ role: "worker", zone: "c" }, /role worker in zone c has no nodes/],
    [{ rol: "store" }, /unknown key rol/],
    [{ pick: "leader" }, /expected one of the keys role, shard, zone/],
    [[{ zone: "a", pick: "each" }], /pick: expected one of/],
  ];
  for (const [nodes, message] of cases) t.throws(() => run(only(nodes)), message);
  t.match(run(only({ shard: "x", pick: "each" })), {
    verdict: "vacuous",
    vacuous: [/no node reported the shard x/],
  });
});

t.test("a default run that had no time for a role is vacuous", async (t) => {
  t.match(
    run({ duration: "8s" }).vacuous.join(),
    "no kill fault targeted the role gateway. Set a longer",
  );
});
