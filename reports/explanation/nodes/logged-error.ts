import type { Anomaly, AnomalyDetail } from "porcupine-ts";
import { formatMoment, truncated } from "../../wording/describe.ts";

export type LoggedError = Extract<AnomalyDetail, { readonly kind: "log" }> & {
  readonly node: string;
};

/** The log lines of an anomaly of the `logs` checker. Null for any other anomaly. */
export function loggedErrorOf({ detail, nodes: [node = ""] = [] }: Anomaly): LoggedError | null {
  return detail?.kind === "log" ? { ...detail, node } : null;
}

/** `at 8.52 s, n1 logged: panic: ...`. The line is shortened, so that the fault also fits in the summary. */
export function logClaim(anomaly: Anomaly): string {
  const { observed = "", time } = anomaly;
  const claim = truncated(observed, 200);
  if (time === undefined) return claim;
  if (!loggedErrorOf(anomaly)?.isTimed) return `after ${formatMoment(time)}, ${claim}`;
  return `${time === 0 ? "during startup" : `at ${formatMoment(time)}`}, ${claim}`;
}

/** `From line 812 of logs/n1.log. The nodes logged this error 3 times.` */
export function aboutLoggedError({ node, line, count }: LoggedError): string {
  const again = count > 1 ? ` The nodes logged this error ${count} times.` : "";
  return `From line ${line} of logs/${node}.log.${again}`;
}
