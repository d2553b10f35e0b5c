import { plural } from "../../base/plural.ts";
import type { Checker, CheckResult } from "../../contracts/checker.ts";
import { columnChecker } from "../../contracts/refuse-foreign.ts";
import { type Operations, outcomes, valueAt } from "../../history/operations.ts";
import { Elements } from "../evidence/elements.ts";
import { anomalyAt, describeRow, Findings } from "../evidence/findings.ts";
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
  const range = new Range();
  let attempts = 0;
  let acknowledged = 0;
  let compared = 0;
  for (const { calls, returns } of timelines(operations)) {
    for (const row of calls) if (f[row] === generate) attempts++;
    const ids = new Elements();
    const firstAt: number[] = [];
    for (const row of returns) {
      if (f[row] !== generate || outcome[row] !== outcomes.ok) continue;
      const value = valueAt(values, output, row);
      const id = ids.idOf(value);
      acknowledged++;
      range.add(value);
      if (id === firstAt.length) {
        firstAt.push(row);
        if (id > 0) compared++;
        continue;
      }
      compared++;
      const first = firstAt[id] ?? 0;
      findings.add(() =>
        anomalyAt(operations, row, {
          kind: "duplicate",
          related: [first],
          expected: `a new id, but ${ids.text(id)} had already been issued (${describeRow(operations, first)})`,
          observed: describeRow(operations, row),
        }),
      );
    }
  }
  const { count: duplicates, anomalies } = findings;
  const stats = { attempts, acknowledged, duplicates, range: range.ends };
  const [first] = anomalies;
  if (first !== undefined) {
    const summary = `${plural(duplicates, "duplicate")} among ${plural(acknowledged, "id")}; op ${first.operation}: ${first.observed}`;
    return { verdict: "invalid", summary, anomalies, stats };
  }
  if (compared === 0) {
    const summary = "fewer than two ids were acknowledged";
    return { verdict: "vacuous", summary, anomalies, stats };
  }
  return {
    verdict: "valid",
    summary: `${plural(acknowledged, "id")}, all unique`,
    anomalies,
    stats,
  };
}

/** The minimum and maximum of values that share one ordered type. */
class Range {
  #least: unknown = undefined;
  #greatest: unknown = undefined;
  #isMixed = false;

  get ends(): readonly unknown[] | null {
    return this.#isMixed || this.#least === undefined ? null : [this.#least, this.#greatest];
  }

  add(value: unknown): void {
    this.#least ??= value;
    this.#greatest ??= value;
    const isOrdered = typeof value === "number" || typeof value === "string";
    if (!isOrdered || typeof value !== typeof this.#least) this.#isMixed = true;
    else if (value < (this.#least as typeof value)) this.#least = value;
    else if (value > (this.#greatest as typeof value)) this.#greatest = value;
  }
}
