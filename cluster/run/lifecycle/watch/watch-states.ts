import type { RunEvents } from "../../../interfaces/run-events.ts";
import type { States } from "../../../interfaces/states.ts";

/**
 * Collects the times at which the nodes print the log line of each of the system file's `states`. It watches the live output,
 * because saved logs may be truncated, and many have no timestamps.
 */
export function watchStates(events: RunEvents, states: States = {}): Map<string, number[]> {
  const times = new Map<string, number[]>();
  for (const [name, { log: pattern }] of Object.entries(states)) {
    if (pattern === undefined) continue;
    times.set(name, []);
    events.watch({ kind: "log", pattern }, ({ atNs }) => times.get(name)?.push(atNs));
  }
  return times;
}
