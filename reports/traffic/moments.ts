import type { Focus } from "../explanation/anomaly-view.ts";

/** The times at which the messages of an anomaly matter, in order. */
export function momentsOf({ operations, at }: Focus): number[] {
  const named = operations.filter(({ part }) => part !== "context");
  const times = [at, ...named.flatMap((operation) => [operation.call, operation.return])];
  return times.filter((time) => time !== null).sort((a, b) => a - b);
}
