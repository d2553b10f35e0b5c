import { formatCount, plural } from "../../base/plural.ts";
import type { Checker, CheckResult } from "../../contracts/checker.ts";
import { columnChecker } from "../../contracts/refuse-foreign.ts";
import { forms, type Operations, outcomes } from "../../history/operations.ts";
import { describeRow, Findings } from "../evidence/findings.ts";
import { type Timeline, timelines } from "../evidence/timelines.ts";
import { versionedFunctions } from "../evidence/versions.ts";

/**
 * Checks that each version is replaced only once. If two acknowledged writes name the same version to replace, one of them is
 * lost. This holds however stale reads may be.
 *
 * Checks `put` with a version, and `cas` from a value that was written at most once (null counts as written at the start).
 * `invalid`: a version was replaced twice, which no linearizable history allows. `vacuous`: no such write was acknowledged.
 */
export const checker: Checker = columnChecker({
  name: "conditional-writes",
  summary: "no two acknowledged writes replaced the same version",
  options: {},
  required: [],
  functions: versionedFunctions,
  checkOperations,
});

function checkOperations(operations: Operations): CheckResult {
  const findings = new Findings();
  let judged = 0;
  for (const timeline of timelines(operations)) {
    const replacedBy = new Map<string, number>();
    const replacedAt = replacements(operations, timeline);
    for (const row of timeline.calls) {
      const replaced = operations.outcome[row] === outcomes.ok ? replacedAt(row) : null;
      if (replaced === null) continue;
      judged++;
      const first = replacedBy.get(replaced);
      if (first === undefined) {
        replacedBy.set(replaced, row);
        continue;
      }
      findings.addAt(operations, row, () => ({
        kind: "duplicate-version",
        related: [first],
        expected: `${replaced} to be replaced only once (${describeRow(operations, first)})`,
      }));
    }
  }
  const stats = { judged, twice: findings.count, ...findings.totals() };
  const [first] = findings.anomalies;
  if (first !== undefined) {
    const summary = `${formatCount(findings.count)} of ${plural(judged, "conditional write")} replaced a version that was already replaced; op ${first.operation}: expected ${first.expected}; ${first.observed}`;
    return { verdict: "invalid", summary, anomalies: findings.anomalies, stats };
  }
  if (judged === 0) {
    const summary = "no conditional write was acknowledged";
    return { verdict: "vacuous", summary, anomalies: [], stats };
  }
  const summary = `${plural(judged, "conditional write")}, no version replaced twice`;
  return { verdict: "valid", summary, anomalies: [], stats };
}

/** A string that identifies what a write replaced; null if it named nothing, or named a value that may recur. */
function replacements(
  { functions, f, input, outcome, values }: Operations,
  { calls }: Timeline,
): (row: number) => string | null {
  const [put, cas, write] = ["put", "cas", "write"].map((name) => functions.indexOf(name));
  const isCas = (row: number): boolean => f[row] === cas && input.form[row] === forms.pair;
  /** How often each value may have been written; 0 is null, which every key begins with. */
  const times = new Map<number, number>([[0, 1]]);
  /** A two-element list written as a plain value has no id here. In that case no value is known to be written once. */
  let areNumbered = true;
  for (const row of calls) {
    if (outcome[row] === outcomes.refused || (f[row] !== write && !isCas(row))) continue;
    areNumbered &&= isCas(row) || input.form[row] === forms.plain || input.form[row] === forms.none;
    const value = (isCas(row) ? input.b[row] : input.a[row]) ?? 0;
    times.set(value, (times.get(value) ?? 0) + 1);
  }
  return (row) => {
    if (f[row] === put && input.form[row] === forms.versioned) return `version ${input.b[row]}`;
    const from = input.a[row] ?? 0;
    return areNumbered && isCas(row) && (times.get(from) ?? 0) <= 1 ? values.text(from) : null;
  };
}
