import { never, type Operations } from "../../history/operations.ts";
import { isReadFunction } from "./reads.ts";

/** The option that selects which reads a checker considers. */
export const settledOption = {
  type: "number",
  minimum: 0,
  description:
    "Allow stale reads until this long after the last write to any key. Use it for eventual consistency. Default: no such allowance.",
} as const;

const nsPerMs = 1_000_000;

/**
 * Selects the reads called at least `settledMs` after the last call or return of any other kind of operation. Selects all
 * reads if `settledMs` is not set. In a history without times, only the order counts.
 */
export function settledReads(operations: Operations, settledMs: unknown): (row: number) => boolean {
  if (typeof settledMs !== "number") return () => true;
  const { count, functions, f, call, callTime, return: returned, returnTime, failed } = operations;
  const isRead = functions.map(isReadFunction);
  let last = -1;
  for (let row = 0; row < count; row++) {
    if (isRead[f[row] ?? 0] === true) continue;
    const at = returned[row] ?? never;
    last = Math.max(last, at === never ? (call[row] ?? 0) : at);
  }
  for (let row = 0; row < (failed?.count ?? 0); row++) {
    if (isRead[failed?.f[row] ?? 0] !== true) last = Math.max(last, failed?.call[row] ?? 0);
  }
  // A time is NaN where the clock stepped back. The latest earlier time stands in for it.
  const later = (ns: number, other = NaN): number => (other > ns ? other : ns);
  let lastNs = -Infinity;
  for (let row = 0; row < count; row++) {
    if ((call[row] ?? 0) <= last) lastNs = later(lastNs, callTime[row]);
    if ((returned[row] ?? never) <= last) lastNs = later(lastNs, returnTime[row]);
  }
  const first = call.findIndex(
    (at, row) => at > last && !(later(lastNs, callTime[row]) - lastNs < settledMs * nsPerMs),
  );
  return (row) => first >= 0 && row >= first;
}

/** Whether `row` was called at least `settledMs` after `earlier` returned. Without times, only the order counts. */
export function settledAfter(
  { call, callTime, return: returned, returnTime }: Operations,
  settledMs: unknown,
): (row: number, earlier: number) => boolean {
  const ns = typeof settledMs === "number" ? settledMs * nsPerMs : 0;
  return (row, earlier) =>
    (returned[earlier] ?? never) < (call[row] ?? 0) &&
    !((callTime[row] ?? 0) - (returnTime[earlier] ?? 0) < ns);
}
