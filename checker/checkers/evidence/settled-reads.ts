import { never, type Operations } from "../../history/operations.ts";

/** The option that selects which reads a checker considers. */
export const settledOption = {
  type: "number",
  minimum: 0,
  description:
    "Check only the reads that start at least this long after the last write to any key. Use it for eventual consistency. Default: all reads are checked.",
} as const;

const readFunctions: ReadonlySet<string> = new Set(["read", "get"]);

/**
 * Selects the reads called at least `settledMs` after the last call or return of any other kind of operation. Selects all
 * reads if `settledMs` is not set. In a history without times, only the order counts.
 */
export function settledReads(operations: Operations, settledMs: unknown): (row: number) => boolean {
  if (typeof settledMs !== "number") return () => true;
  const { count, functions, f, call, callTime, return: returned, returnTime, failed } = operations;
  const isRead = functions.map((name) => readFunctions.has(name));
  let last = -1;
  for (let row = 0; row < count; row++) {
    if (isRead[f[row] ?? 0] === true) continue;
    const at = returned[row] ?? never;
    last = Math.max(last, at === never ? (call[row] ?? 0) : at);
  }
  for (let row = 0; row < (failed?.count ?? 0); row++) {
    if (isRead[failed?.f[row] ?? 0] !== true) last = Math.max(last, failed?.call[row] ?? 0);
  }
  let lastNs = -Infinity;
  for (let row = 0; row < count; row++) {
    if ((call[row] ?? 0) <= last) lastNs = Math.max(lastNs, callTime[row] ?? 0);
    if ((returned[row] ?? never) <= last) lastNs = Math.max(lastNs, returnTime[row] ?? 0);
  }
  return (row) =>
    (call[row] ?? 0) > last && !((callTime[row] ?? 0) - lastNs < settledMs * 1_000_000);
}
