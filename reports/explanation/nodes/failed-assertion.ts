import type { Anomaly } from "porcupine-ts";
import { formatMoment, printable } from "../../wording/describe.ts";

/** `at 8.52 s, n1 failed the always assertion "..." (log.go:12)`. */
export function assertionClaim({ observed = "", time = 0 }: Anomaly): string {
  return `${time === 0 ? "during startup" : `at ${formatMoment(time)}`}, ${observed}`;
}

/** The details that a failed assertion reported, as JSON. Null if it has none, and for any other anomaly. */
export function assertionDetails({ detail }: Anomaly): string | null {
  const details = detail?.kind === "assertion" ? detail.details : undefined;
  return details === undefined ? null : printable(details);
}
