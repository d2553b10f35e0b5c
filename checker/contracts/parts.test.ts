import t from "tap";
import { checkers } from "../checkers.ts";
import type { Op } from "../history/history.ts";
import { runChecks } from "../node/run-checks.ts";
import type { CheckOptions, CheckResult } from "./checker.ts";
import { withParts } from "./parts.ts";

const budget = { stepsMax: Infinity, configurationsMax: Infinity, shouldStop: () => false };
/** Every option that a checker needs, or that adds a part. */
const settings: CheckOptions = { model: "set", settledMs: 0, retention: true, permits: 2 };

/** A function, its key, its argument and its result. */
type Call = readonly [string, string, unknown, unknown?];

function historyOf(calls: readonly Call[]): Op[] {
  return calls
    .flatMap(([f, key, value, result = value]) => [
      { type: "invoke" as const, f, key, value },
      { type: "ok" as const, f, key, value: result },
    ])
    .map((op, index) => ({ ...op, index, time: index, process: 0 }));
}

for (const [name, checker] of Object.entries(checkers)) {
  const options = Object.fromEntries(
    Object.entries(settings).filter(([option]) => option in checker.options),
  );
  const parts = checker.parts?.(options) ?? [];
  t.test(`an empty history has a count of 0 for exactly the parts of ${name}`, async (t) => {
    const { witnesses = {} } = checker.check([], options, budget);

    t.strictSame(witnesses, Object.fromEntries(parts.map((part) => [part.name, 0])));
  });
}

t.test("a valid result counts its parts, and its summary says what is lacking", async (t) => {
  const parts = ["a", "b", "c"].map((name) => ({ name, text: name, lacking: `no ${name}` }));
  const passed: CheckResult = { verdict: "valid", summary: "fine", anomalies: [] };
  const shown = { a: 3, b: "n2 lacks b", undeclared: 1 };

  const result = withParts({ ...passed, shown }, parts);
  const failed = withParts({ ...passed, verdict: "invalid", shown }, parts);

  t.strictSame(result.witnesses, { a: 3, b: 0, c: 0 });
  t.equal(result.summary, "fine; n2 lacks b; no c");
  t.equal(result.parts?.[1]?.lacking, "n2 lacks b");
  t.notOk("shown" in result);
  t.strictSame([failed.summary, failed.witnesses], ["fine", { a: 0, b: 0, c: 0 }]);
});

t.test("a part has witnesses only if every key shows it", async (t) => {
  const cases: [string, string, Call, Call][] = [
    ["set", "elements-read", ["add", "", 1], ["read", "", null, [1]]],
    ["set", "keys-settled", ["add", "", 1], ["read", "", null, [1]]],
    ["set-full", "elements-read", ["add", "", 1], ["read", "", null, [1]]],
    ["counter", "keys-settled", ["add", "", 1], ["read", "", null, 1]],
    ["staleness", "keys-settled", ["write", "", 1], ["read", "", null, 1]],
    ["queue", "all-delivered", ["enqueue", "", 1], ["dequeue", "", null, 1]],
  ];
  const on = (keys: string, [f, , ...values]: Call) =>
    [...keys].map((key): Call => [f, key, ...values]);
  for (const [name, part, write, read] of cases) {
    const outcomes = ["ab", "a"].map((keys) => {
      const ops = historyOf([...on("ab", write), ...on(keys, read)]);
      const result = checkers[name]?.check(ops, settings, budget);
      return [result?.verdict, result?.witnesses?.[part]].join(" ");
    });

    t.same(outcomes, ["valid 2", "valid 0"], `${name} ${part}`);
  }
});

t.test("witnesses survive a worker thread and custom operations", async (t) => {
  const ops = historyOf([
    ["add", "a", 1],
    ["read", "a", null, [1]],
    ["ping", "a", null],
  ]).map((op): Op => (op.f === "ping" ? { ...op, custom: "read" } : op));
  const checks = [{ checker: "set", options: {} }];

  const [result] = await runChecks({ ops, checks, timeoutMs: 60_000, memoryBytes: 2 ** 28 });

  t.strictSame(result?.witnesses, { "elements-read": 1 });
  t.match(result, { accounting: { skipped: { custom: 1 } }, parts: [{ name: "elements-read" }] });
});
