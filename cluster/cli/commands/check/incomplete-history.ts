import { basename, dirname } from "node:path";
import { type CheckResult, checkers } from "porcupine-ts";
import type { FileFacts } from "porcupine-ts/node";
import { storedHistory } from "../../../../reports/store/shown-history.ts";
import { formatCount, plural } from "../../../../reports/wording/describe.ts";
import { uncheckedResult } from "./stored-verdict.ts";

type ReadLines = Pick<FileFacts, "lines" | "skipped" | "truncatedAtLine">;

/** Turns the result into `unknown` if the run's `result.json` records more operations than its history holds. */
export function accountForTruncation(
  result: CheckResult,
  { file, checker, facts }: { file: string; checker: string; facts: ReadLines | null },
): CheckResult {
  const recorded = recordedOperations(file);
  if (facts === null || facts.lines === null || recorded === 0) return result;
  // The header, the nemesis and a torn line are no part of an operation. Each operation has two lines.
  const other = 1 + facts.skipped + (facts.truncatedAtLine === null ? 0 : 1);
  const found = Math.max(0, facts.lines - other);
  if (found >= 2 * recorded) return result;
  const gap =
    `history.jsonl is truncated: result.json records ${plural(recorded, "operation")}, ` +
    `but the file has only ${formatCount(found)} of their ${formatCount(2 * recorded)} lines`;
  const stats = { ...result.stats, missingLines: 2 * recorded - found };
  if (result.verdict === "invalid" && checkers[checker]?.soundOnPrefix) {
    return { ...result, stats, summary: `${result.summary}; ${gap}` };
  }
  const summary = `${gap}. Restore the complete file, or reproduce the run`;
  return { verdict: "unknown", summary, anomalies: [], stats };
}

/** Returns 0 for a file that is not the history of a finished run. */
function recordedOperations(file: string): number {
  if (basename(file) !== basename(storedHistory(dirname(file)))) return 0;
  const { operations } = uncheckedResult(dirname(file));
  return operations ? operations.ok + operations.fail + operations.info || 0 : 0;
}
