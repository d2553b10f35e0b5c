import type { Operation } from "../history/operation.ts";

export type OperationList = readonly Operation[];

/** Why a core (a few operations that contradict each other) is not linearizable; `undefined` if no known pattern matches. */
export type Reason = string | undefined;

/** The reason for the first item that has one. */
export function firstReason<Item>(items: Iterable<Item>, explain: (item: Item) => Reason): Reason {
  for (const item of items) {
    const reason = explain(item);
    if (reason !== undefined) return reason;
  }
  return undefined;
}
