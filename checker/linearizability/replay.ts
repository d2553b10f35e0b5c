import type { Model } from "../contracts/model.ts";
import { never, type Operations, operationAt, outcomes } from "../history/operations.ts";

/** Calls of `step` between two polls of `shouldStop`. They may be slow. */
const callsUnasked = 16;

/**
 * Counts how many operations of a sequential partition can run one after another. The count is all of them iff the partition
 * is linearizable. Returns null if the partition is not sequential, or if stopped.
 *
 * Sequential means that each operation returned before the next was called, and that none may be omitted. Real time then
 * allows only one order, and the first operation that `step` rejects also ends every order of its prefix. `rows` must be in
 * call order.
 */
export function replay(
  model: Model,
  operations: Operations,
  rows: Int32Array,
  shouldStop: () => boolean,
): number | null {
  if (!isSequential(operations, rows)) return null;
  let state = model.init();
  for (let place = 0; place < rows.length; place++) {
    if (place % callsUnasked === callsUnasked - 1 && shouldStop()) return null;
    const next = model.step(state, operationAt(operations, rows[place] ?? 0));
    if (next === undefined) return place;
    state = next;
  }
  return rows.length;
}

function isSequential({ call, return: ends, outcome }: Operations, rows: Int32Array): boolean {
  let end = -1;
  for (let place = 0; place < rows.length; place++) {
    const row = rows[place] ?? 0;
    // This includes a `maybe` that the model treats as evaluated. Distinguishing it would gain nothing.
    if (outcome[row] === outcomes.maybe || outcome[row] === outcomes.open) return false;
    if ((call[row] ?? 0) < end) return false;
    end = ends[row] ?? never;
  }
  return true;
}
