import { plural } from "../../base/plural.ts";
import { accountFor, whyNoResult } from "../../contracts/accounting.ts";
import type { Checker, CheckOptions, CheckResult } from "../../contracts/checker.ts";
import { columnChecker } from "../../contracts/refuse-foreign.ts";
import { forms, type Operations, outcomes, passingValueAt } from "../../history/operations.ts";
import { describeRow, Findings } from "../evidence/findings.ts";
import { ElementTable } from "../evidence/sets/element-table.ts";
import { timelines } from "../evidence/timelines.ts";

/**
 * Checks that no two acknowledged `generate`s on one key returned the same id. An id is any JSON value but null.
 *
 * `invalid`: an id was returned twice, or a response has none. `unknown`: two keys got the same id, although the keys do not
 * count separately. `vacuous`: no key has two ids to compare. `range` is
 * the smallest and largest id, if all are numbers or all are strings. An id whose response was lost is unknown and cannot be
 * compared.
 */
export const checker: Checker = columnChecker({
  name: "unique-ids",
  summary: "no id is generated twice",
  options: {
    acrossKeys: {
      type: "boolean",
      description:
        "Whether IDs must also differ between keys. Default: an ID on two keys gives `unknown`, unless the keys repeat most of each other's IDs, as separate sequences do.",
    },
  },
  functions: ["generate"],
  checkOperations,
});

function checkOperations(operations: Operations, { acrossKeys }: CheckOptions): CheckResult {
  const { count: attempts, key, outcome, output, values } = operations;
  const findings = new Findings();
  const issued: unknown[] = [];
  let duplicates = 0;
  /** The most ids of one key, and the ids that another key has too. */
  let longest = 0;
  const shared: unknown[] = [];
  /** By value: the first row that returned it, on the last key that has it. */
  const firstRows = new Int32Array(values.count + attempts).fill(-1);
  // A pair or a versioned value has no single number in `values`.
  const compounds = new ElementTable(values);
  const compared = acrossKeys ? { ...operations, key: key.map(() => -1) } : operations;
  for (const { returns } of timelines(compared)) {
    const before = issued.length;
    for (const row of returns) {
      if (outcome[row] !== outcomes.ok) continue;
      const value = passingValueAt(values, output, row) ?? null;
      issued.push(value);
      longest = Math.max(longest, issued.length - before);
      const id =
        output.form[row] === forms.plain
          ? (output.a[row] as number)
          : values.count + compounds.idAt(output, row);
      const first = firstRows[id] as number;
      if (value === null) {
        findings.addAt(operations, row, "phantom", () => ({
          related: [],
          expected: "an id",
        }));
      } else if (first < 0 || compared.key[first] !== compared.key[row]) {
        if (first >= 0) shared.push(value);
        firstRows[id] = row;
      } else {
        duplicates++;
        findings.addAt(operations, row, "duplicate", () => ({
          related: [first],
          expected: `a new id, but ${JSON.stringify(value)} had already been issued (${describeRow(operations, first)})`,
        }));
      }
    }
  }
  const common = {
    anomalies: findings.anomalies,
    stats: { attempts, acknowledged: issued.length, duplicates, range: rangeOf(issued) },
    accounting: accountFor(operations, (row) => whyNoResult(operations, row)),
  };
  const ids = plural(issued.length, "id");
  const [first] = findings.anomalies;
  if (first !== undefined) {
    const counted =
      first.kind === "duplicate"
        ? plural(duplicates, "duplicate")
        : plural(findings.count - duplicates, "null");
    const summary = `${counted} among ${ids}; op ${first.operation}: ${first.observed}`;
    return { verdict: "invalid", summary, ...common };
  }
  // With a sequence for each key, the smallest id and nearly all ids outside the longest sequence are repeats.
  const areSequences =
    shared.includes(common.stats.range?.[0]) && shared.length >= (issued.length - longest) / 2;
  if (acrossKeys === undefined && shared.length > 0 && !areSequences) {
    const id = JSON.stringify(shared[0]);
    const summary = `the id ${id} was issued on two keys, although the keys seem to share one generator. Set acrossKeys to say whether that is wrong`;
    return { verdict: "unknown", summary, ...common };
  }
  if (longest > 1) return { verdict: "valid", summary: `${ids}, all unique`, ...common };
  return { verdict: "vacuous", summary: "fewer than two ids were acknowledged", ...common };
}

/** The minimum and maximum, if all ids are numbers or all are strings. */
function rangeOf(ids: readonly unknown[]): readonly unknown[] | null {
  const type = typeof ids[0];
  if ((type !== "number" && type !== "string") || ids.some((id) => typeof id !== type)) return null;
  const ordered = ids as readonly (number | string)[];
  return [ordered.reduce((a, b) => (b < a ? b : a)), ordered.reduce((a, b) => (b > a ? b : a))];
}
