import type { Anomaly } from "porcupine-ts";
import type { Attribution } from "../../application-result.ts";

/** The id of the fault behind one anomaly of a check. Every part of a report names this fault. */
export function suspectedFault(
  attribution: Attribution | undefined,
  { operation }: Pick<Anomaly, "operation">,
): string | null {
  const { calls = [], faults = [], faultsByCall = {} } = attribution ?? {};
  if (operation === undefined) return calls[0] ? calls[0].fault : (faults[0] ?? null);
  return faultsByCall[operation] ?? calls.find(({ index }) => index === operation)?.fault ?? null;
}
