import type { Op } from "porcupine-ts";
import { isServed } from "porcupine-ts/internal";
import { formatMoment, printable, truncated } from "../../../../reports/wording/describe.ts";
import type { ClaimRun, Gap } from "./family.ts";

const failuresMin = 20;
const errorCharsMax = 100;

/**
 * A gap in the claim `load`, which makes the run `vacuous`, if a user was no longer served at the end of the load although the
 * same node served others.
 */
export function lockedOut({ timeline }: ClaimRun): Gap[] {
  const streaks = new Map<number, Op[]>();
  /** By node: whether it served its latest call. A call that was not sent has no node. */
  const serves = new Map<string | undefined, boolean>();
  for (const { call, end } of timeline.exchanges) {
    if (call.user === undefined || end === null || end.command) continue;
    if (isServed(end)) streaks.delete(call.user);
    else if (serves.get(end.node) && !streaks.get(call.user)?.push(end))
      streaks.set(call.user, [end]);
    for (const node of [end.node, undefined]) serves.set(node, isServed(end));
  }
  const [user, failures = []] = [...streaks].find(([, all]) => all.length >= failuresMin) ?? [];
  if (failures[0] === undefined) return [];
  const error = printable(truncated(failures.at(-1)?.error ?? "", errorCharsMax));
  const text =
    `no request of user ${user} was served after ${formatMoment(failures[0].time)}, although other users were. The last error was "${error}". ` +
    "If that means a lost session, describe it in `users.loggedOut`. Otherwise a fault may have damaged the account";
  return [{ code: "locked-out", text }];
}
