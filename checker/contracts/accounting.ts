import { type Operations, outcomes } from "../history/operations.ts";

/** What a check did with each client operation. `examined` and the counts in `skipped` add up to all invocations. */
export type Accounting = {
  readonly examined: number;
  /** By reason, which is a kebab-case phrase that reads well after a count, such as `failed` or `without-a-response`. */
  readonly skipped: Readonly<Record<string, number>>;
};

/**
 * Accounts for every operation. `whySkipped` returns the reason why the check ignored a row, or null if it examined the row.
 * `failedExamined` is the number of failed operations whose error the check used.
 */
export function accountFor(
  { count, failed }: Pick<Operations, "count" | "failed">,
  whySkipped: (row: number) => string | null,
  failedExamined = 0,
): Accounting {
  const ignored = (failed?.count ?? 0) - failedExamined;
  const skipped: Record<string, number> = ignored === 0 ? {} : { failed: ignored };
  let examined = failedExamined;
  for (let row = 0; row < count; row++) {
    const reason = whySkipped(row);
    if (reason === null) examined++;
    else skipped[reason] = (skipped[reason] ?? 0) + 1;
  }
  return { examined, skipped };
}

/** The reason to skip an operation that matters only through its result, or null if it has one. */
export function whyNoResult({ outcome }: Operations, row: number): string | null {
  if (outcome[row] === outcomes.ok) return null;
  return outcome[row] === outcomes.refused ? "failed" : "without-a-response";
}

/** Adds operations that were hidden from a check to its accounting. */
export function withSkipped<Result extends { readonly accounting?: Accounting }>(
  result: Result,
  reason: string,
  count = 0,
): Result {
  if (result.accounting === undefined || count === 0) return result;
  const { examined, skipped } = result.accounting;
  const total = (skipped[reason] ?? 0) + count;
  return { ...result, accounting: { examined, skipped: { ...skipped, [reason]: total } } };
}
