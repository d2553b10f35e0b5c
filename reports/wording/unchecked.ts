import type { ClaimLine } from "../claims/word-claims.ts";
import type { RunResult } from "../result.ts";
import { plural, printable } from "./describe.ts";

// A check can report calls that it could not examine, in `stats.unchecked`. Reports show their number next to the verdict.

type Checked = Partial<Pick<RunResult, "checks">>;
type Unchecked = { readonly count: number; readonly reason: string };

function uncheckedIn({ checks = [] }: Checked): Unchecked | undefined {
  // A custom check may use this name for something else.
  return checks
    .map(({ stats }) => stats?.["unchecked"] as Unchecked | undefined)
    .find((one) => typeof one?.reason === "string" && one.count > 0);
}

/** Ends the verdict's line: ` · 537 calls unchecked`. Empty if there are none. */
export function uncheckedAside(result: Checked): string {
  const unchecked = uncheckedIn(result);
  return unchecked === undefined ? "" : ` · ${plural(unchecked.count, "operation")} unchecked`;
}

/** Why calls stayed unchecked, and what would check them. Empty if one of the `claims` already says so. */
export function uncheckedReason(
  result: Checked,
  claims: readonly Pick<ClaimLine, "text">[],
): string {
  const reason = printable(uncheckedIn(result)?.reason ?? "");
  return claims.some(({ text }) => text.includes(reason)) ? "" : reason;
}
