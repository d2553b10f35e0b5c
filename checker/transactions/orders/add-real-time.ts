import { dependencies, type GraphBuilder } from "../graph/graph.ts";
import { endings, type Transactions } from "../history/transactions.ts";

/**
 * Adds session and real-time edges. A committed transaction precedes the next one of its process (`process`), and all that
 * began after it ended (`realtime`). Nothing follows a transaction of unknown outcome, because it may take effect later.
 *
 * Real time needs two edges per transaction: each return leads to a moment, and each moment leads to the next moment and to
 * the transactions that begin before that.
 */
export function addRealTime(
  { count, process, ending, call, return: returns }: Transactions,
  graph: GraphBuilder,
): void {
  const lastOf = new Map<number, number>();
  let positions = 0;
  for (let t = 0; t < count; t++) {
    if (ending[t] !== endings.aborted) {
      const own = process[t] as number;
      const before = lastOf.get(own);
      if (before !== undefined) graph.add(before, t, dependencies.process);
      lastOf.set(own, t);
    }
    positions = Math.max(positions, (call[t] as number) + 1);
    if (ending[t] === endings.committed) {
      positions = Math.max(positions, (returns[t] as number) + 1);
    }
  }
  /** By position: 1 + the transaction that begins there, or less than 0 for one that ends. */
  const events = new Int32Array(positions);
  for (let t = 0; t < count; t++) {
    if (ending[t] === endings.aborted) continue;
    events[call[t] as number] = t + 1;
    if (ending[t] === endings.committed) events[returns[t] as number] = -t - 1;
  }
  let moment = -1;
  let isReturning = false;
  for (const event of events) {
    if (event > 0) {
      if (moment !== -1) graph.add(moment, event - 1, dependencies.realtime);
      isReturning = false;
    } else if (event < 0) {
      if (!isReturning) {
        const next = graph.addJunction();
        if (moment !== -1) graph.add(moment, next, dependencies.realtime);
        moment = next;
        isReturning = true;
      }
      graph.add(-event - 1, moment, dependencies.realtime);
    }
  }
}
