import t from "tap";
import { oneGroup, type Topology } from "../../../cluster/interfaces/topology.ts";
import { runVirtualSystem, type VirtualRun } from "../../../cluster/run/testing/virtual-system.ts";
import { hasQuorums } from "../../../nemesis/verdict/quorums.ts";

const roles = { store: ["n1", "n2", "n3"], locks: ["n4"], router: ["n5"] };
const routed: Topology = {
  roles,
  entry: roles.router,
  groups: [
    { name: "store", nodes: roles.store, quorum: "majority" },
    { name: "locks", nodes: roles.locks, quorum: 1 },
    { name: "router", nodes: roles.router, quorum: 1 },
  ],
};
const held = ({ claims = [] }: VirtualRun): string[] =>
  claims.flatMap(({ id, status }) => (status === "held" && id.split("situation/")[1]) || []);
const faultsOf = (run: VirtualRun, name: string) =>
  run.records.filter(({ situation }) => situation === name);

t.test("seeds take turns, so that a few runs prove every situation", async (t) => {
  const runOf = (seed: number) => runVirtualSystem({ seed, failoverMs: 500 });
  const runs = [1, 2, 3].map(runOf);
  const listed = runs[0]?.claims?.filter(({ id }) => id.startsWith("situation/")) ?? [];
  // A new row changes the order of every seed, so no fixed set of seeds would do.
  while (new Set(runs.flatMap(held)).size < listed.length && runs.length < listed.length)
    runs.push(runOf(runs.length + 1));

  t.same(new Set(runs.map(({ verdict }) => verdict)), new Set(["valid"]));
  t.ok(new Set(runs.map((run) => String(held(run)))).size >= 3);
  t.same(
    new Set(runs.flatMap(held).map((name) => `situation/${name}`)),
    new Set(listed.map(({ id }) => id)),
  );
});

t.test("behind a router, the leader loses everything else, and is then killed", async (t) => {
  const run = runVirtualSystem({}, { topology: () => routed });
  const [cut, kill] = faultsOf(run, "leader-cut-off-from-peers");
  const leader = cut?.targets[0];

  t.equal(run.verdict, "valid", run.sentence);
  t.same(
    cut?.effect.cut?.flatMap(({ from, to }) => (from === leader ? to : [])),
    [...roles.store, "n4"].filter((node) => node !== leader),
  );
  t.match(kill, { fault: "kill", targets: [leader], partOf: cut?.id });
  t.match(
    run.claims?.find(({ id }) => id.endsWith("cut-off-from-peers")),
    { need: "required", status: "held" },
  );
});

t.test("without `restartAll`, no situation takes more nodes than `needs` allows", async (t) => {
  const topology = {
    groups: [
      {
        name: "all",
        nodes: oneGroup(["n1", "n2", "n3", "n4", "n5"]).groups[0]?.nodes ?? [],
        quorum: 4,
      },
    ],
  };
  for (const seed of [1, 2]) {
    const file = { allowsRestartAll: false, topology: () => topology };
    const run = runVirtualSystem({ seed, readyAfterMs: 1500 }, file);
    const injected = run.records.filter(({ injectedAt }) => injectedAt !== null);
    for (const { id, injectedAt } of injected) {
      const active = injected.filter(
        (one) =>
          Number(one.injectedAt) <= Number(injectedAt) &&
          Number(injectedAt) < Number(one.healedAt) + (one.effect.down ? 1.5e9 : 0),
      );
      const effects = active.map(({ effect: { excused: _, ...effect } }) => effect);
      t.ok(hasQuorums(topology, effects), `seed ${seed}, ${id}`);
    }
    t.ok(held(run).length > 3);
  }
});

t.test("the load ends during the last fault", async (t) => {
  const run = runVirtualSystem({});
  const [last] = faultsOf(run, "load-ends-during-fault");
  const calls = run.evidence.load.ops.filter(({ intended }) => intended !== undefined);
  const endMs = Number(/^end: (\d+)/.exec(run.schedule)?.[1]);

  t.equal(last, run.records.at(-1));
  t.ok(Number(last?.injectedAt) < endMs * 1e6 && endMs * 1e6 <= Number(last?.healBeganAt));
  t.ok(calls.every(({ time }) => time < endMs * 1e6 + 1e6 || time >= Number(last?.healedAt)));
});

t.test("with a short duration, the situations that do not fit are optional", async (t) => {
  const run = runVirtualSystem({}, {}, { duration: "30s" });
  const claim = run.claims?.find(({ id }) => id === "situation/load-ends-during-fault");

  t.equal(run.verdict, "valid");
  t.match(claim, { need: "optional", status: "untested", reason: /`duration`/ });
});

t.test("no write follows the last fault while the replicas differ", async (t) => {
  const writesAfterHeal = (isRepaired: boolean): number => {
    let kills = 0;
    const { records, evidence } = runVirtualSystem(
      {
        hangs: (_operation, _nowMs, count) => {
          kills = count;
          return false;
        },
        serves: (_operation, _nowMs, home) => ({
          afterMs: 200,
          value: home === "n5" && kills > 0 && !isRepaired ? "old" : "new",
        }),
      },
      { consistency: "eventual" },
      {
        nemesis: {
          sequential: true,
          faults: [{ fault: "kill", nodes: "n5", until: "end", for: "1s" }],
        },
      },
    );
    const healedAt = Number(records[0]?.healedAt);
    return evidence.load.ops.filter(({ f, time }) => f === "write" && time > healedAt).length;
  };
  t.equal(writesAfterHeal(false), 0);
  t.ok(writesAfterHeal(true) > 0);
});

t.test("a situation's steps count towards `needs` on the nodes that really run", async (t) => {
  const topology = (nodes: readonly string[]) => ({ groups: [{ name: "all", nodes, quorum: 4 }] });
  const file = { allowsRestartAll: false, nodesDefault: 7, nodeCounts: [5, 7], topology };
  const names = held(runVirtualSystem({ failoverMs: 300 }, file, { nodes: 5 }));

  t.ok(names.includes("failover-on-slow-links"), "slow links take no node away");
  t.notOk(names.includes("new-leader-fails") || names.includes("lagging-follower-returns"));
});

t.test("a full isolation stays owed unless the entry nodes are known to be routers", async (t) => {
  const isOwed = (file: object) =>
    runVirtualSystem({}, { topology: () => routed, ...file }).evidence.workload.nemesis.faults.some(
      ({ parameters, optional }) => parameters["shape"] === "isolate-leader" && !optional,
    );
  t.same([isOwed({}), isOwed({ leaders: { n5: false } })], [true, false]);
});

t.test("an optional wait for a failover requires none", async (t) => {
  t.equal(
    runVirtualSystem({ failoverMs: Infinity }, { survives: ["slow-links"] }).verdict,
    "valid",
  );
});
