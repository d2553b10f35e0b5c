import type { Accounting } from "porcupine-ts";
import { isOfTrials } from "../explanation/by-checker/trial-view.ts";
import { worstCheck } from "../explanation/ranking.ts";
import { lostWritesIn } from "../explanation/totals.ts";
import type { RunResult, WriteAccounting } from "../result.ts";
import { formatCount, plural } from "./describe.ts";

/** The label and the meaning of each count. */
const writeFates: readonly (readonly [keyof WriteAccounting, string, string])[] = [
  ["confirmed", "read back", "A read returned the value."],
  ["overwritten", "overwritten", "Another write replaced the value before a read returned it."],
  ["neverRead", "never read", "No later read of the key succeeded, so a loss could not show."],
  ["undetermined", "undetermined", "Later responses lack the value, or cannot show single writes."],
];

/** `text` is the count with its label. A count that `isNotable` belongs in a one-line summary. */
type Fate = { readonly text: string; readonly meaning: string; readonly isNotable: boolean };

export function totalOf({ examined, skipped }: Accounting): number {
  return Object.values(skipped).reduce((sum, count) => sum + count, examined);
}

/** `90 of 100 operations`. */
function describeExamined(accounting: Accounting): string {
  return `${formatCount(accounting.examined)} of ${plural(totalOf(accounting), "operation")}`;
}

/** `90 of 100 operations (skipped: 7 failed, 3 without a response)`. */
export function describeAccounting(accounting: Accounting): string {
  const reasons = Object.entries(accounting.skipped).map(
    ([reason, count]) => `${formatCount(count)} ${reason.replaceAll("-", " ")}`,
  );
  const skipped = reasons.length === 0 ? "" : ` (skipped: ${reasons.join(", ")})`;
  return describeExamined(accounting) + skipped;
}

/**
 * What became of the writes: each count with its label and meaning. The fates say how much a pass covers. A lost write may have
 * any of them, so a failed run gives the checks' count of lost writes instead.
 */
export function describeWrites({ verdict, checks, writes, exercised }: RunResult): Fate[] {
  // Lookups and commands examine the writes of an application, so reads say little about them.
  if (writes === undefined || exercised?.application || checks.some(isOfTrials)) return [];
  if (verdict !== "invalid") {
    return writeFates.map(([fate, label, meaning]) => ({
      text: `${formatCount(writes[fate])} ${label}`,
      meaning,
      isNotable: writes[fate] > 0 || fate === "neverRead",
    }));
  }
  const all = writeFates.reduce((sum, [fate]) => sum + writes[fate], 0);
  const { count = 0, isExact = true } = lostWritesIn(checks) ?? {};
  const fates: Fate[] = [];
  const add = (text: string, meaning: string) => fates.push({ text, meaning, isNotable: true });
  // A transaction counts once, but it can lose several writes.
  if (all >= count) add(`${formatCount(all)} acknowledged`, "The system confirmed the write.");
  const lost = `${isExact ? "" : "at least "}${formatCount(count)} lost`;
  if (count > 0) add(lost, "A check proved that the write is gone.");
  return fates;
}

/** What a run's leading check examined, and what became of the writes. Null for an older run. */
export function describeCoverage(result: RunResult): string | null {
  const { checks, writes } = result;
  if (writes === undefined) return null;
  const first = [worstCheck(checks), ...checks].find((check) => check?.accounting !== undefined);
  const examined = first?.accounting && `${describeExamined(first.accounting)} by ${first.checker}`;
  const fates = describeWrites(result).flatMap(({ text, isNotable }) => (isNotable ? text : []));
  return (
    [examined, fates.length > 0 && `writes: ${fates.join(", ")}`].filter(Boolean).join("; ") || null
  );
}
