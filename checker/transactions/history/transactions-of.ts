import type { Op } from "../../history/history.ts";
import { emptyEvent } from "../../history/operation-sink.ts";
import { never, outcomes } from "../../history/operations.ts";
import { leftOut } from "../../history/operations-builder.ts";
import { outcomeOf, pairOperations } from "../../history/pairing.ts";
import { takeApart } from "../../history/value-form.ts";
import type { Transactions } from "./transactions.ts";
import { TransactionsBuilder } from "./transactions-builder.ts";

/** The transactions of a history. Throws `HistoryError` like `pairOperations`, and for other kinds of operation. */
export function transactionsOf(ops: readonly Op[]): Transactions {
  // This rejects histories that single-threaded clients could not have recorded.
  pairOperations(ops);
  const builder = new TransactionsBuilder();
  const open = new Map<number, number>();
  const event = emptyEvent();
  for (const op of ops) {
    const { index, process, f, key, value } = op;
    if (process === "nemesis") continue;
    const outcome = op.type === "invoke" ? null : outcomeOf(op);
    event.index = index;
    event.position = outcome === "open" ? never : index;
    event.process = process;
    event.f = builder.functions.intern(f);
    event.key = key === undefined ? -1 : builder.keys.intern(key);
    event.outcome = outcome === null ? leftOut : outcomes[outcome];
    takeApart(value, builder.values, event);
    if (op.type === "invoke") open.set(process, builder.onCall(event));
    else builder.onReturn(open.get(process) as number, event);
  }
  return builder.finish();
}
