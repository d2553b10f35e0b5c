// Logins that stall during a fault can count as failed attempts, so a correct application may lock an account.
import type { Anomaly, Op } from "porcupine-ts";
import type { CheckerResult } from "../../../../reports/result.ts";
import { runLines, type ServedLine } from "../../../../workloads/src/clients/run-lines.ts";
import { isOfService } from "./availability.ts";

/** A request from before the lock may still time out among these. */
const lastFailures = 9;
const excuse =
  "it refuses the login, so it may have locked the account on purpose. Turn off its limit on login attempts";

/** A form refuses with status 200 or a redirect. Any other "login failed" is an outage or a missing route. */
function isRefusal(error = ""): boolean {
  return /login (failed: 429|was refused: .* response was [234])/.test(error);
}

type Failure = { readonly node?: string | undefined; readonly error?: string | undefined };

/** Why these operations may be unserved. Older sessions of a locked account may get any 4xx. */
export function lockoutIn(
  ops: readonly Op[],
  line: Pick<ServedLine, "hasFixedAccounts"> & { readonly unserved: readonly Failure[] },
): string | undefined {
  let [newest, isLocked] = [0, false];
  /** By refusing node: whether another node has accepted a login since then. */
  const isAlone = new Map<Op["node"], boolean>();
  for (const { session, node, error = "" } of ops) {
    if (typeof session === "number" && session > newest) {
      [newest, isLocked] = [session, false];
      isAlone.delete(node);
      for (const other of isAlone.keys()) isAlone.set(other, true);
    } else if (/login (failed|was refused):/.test(error)) {
      isLocked = isRefusal(error);
      if (isLocked && !isAlone.has(node)) isAlone.set(node, false);
    }
  }
  if (line.unserved.every(({ node }) => isAlone.get(node))) return undefined;
  const isExplained = line.unserved.every(
    ({ error = "" }) =>
      isRefusal(error) || (isLocked && /logged out: |(^|ended with )4(?!08)\d\d\b/.test(error)),
  );
  return line.hasFixedAccounts && isExplained ? excuse : undefined;
}

/** A check of service cannot tell if a lock explains most of the last failures within each limit that was missed. */
export function unlessLockedOut(check: CheckerResult, ops: readonly Op[]): CheckerResult {
  const { verdict, anomalies, stats, summary } = check;
  if (verdict !== "invalid" || !isOfService(check) || anomalies.length === 0) return check;
  if (!runLines.named(ops, "recovered")[0]?.value.hasFixedAccounts) return check;
  const withinMs = Number(stats?.["withinMs"]);
  const isExplained = ({ since = Infinity }: Anomaly): boolean => {
    const earlier = ops.filter(({ time }) => time <= since + withinMs * 1e6);
    const last = earlier.filter(({ time, error }) => time >= since && error).slice(-lastFailures);
    const explained = last.filter((one) =>
      lockoutIn(earlier, { unserved: [one], hasFixedAccounts: true }),
    );
    return explained.length > last.length / 2;
  };
  if (!anomalies.every(isExplained)) return check;
  return { ...check, verdict: "unknown", summary: `${summary}, but ${excuse}`, anomalies: [] };
}
