import t from "tap";
import { load, problemsOf } from "../testing/small-workload.ts";
import { parseYamlSource } from "./yaml-source.ts";

const read = (text: string): unknown => parseYamlSource("f.yaml", text).value;

t.test("each former name is read as its current name", async (t) => {
  const cases = [
    ["subject: gfs", "system: gfs"],
    ["subjects: [gfs]", "systems: [gfs]"],
    ["check: [{ goneAtMost: 1s }]", "check: [{ maxOutage: 1s }]"],
    ["atlas: beyond", "faultLimits: beyond"],
    ["nemesis: { atlas: beyond }", "nemesis: { faultLimits: beyond }"],
    ["faults: [{ restartAfter: 1s }]", "faults: [{ for: 1s }]"],
    ["phases: [{ faults: [{ restartAfter: 1s }] }]", "phases: [{ faults: [{ for: 1s }] }]"],
    ["orders: { stop: halt }", "admin: { stop: halt }"],
    ["promise: session", "consistency: session"],
    ["system: { elsewhere: [a] }", "system: { tryNextNode: [a] }"],
    ["operations: { read: { refused: a } }", "operations: { read: { rejected: a } }"],
    ["operations: { buy: [{ refused: a }] }", "operations: { buy: [{ rejected: a }] }"],
    [
      "operations: { txn: { steps: { r: [{ refused: a }] } } }",
      "operations: { txn: { steps: { r: [{ rejected: a }] } } }",
    ],
    [
      "script: [{ fault: order, id: order }, { heal: order }]",
      "script: [{ fault: admin, id: order }, { heal: order }]",
    ],
    ["expect: { late-answers: invalid }", "expect: { delayed-messages: invalid }"],
    ["journeys: { buy: [{ refused: a }] }", "journeys: { buy: [{ rejected: a }] }"],
    ["roles: { db: { leader: { leads: a } } }", "roles: { db: { leader: { isLeader: a } } }"],
    ["files: { /a: { fill: true } }", "files: { /a: { template: true } }"],
    ["script: [{ fault: order }, { heal: order }]", "script: [{ fault: admin }, { heal: admin }]"],
    ["schedules: [late-answers]", "schedules: [delayed-messages]"],
    ["keep: { valid: 14 nights }", "keep: { valid: 14 campaigns }"],
  ] as const;
  for (const [former, current] of cases) t.strictSame(read(former), read(current), former);
});

t.test("keys that were split in two become one", async (t) => {
  t.strictSame(read("subject: etcd\nsystem: ./system.yaml"), { system: "./system.yaml" });
  t.strictSame(read("subjects: [gfs]\nsystems: [a.yaml]"), { systems: ["gfs", "a.yaml"] });
  t.strictSame(read("promise: linearizable\nconsistency: serializable"), {
    consistency: "serializable",
  });
});

t.test("names that a user chose stay, and so do other kinds of file", async (t) => {
  const own = {
    roles: { orders: { env: { fill: "a" } } },
    admin: { elsewhere: "a" },
    operations: { orders: { json: { subject: "a", refused: true, fault: "order" } } },
    faults: [{ fault: "admin", order: "order" }],
    phases: [{ script: [{ fault: "pause", id: "order" }, { heal: "order" }] }],
  };
  t.strictSame(read(JSON.stringify(own)), own);
  t.strictSame(parseYamlSource("f.yaml", "subject: a", "findings").value, { subject: "a" });
});

const records = `name: names
model: records
operations: [{ f: append }]
check: [{ checker: records }]
`;

t.test("a workload with former names loads as the same workload", async (t) => {
  const faults = "[{ fault: kill, for: 100ms }, { fault: admin, order: flip-bit, for: 100ms }]";
  const former = faults.replace("kill, for", "kill, restartAfter").replace("admin", "order");
  t.strictSame(
    load(`${records}subject: gfs\nnemesis: { faults: ${former} }`),
    load(`${records}system: gfs\nnemesis: { faults: ${faults} }`),
  );
});

t.test("an error points to the former key, and both names at once are rejected", async (t) => {
  t.match(problemsOf(`${records}subject: gfss`), [/^w.yaml:5:10: system: .*did you mean gfs/]);
  t.match(problemsOf(`${records}system: gfs\nsubject: kvsrv`), [/^w.yaml:6:1: .*subject/]);
});
