import { never, type Operations, splitByKey } from "../../history/operations.ts";
import { sortedByReturn } from "../../linearizability/search/sort-by-return.ts";

/** The operations of one key, or those without a key. */
export type Timeline = {
  readonly key: string | undefined;
  /** Rows in the order of their calls. */
  readonly calls: Int32Array;
  /** Rows that returned, in the order in which they did. */
  readonly returns: Int32Array;
};

/** The timelines of a history, by key, in linear time. */
export function timelines(operations: Operations): Timeline[] {
  const { count, key, keys, return: returned } = operations;
  const { from, rows } = splitByKey(operations);
  const ends = new Int32Array(count);
  const byReturn = new Int32Array(count);
  return Array.from(from.subarray(1), (to, part) => {
    const start = from[part] ?? 0;
    const calls = rows.subarray(start, to);
    let end = start;
    for (const row of calls) {
      if (returned[row] === never) continue;
      ends[end] = returned[row] ?? 0;
      byReturn[end++] = row;
    }
    const returns = byReturn.subarray(start, end);
    sortedByReturn(ends.subarray(start, end), returns, returns.length);
    return { key: keys[key[calls[0] ?? 0] ?? -1], calls, returns };
  });
}

/** Visits the calls and returns of a timeline in the order in which they happened. */
export function sweep(
  { call, return: returned }: Operations,
  { calls, returns }: Timeline,
  { onCall, onReturn }: { onCall: (row: number) => void; onReturn: (row: number) => void },
): void {
  let next = 0;
  for (let i = 0; i < calls.length; i++) {
    const row = calls[i] ?? 0;
    const at = call[row] ?? 0;
    while (next < returns.length && (returned[returns[next] ?? 0] ?? 0) < at) {
      onReturn(returns[next++] ?? 0);
    }
    onCall(row);
  }
  while (next < returns.length) onReturn(returns[next++] ?? 0);
}
