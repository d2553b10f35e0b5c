import type { Anomaly } from "porcupine-ts";

/** The times of an anomaly in nanoseconds, which show `shrink` where to look for its faults. */
export type AnomalyTimes = {
  /** When it showed. Null if it has no time. */
  readonly anomalyNs: number | null;
  /** When the first operation of its core was called, or else the write that it lacks. Null if it has neither. */
  readonly firstNs: number | null;
};

export const noTimes: AnomalyTimes = { anomalyNs: null, firstNs: null };

type Span = { readonly call?: number | undefined; readonly return?: number | null | undefined };

/** `find` gives the times of the operation with an index. An anomaly in an operation shows when that operation returns. */
export function timesOf(
  { kind, time, operation, core, related: [first] }: Anomaly,
  find: (index: number) => Span | undefined,
): AnomalyTimes {
  const shown = operation === undefined ? undefined : find(operation);
  // The other kinds relate operations that may be much older than the cause, such as the start of a watch.
  const write = kind === "lost-write" && first !== undefined ? find(first) : undefined;
  return {
    anomalyNs: time ?? shown?.return ?? shown?.call ?? null,
    firstNs: core?.[0]?.callTime ?? write?.call ?? null,
  };
}
