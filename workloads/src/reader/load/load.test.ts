import t from "tap";
import { load, problemsOf, registries } from "../../testing/small-workload.ts";
import { formatWorkload } from "../convert-workload.ts";

const head = "name: w\nsystem: raft-kv\ncheck: [{ checker: linearizable, model: versioned-kv }]\n";
const groups = `groups:
  - { name: writers, clients: 5, route: leader, operations: [{ f: put }] }
  - { name: readers, clients: 2, node: follower, rate: 50/s, operations: [{ f: get }] }
`;
const phases = `phases:
  - { name: load, until: { writes: 500 } }
  - { name: ramp, duration: 20s, rate: 0/s..400/s }
`;
const gets = "operations: [{ f: get }]\n";
const both = "operations: [{ f: get }, { f: put }]\n";

t.test("the workload has the totals of its groups and phases", async (t) => {
  t.match(load(head + groups + phases), {
    clients: 7,
    clientsMax: 70,
    durationMs: 80_000,
    operations: [{ f: "put" }, { f: "get" }],
  });
});

t.test("a run's workload.yaml loads as the same workload", async (t) => {
  const read = "  - { name: read, duration: 1s, operations: [{ f: get, weight: 2 }] }\n";
  for (const text of [groups, groups + phases + read, `${both}rate: 9/s\n${phases}${read}`]) {
    const workload = load(head + text);
    t.strictSame(load(formatWorkload(workload, registries)), workload);
  }
});

t.test("--duration scales the phases of fixed length", async (t) => {
  const scaled = load(head + both + phases, { duration: "8s" });
  t.same(
    scaled.phases?.map(({ durationMs }) => durationMs),
    [60_000, 8000],
  );
});

t.test("mistakes are reported with their line and column", async (t) => {
  const cases = {
    "groups: [{ name: a }]": "4:10: group a has no operations",
    [`${gets}groups: [{ name: a, node: n9 }]`]:
      "5:27: node: expected one of n1, n2, n3, n4, n5, leader, follower",
    [`${gets}nodes: 1\ngroups: [{ name: a, node: follower }]`]:
      "6:27: node: expected one of n1, leader,",
    [`${gets}groups: [{ name: a, node: n1, route: leader }]`]: "5:31: route: remove it",
    [`${gets}groups: [{ name: a }, { name: a }]`]: "5:31: name: expected a name that no other",
    [`${gets}clients: 3\ngroups: [{ name: a }]`]: "5:1: clients: set it in each group",
    [`${gets}fitRate: true\ngroups: [{ name: a }]`]: "5:1: fitRate: remove it",
    [`${gets}phases: [{ name: a }]`]: "5:10: phase a cannot end; add duration or until",
    [`${gets}phases: [{ name: a, until: { writes: 1 } }]`]:
      "5:28: phase a cannot end, because no client writes",
    [`${both}phases: [{ name: a, rate: 0/s, until: { writes: 1 } }]`]: "5:39: phase a cannot end",
    [`${gets}phases: [{ name: a, until: { log: "(" } }]`]: "5:35: log: Invalid regular expression",
    [`${gets}phases: [{ name: a, duration: 0s }]`]: "5:31: duration: expected more than 0s",
    "phases: [{ name: a, duration: 1s }]": "4:10: phase a has no operations",
    [`${gets}duration: 1s\nphases: [{ name: a, duration: 1s }]`]:
      "5:1: duration: set it in each phase",
    [`${groups}phases: [{ name: a, duration: 1s, groups: [readers, writer] }]`]:
      "did you mean writers?",
    [`${groups}phases: [{ name: a, duration: 1s, groups: [readers] }]`]:
      "5:5: group writers runs in no phase",
    [`${gets}phases: [{ name: a, duration: 10h, rate: 1000/s }]`]:
      "5:1: phases: the load has about 36,000,000",
    [`${gets}phases: [{ name: a, until: ready, rate: 1/s..9/s }]`]:
      "5:41: rate: a ramp needs a duration",
    [`${gets}phases: [{ name: a, duration: 1s, operations: [{ f: put }] }]`]:
      "4:1: operations: these never run",
    "": "1:1: missing key operations: expected a list of operations",
  };
  for (const [text, problem] of Object.entries(cases)) {
    t.match(problemsOf(head + text).join("\n"), problem, problem);
  }
});

t.test("each round of `repeat` has its own phases, faults and checks", async (t) => {
  const text = `name: w
system: raft-kv
model: versioned-kv
operations: [{ f: put, then: [{ f: get, node: other }] }]
phases:
  - { name: calm, duration: 1s }
  - { name: storm, duration: 3s, faults: [{ fault: kill, for: 1s }] }
repeat: 2
check: [{ checker: service, phase: calm, errorsBelow: 1% }, { checker: stats }]`;
  const workload = load(text);
  t.equal(workload.durationMs, 8000);
  t.match(workload.nemesis.phases, [{ name: "storm-1" }, { name: "storm-2" }]);
  t.same(
    workload.check.map(({ options }) => options["phase"]),
    ["calm-1", "calm-2", undefined],
  );
  t.strictSame(load(formatWorkload(workload, registries)), workload);
  t.equal(load(text, { duration: "16s" }).durationMs, 16_000);
  t.same(problemsOf(text.replace(", duration: 1s", "")), [
    "w.yaml:6:5: phase calm cannot end; add duration or until",
  ]);
  t.match(problemsOf(text.replace("stats", "stat")), [/^w.yaml:9:72: .*did you mean stats/]);
});

t.test("mistakes in journeys and in `repeat` are reported at their line", async (t) => {
  const cases = {
    [`${gets}repeat: 2`]: "5:9: repeat: expected a workload with phases",
    [`${both}${phases}repeat: 501`]: "8:9: repeat: expected an integer from 1 to 500",
    "operations: [{ f: put, then: [{ f: gett }] }]": "did you mean get?",
    "operations: [{ f: put, node: other }]": "4:24: unknown key node",
    "operations: [{ f: put, then: [{ f: get, node: other }] }]\nnodes: 1":
      "4:47: node: the system has no other node",
    "operations: [{ f: acquire, then: [{ f: release }] }]\nmodel: mutex":
      "4:28: then: the clients of the model mutex choose",
  };
  for (const [text, problem] of Object.entries(cases)) {
    t.match(problemsOf(head + text).join("\n"), problem, problem);
  }
});
