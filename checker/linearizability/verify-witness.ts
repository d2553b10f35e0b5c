import type { Model } from "../contracts/model.ts";
import { type Operations, operationAt } from "../history/operations.ts";

/**
 * Checks that the orders prove the history linearizable. Returns null if they do, and otherwise a one-sentence reason.
 *
 * An order is a list of rows, and a history has one order per partition. Each order must start at `init`, be legal for `step`,
 * respect real time (no operation follows one that was called after it returned), list no operation twice, and omit only
 * operations that may never have happened. Reads only the model and the columns, and shares no code with the engines that find
 * the orders. O(n).
 */
export function verifyWitness(
  model: Model,
  operations: Operations,
  orders: Iterable<Iterable<number>>,
): string | null {
  const isPlaced = new Uint8Array(operations.count);
  const parts = new Map<string | undefined, { state: unknown; lastCall: number; last: number }>();
  for (const order of orders) {
    for (const row of order) {
      if (!(row in isPlaced)) return `there is no row ${row}`;
      const operation = operationAt(operations, row);
      if (isPlaced[row] === 1) return `op ${operation.index} appears twice`;
      isPlaced[row] = 1;
      const key = model.partitionByKey ? operation.key : undefined;
      const part = parts.get(key) ?? { state: model.init(), lastCall: -1, last: -1 };
      parts.set(key, part);
      if (part.lastCall > operation.return) {
        return `op ${operation.index} comes after op ${part.last}, which was called after it returned`;
      }
      const next = model.step(part.state, operation);
      if (next === undefined) {
        return `op ${operation.index} is not possible in state ${model.describeState(part.state)}`;
      }
      part.state = next;
      if (operation.call > part.lastCall) {
        part.lastCall = operation.call;
        part.last = operation.index;
      }
    }
  }
  for (let row = 0; row < operations.count; row++) {
    const { index, outcome } = operationAt(operations, row);
    const mayBeMissing =
      outcome === "open" || (outcome === "maybe" && model.maybeIsEvaluated !== true);
    if (isPlaced[row] === 0 && !mayBeMissing) return `op ${index} is missing`;
  }
  return null;
}
