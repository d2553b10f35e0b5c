import type { Anomaly, Op } from "porcupine-ts";
import type { CheckerResult } from "../../../../reports/result.ts";
import { traceChecker } from "../../../interfaces/trace-check.ts";

/**
 * Adds to a violation inside the nodes whether it preceded the one that a client saw, if the clocks are precise enough.
 * `clockErrorNs` is the maximum offset between the nodes' and the clients' timestamps.
 */
export function describeWhichCameFirst(
  check: CheckerResult,
  checks: readonly CheckerResult[],
  ops: readonly Op[],
  clockErrorNs = 0,
): CheckerResult {
  const brokenNs = check.anomalies[0]?.time;
  if (check.checker !== traceChecker || brokenNs === undefined) return check;
  const [named] = checks
    .flatMap(({ anomalies }) => answersOf(anomalies, ops))
    .sort((one, other) => one.time - other.time);
  // Other clients may have received the same response earlier: checkers name an invalid one, not the first.
  const order =
    named === undefined
      ? "no client received a wrong response"
      : `this happened ${orderOf(brokenNs - named.time, clockErrorNs)} the wrong response that the checks found ` +
        `(client ${named.process}, ${(named.time / 1e9).toFixed(3)} s)`;
  return { ...check, summary: `${check.summary}; ${order}` };
}

function orderOf(laterNs: number, clockErrorNs: number): string {
  if (clockErrorNs > 0 && Math.abs(laterNs) <= clockErrorNs) {
    const error = (clockErrorNs / 1e6).toFixed(1);
    return `before or after (the nodes' clock is only accurate to ${error} ms)`;
  }
  return laterNs <= 0 ? "before" : "after";
}

/** The completions of the operations that no valid order explains. */
function answersOf(anomalies: readonly Anomaly[], ops: readonly Op[]): Op[] {
  return anomalies.flatMap(({ kind, operation }) => {
    // A missing response is not a wrong response.
    const invoked = operation === undefined || kind === "stuck" ? undefined : ops[operation];
    if (invoked === undefined) return [];
    const { process, index } = invoked;
    const end = ops.find((op) => op.index > index && op.process === process);
    return [end ?? invoked];
  });
}
