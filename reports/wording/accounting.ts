import type { Accounting } from "porcupine-ts";
import type { RunResult, WriteAccounting } from "../result.ts";
import { formatCount, plural } from "./describe.ts";

/** The label and the meaning of each count. */
export const writeFates: readonly (readonly [keyof WriteAccounting, string, string])[] = [
  ["confirmed", "read back", "A read returned the value."],
  ["overwritten", "overwritten", "Another write replaced the value before a read returned it."],
  ["neverRead", "never read", "No later read of the key succeeded, so a loss could not show."],
  ["undetermined", "undetermined", "Later responses lack the value, or cannot show single writes."],
];

/** `90 of 100 operations`. */
function describeExamined({ examined, skipped }: Accounting): string {
  const total = Object.values(skipped).reduce((sum, count) => sum + count, examined);
  return `${formatCount(examined)} of ${plural(total, "operation")}`;
}

/** `90 of 100 operations (skipped: 7 failed, 3 without a response)`. */
export function describeAccounting(accounting: Accounting): string {
  const reasons = Object.entries(accounting.skipped).map(
    ([reason, count]) => `${formatCount(count)} ${reason.replaceAll("-", " ")}`,
  );
  const skipped = reasons.length === 0 ? "" : ` (skipped: ${reasons.join(", ")})`;
  return describeExamined(accounting) + skipped;
}

/** What a run's first check examined, and what became of the writes. Null for an older run. */
export function describeCoverage({ checks, writes, exercised }: RunResult): string | null {
  if (writes === undefined) return null;
  const fates = writeFates
    .filter(([fate]) => writes[fate] > 0 || fate === "neverRead")
    .map(([fate, label]) => `${formatCount(writes[fate])} ${label}`);
  const first = checks.find(({ accounting }) => accounting !== undefined);
  const examined = first?.accounting && `${describeExamined(first.accounting)} by ${first.checker}`;
  // Lookups and commands examine the writes of an application, so reads say little about them.
  if (exercised?.application) return examined ?? null;
  return `${examined ? `${examined}; ` : ""}writes: ${fates.join(", ")}`;
}
