// Decides whether a locked account explains why an application did not recover. If it does, the verdict is `unknown` and not `invalid`.
//
// For example, a partition makes three of Ann's logins hang. The application counts them as failed attempts, and locks her account.
// After the heal it rejects her login, so none of her operations is served. That is correct behavior, but it looks like an outage.
//
// This applies only if the clients use existing accounts, because `users` has no `signUp`.
import type { Anomaly, Op } from "porcupine-ts";
import type { CheckerResult } from "../../../../reports/result.ts";
import { runLines, type ServedLine } from "../../../../workloads/src/clients/run-lines.ts";
import { isOfService } from "./availability.ts";
import { withAccessErrors } from "./stored-access-errors.ts";

/** An operation that was not served. */
type Failure = Pick<Op, "node" | "accessError">;

/** What the logins in a history show at its end. */
type Logins = {
  /** Whether the latest login was rejected. */
  readonly isLocked: boolean;
  /** The nodes that have rejected a login, after which only another node has accepted one. A lock would apply to all nodes. */
  readonly brokenNodes: ReadonlySet<Op["node"]>;
};

/** A request from before the lock may still time out, so a majority of this many failures decides. */
const lastFailures = 9;
const excuse =
  "it refuses the login, so it may have locked the account on purpose. Turn off its limit on login attempts";

/** For the check `operations`: a clause if a lock explains the unserved operations of this line. `ops` come before the line. */
export function lockoutIn(ops: readonly Op[], line: ServedLine): string | undefined {
  if (!line.hasFixedAccounts) return undefined;
  const logins = loginsIn(withAccessErrors(ops, line));
  return lockExplains(withAccessErrors(line.unserved, line), logins) ? excuse : undefined;
}

/** For the checks of service, such as `recovery`: the result is `unknown` if a lock explains each time limit that was missed. */
export function unlessLockedOut(check: CheckerResult, stored: readonly Op[]): CheckerResult {
  const { verdict, anomalies, stats, summary } = check;
  if (verdict !== "invalid" || !isOfService(check) || anomalies.length === 0) return check;
  const line = runLines.named(stored, "recovered")[0]?.value;
  if (!line?.hasFixedAccounts) return check;
  const ops = withAccessErrors(stored, line);
  const withinNs = Number(stats?.["withinMs"]) * 1e6;
  const isExplained = ({ since = Infinity }: Anomaly): boolean => {
    const untilLimit = ops.filter(({ time }) => time <= since + withinNs);
    const logins = loginsIn(untilLimit);
    const last = untilLimit
      .filter(({ time, error }) => time >= since && error)
      .slice(-lastFailures);
    return last.filter((one) => lockExplains([one], logins)).length > last.length / 2;
  };
  if (!anomalies.every(isExplained)) return check;
  return { ...check, verdict: "unknown", summary: `${summary}, but ${excuse}`, anomalies: [] };
}

function lockExplains(failures: readonly Failure[], { isLocked, brokenNodes }: Logins): boolean {
  if (failures.every(({ node }) => brokenNodes.has(node))) return false;
  // An older session of a locked account may be logged out, or get any 4xx status.
  return failures.every(
    ({ accessError }) =>
      accessError === "login-rejected" ||
      (isLocked && (accessError === "logged-out" || accessError === "client-error")),
  );
}

function loginsIn(ops: readonly Op[]): Logins {
  let [newestSession, isLocked] = [0, false];
  const rejectingNodes = new Set<Op["node"]>();
  let brokenNodes = new Set<Op["node"]>();
  for (const { session, node, accessError } of ops) {
    // The history has no line for a login. Sessions have rising numbers, so a new number shows that one has succeeded.
    if (typeof session === "number" && session > newestSession) {
      [newestSession, isLocked] = [session, false];
      rejectingNodes.delete(node);
      brokenNodes = new Set(rejectingNodes);
    } else if (accessError === "login-rejected") {
      isLocked = true;
      rejectingNodes.add(node);
    } else if (accessError === "login-failed") isLocked = false;
  }
  return { isLocked, brokenNodes };
}
