import type { Operations } from "../history/operations.ts";

/** What a check did with each client operation. `examined` and the counts in `skipped` add up to all invocations. */
export type Accounting = {
  readonly examined: number;
  /** By reason, which is a kebab-case phrase that reads well after a count, such as `failed` or `without-a-response`. */
  readonly skipped: Readonly<Record<string, number>>;
};

/** Accounts for every operation. `whySkipped` returns the reason why the check ignored a row, or null if it examined the row. */
export function accountFor(
  { count, failed }: Operations,
  whySkipped: (row: number) => string | null,
): Accounting {
  const skipped: Record<string, number> = failed === undefined ? {} : { failed: failed.count };
  let examined = 0;
  for (let row = 0; row < count; row++) {
    const reason = whySkipped(row);
    if (reason === null) examined++;
    else skipped[reason] = (skipped[reason] ?? 0) + 1;
  }
  return { examined, skipped };
}
