import t from "tap";
import { load } from "../../../workloads/src/testing/small-workload.ts";
import { simulateAndCheck } from "./check-simulated.ts";
import { createPlan } from "./sim-plan.ts";
import { registries } from "./testing/shipped-workload.ts";

const head = `name: w
system: raft-kv
nodes: 3
after: { settle: 500ms }
`;

/** Returns the result, and each invocation with its group and phase. Invocations after the last phase are left out. */
function run(text: string, checks = "{ checker: stats, okAtLeast: 1 }") {
  const plan = createPlan(
    {
      workload: load(
        `${head}${text}check: [{ checker: linearizable, model: versioned-kv }, ${checks}]`,
      ),
      bug: null,
    },
    registries,
  );
  const { simulated, judged } = simulateAndCheck(plan, 1);
  type Line = { name: string; process: number; node: string };
  const groups = new Map<unknown, Line>();
  const starts: Record<string, number> = {};
  const calls: { f: string; ms: number; phase: string; group: Line | undefined }[] = [];
  let phase = "";
  for (const { f, type, time, process, value } of simulated.load.ops) {
    const line = value as Line;
    if (f === "group") groups.set(line.process, line);
    else if (f === "phase") {
      phase = line.name;
      starts[phase] = time / 1e6;
    } else if (type === "invoke" && phase !== null) {
      calls.push({ f, ms: time / 1e6 - (starts[phase] ?? 0), phase, group: groups.get(process) });
    }
  }
  return { judged, calls, starts, ops: simulated.load.ops };
}

const distinct = <Item>(items: Item[]): Item[] => [...new Set(items)];

t.test("each group has its own operations and rate, and a phase can replace them", async (t) => {
  const { judged, calls, starts, ops } = run(`groups:
  - { name: writers, clients: 2, rate: 40/s, operations: [{ f: put, version: latest }, { f: get }] }
  - { name: readers, node: n3, rate: 10/s, operations: [{ f: get }] }
phases:
  - { name: load, groups: [writers], until: { writes: 10 } }
  - { name: mixed, duration: 2s }
  - { name: pause, duration: 1s, rate: 0/s }
  - { name: ramp, duration: 2s, rate: 0/s..300/s, operations: [{ f: get }] }
`);
  const count = (phase: string, group: string, untilMs = Infinity) =>
    calls.filter((call) => call.phase === phase && call.group?.name === group && call.ms < untilMs)
      .length;

  t.equal(judged.verdict, "valid");
  const written = ops.filter(
    ({ f, type, time }) => f === "put" && type === "ok" && time / 1e6 <= Number(starts["mixed"]),
  );
  t.equal(written.length, 10, "the first phase ends at the tenth write");
  t.same(
    [count("load", "readers"), count("pause", "writers"), count("pause", "readers")],
    [0, 0, 0],
  );
  t.same([count("mixed", "writers"), count("mixed", "readers")], [80, 20]);
  t.same(
    [count("ramp", "writers"), count("ramp", "readers")],
    [200, 100],
    "the groups share the rate",
  );
  t.equal(count("ramp", "writers", 1000), 50, "a quarter of a ramp from zero is in its first half");
  t.same(distinct(calls.filter(({ phase }) => phase === "ramp").map(({ f }) => f)), ["get"]);
  t.same(distinct(calls.filter(({ group }) => group?.node === "n3").map(({ f }) => f)), ["get"]);
});

t.test("a closed loop switches its operations at the start of a phase", async (t) => {
  const { calls } = run(`clients: 2
phases:
  - { name: write, duration: 300ms, operations: [{ f: put }] }
  - { name: read, duration: 300ms, operations: [{ f: get }] }
`);
  const inPhase = (name: string) => calls.filter(({ phase }) => phase === name).map(({ f }) => f);
  t.ok(inPhase("write").includes("put"));
  t.same(distinct(inPhase("read")), ["get"]);
});

t.test("groups that are pinned to a role move when the leader changes", async (t) => {
  const { calls, ops } = run(`duration: 12s
groups:
  - { name: a, node: leader, rate: 20/s, operations: [{ f: put, version: latest }, { f: get }] }
  - { name: b, node: follower, rate: 20/s, operations: [{ f: get }] }
nemesis: { faults: [{ fault: transfer, every: 1s, for: 500ms }], quiet: { last: 2s } }
`);
  const last = (name: string) =>
    calls.findLast(({ group, ms }) => group?.name === name && ms < 12_000)?.group?.node;
  const nodes = (name: string) =>
    distinct(calls.filter(({ group }) => group?.name === name).map(({ group }) => group?.node));
  const leader = ops.findLast(({ f, type }) => f === "put" && type === "ok")?.node;

  t.ok(nodes("a").length > 1 && nodes("b").length > 1);
  t.equal(last("a"), leader);
  t.not(last("b"), leader);
});

t.test("a group that is never served, or an event that never happens, is vacuous", async (t) => {
  const { judged } = run(`groups:
  - { name: writers, route: leader, rate: 50/s, operations: [{ f: put, version: latest }, { f: get }] }
  - { name: rare, rate: 1/s, operations: [{ f: get }] }
phases:
  - { name: first, duration: 100ms }
  - { name: wait, groups: [writers], until: { log: never printed }, duration: 1s }
`);
  t.equal(judged.verdict, "vacuous");
  t.same(judged.vacuousCodes, ["phase:wait", "group:rare"]);
});

t.test("a phase does not wait for the operations of the phase before it", async (t) => {
  const { calls } = run(`rate: 50/s
operations: [{ f: get }]
phases: [{ name: a, duration: 1s }, { name: b, duration: 1s }]
nemesis: { faults: [{ fault: pause, nodes: all, for: 2s }] }
`);
  t.equal(calls.filter(({ phase, ms }) => phase === "b" && ms < 200).length, 10);
});

t.test("the final quiet period and the measured rate follow a load that ends early", async (t) => {
  const { judged, starts } = run(
    `rate: 50/s
operations: [{ f: get }, { f: put, version: latest }]
phases: [{ name: a, until: { writes: 5 } }, { name: b, duration: 3s }, { name: quiet, duration: 2s }]
nemesis: { quiet: { last: 2s }, faults: [{ fault: pause, nodes: follower, every: 1s, for: 900ms }] }
`,
    "{ checker: stats, okAtLeast: 1, rateAtLeast: 49/s }",
  );
  t.equal(judged.verdict, "valid", judged.sentence);
  t.ok(
    judged.faults.every(({ injectedAt }) => Number(injectedAt) / 1e6 <= Number(starts["quiet"])),
  );
});

t.test("service bounds prove nothing if most operations were dropped", async (t) => {
  const { judged } = run(
    "duration: 300ms\nclients: 1\nclientsMax: 1\nrate: 5000/s\noperations: [{ f: get }, { f: put }]\n",
    "{ checker: stats, okAtLeast: 1 }, { checker: service, maxOutage: 1s }",
  );
  t.same(judged.vacuousCodes, ["dropped"]);
});
