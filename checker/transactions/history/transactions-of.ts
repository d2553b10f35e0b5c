import type { Op } from "../../history/history.ts";
import type { SinkEvent } from "../../history/operation-sink.ts";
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
  for (const op of ops) {
    const { process } = op;
    if (process === "nemesis") continue;
    const event = eventOf(op, process, builder);
    if (op.type === "invoke") open.set(process, builder.onCall(event));
    else builder.onReturn(open.get(process) as number, event);
  }
  return builder.finish();
}

function eventOf(
  op: Op,
  process: number,
  { functions, keys, values }: TransactionsBuilder,
): SinkEvent {
  const { index, time, f, value } = op;
  const outcome = op.type === "invoke" ? null : outcomeOf(op);
  const event: SinkEvent = {
    index,
    position: outcome === "open" ? never : index,
    time,
    process,
    f: functions.intern(f),
    key: op.key === undefined ? -1 : keys.intern(op.key),
    form: 0,
    a: 0,
    b: 0,
    error: 0,
    node: -1,
    outcome: outcome === null ? leftOut : outcomes[outcome],
  };
  takeApart(value, values, event);
  return event;
}
