import { plural } from "../../base/plural.ts";
import type { Checker, CheckResult } from "../../contracts/checker.ts";
import { columnChecker } from "../../contracts/refuse-foreign.ts";
import { type Operations, outcomes, valueAt } from "../../history/operations.ts";
import { Elements } from "../evidence/elements.ts";
import { describeRow, Findings } from "../evidence/findings.ts";
import { timelines } from "../evidence/timelines.ts";

/**
 * Checks that no two acknowledged `generate`s on one key returned the same id. Ids may be any JSON values.
 *
 * `invalid`: an id was returned twice; the anomaly names both operations. `vacuous`: no key has two ids to compare. `range` is
 * the smallest and largest id, if all are numbers or all are strings. An id whose response was lost is unknown and cannot be
 * compared.
 */
export const checker: Checker = columnChecker({
  name: "unique-ids",
  summary: "no id is generated twice",
  options: {},
  required: [],
  functions: ["generate"],
  checkOperations,
});

function checkOperations(operations: Operations): CheckResult {
  const { functions, f, outcome, output, values } = operations;
  const generate = functions.indexOf("generate");
  const findings = new Findings();
  const issued: unknown[] = [];
  let attempts = 0;
  let compared = 0;
  for (const { calls, returns } of timelines(operations)) {
    for (const row of calls) if (f[row] === generate) attempts++;
    const ids = new Elements();
    const firstAt: number[] = [];
    for (const row of returns) {
      if (f[row] !== generate || outcome[row] !== outcomes.ok) continue;
      const value = valueAt(values, output, row);
      const id = ids.idOf(value);
      issued.push(value);
      if (id === firstAt.length) {
        firstAt.push(row);
        if (id > 0) compared++;
        continue;
      }
      compared++;
      const first = firstAt[id] ?? 0;
      findings.addAt(operations, row, () => ({
        kind: "duplicate",
        related: [first],
        expected: `a new id, but ${ids.text(id)} had already been issued (${describeRow(operations, first)})`,
      }));
    }
  }
  const { count: duplicates, anomalies } = findings;
  const acknowledged = issued.length;
  const stats = { attempts, acknowledged, duplicates, range: rangeOf(issued) };
  const [first] = anomalies;
  if (first !== undefined) {
    const summary = `${plural(duplicates, "duplicate")} among ${plural(acknowledged, "id")}; op ${first.operation}: ${first.observed}`;
    return { verdict: "invalid", summary, anomalies, stats };
  }
  if (compared === 0) {
    const summary = "fewer than two ids were acknowledged";
    return { verdict: "vacuous", summary, anomalies, stats };
  }
  const summary = `${plural(acknowledged, "id")}, all unique`;
  return { verdict: "valid", summary, anomalies, stats };
}

/** The minimum and maximum, if all ids are numbers or all are strings. */
function rangeOf(ids: readonly unknown[]): readonly unknown[] | null {
  const type = typeof ids[0];
  if ((type !== "number" && type !== "string") || ids.some((id) => typeof id !== type)) return null;
  const ordered = ids as readonly (number | string)[];
  return [ordered.reduce((a, b) => (b < a ? b : a)), ordered.reduce((a, b) => (b > a ? b : a))];
}
