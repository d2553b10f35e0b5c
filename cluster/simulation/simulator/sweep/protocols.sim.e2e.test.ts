import t from "tap";
import type { Workload } from "../../../../workloads/src/workload.ts";
import { simulateAndCheck } from "../check-simulated.ts";
import { createPlan } from "../sim-plan.ts";
import { loadBuiltIn, registries } from "../testing/shipped-workload.ts";

// Tests the shipped workloads of the other protocols under a light load. A run with a bug ends soon after its first faults.

/** These bugs show only after a fault that a shorter run does not have. */
const seconds: Record<string, number> = { T11: 36, G13: 30 };

function judge(builtIn: Workload, bug: string | null) {
  const durationMs = (seconds[bug ?? ""] ?? 22) * 1000;
  const workload = { ...builtIn, ratePerSecond: 15, ...(bug !== null && { durationMs }) };
  return simulateAndCheck(createPlan({ workload, bug }, registries), 1).judged;
}

/** For each workload and bug, the violated invariant or the class of the anomaly. */
const expected: Record<string, Record<string, string>> = {
  "two-phase-commit": { T1: "all-or-nothing", T3: "durable-decision", T11: "doubt-ends" },
  bank: { T4: "wrong-total" },
  "primary-backup": { P1: "output-rule", P13: "equal-state" },
  "state-transfer": { P5: "one-primary" },
  znodes: { Z2: "broken-watch" },
  gfs: { G4: "torn-record", G13: "replicas-restored" },
};

for (const [name, bugs] of Object.entries(expected)) {
  t.test(`${name} is valid, and reports what its bugs break`, async (t) => {
    const builtIn = loadBuiltIn(name);
    const { verdict, sentence } = judge(builtIn, null);
    t.equal(verdict, "valid", sentence);
    for (const [bug, broken] of Object.entries(bugs)) {
      const found = judge(builtIn, bug).checks.flatMap(({ anomalies: [first], class: anomaly }) =>
        first?.detail?.kind === "promise" ? first.detail.name : (anomaly ?? []),
      );
      t.ok(found.includes(broken), `${bug}: ${found.join(", ")}`);
    }
  });
}

t.test("rejects what two-phase commit does not support before anything boots", async (t) => {
  const mistakes = [
    ["1..4", "1..17", /length: expected 1 to 16 keys/],
    ["clients: 8", "options: { shardsOfB: 2 }", /shardsOfB: .*10 leave keys without a site/],
    ["after-decision", "after-decison", /did you mean after-decision/],
    ["checker: recovery", "checker: bank", /expected transactions, the checker for txn/],
  ] as const;
  for (const [right, wrong, message] of mistakes) {
    t.throws(() => loadBuiltIn("two-phase-commit", {}, (text) => text.replace(right, wrong)), {
      message,
    });
  }
});

t.test("the logs check reads what simulated nodes log", async (t) => {
  const builtIn = loadBuiltIn("quickstart");
  const check = [...builtIn.check, { checker: "logs", options: { patterns: ["became leader"] } }];
  const workload = { ...builtIn, check, durationMs: 1000, ratePerSecond: 15 };
  const { judged } = simulateAndCheck(createPlan({ workload, bug: null }, registries), 1);
  t.match(
    judged.sentence,
    /^Logged error \(2 cases\): at \d+\.\d+ s, n\d logged: became leader in term \d/,
  );
});

t.test("a bad pattern of the logs check is rejected with its position", async (t) => {
  const withCheck = (options: string) => () =>
    loadBuiltIn("quickstart", {}, (text) =>
      text.replace(/^check:\n/m, `$&  - { checker: logs, ${options} }\n`),
    );
  t.throws(withCheck('allow: [ok, "a ("]'), {
    message: /:\d+:34: check\[0\]\.allow\[1\]: Invalid regular/,
  });
  t.throws(withCheck("defaults: false"), { message: /at least one entry in patterns/ });
});
