import type { Op } from "./history.ts";
import { countOperations } from "./pairing.ts";

/** The two lines of an operation, as they were recorded; `end` is null where the history has none. */
export type Exchange = { readonly call: Op; readonly end: Op | null };

/** All client operations, including failed ones, in call order. Throws the same errors as `pairOperations`. */
export function exchangesOf(ops: readonly Op[]): Exchange[] {
  countOperations(ops);
  return exchangesIn(ops);
}

/** Like `exchangesOf`, for a history that needs no validation. A completion without an invocation is left out. */
export function exchangesIn(ops: readonly Op[]): Exchange[] {
  const exchanges: Exchange[] = [];
  const open = new Map<Op["process"], { end: Op | null }>();
  for (const op of ops) {
    if (op.process === "nemesis") continue;
    if (op.type === "invoke") {
      const exchange = { call: op, end: null };
      exchanges.push(exchange);
      open.set(op.process, exchange);
    } else {
      const exchange = open.get(op.process);
      if (exchange?.end === null) exchange.end = op;
    }
  }
  return exchanges;
}
