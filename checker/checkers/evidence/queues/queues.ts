import { never, type Operations, outcomes } from "../../../history/operations.ts";
import { ElementTable } from "../sets/element-table.ts";
import type { Timeline } from "../timelines.ts";

/** An operation, with the positions of its call and its return. */
export type Span = { readonly row: number; readonly call: number; readonly return: number };

/** An enqueue that may have happened. Two enqueues of one element are two messages. */
export type Message = Span & {
  /** The message's place in `QueueTimeline.messages`. */
  readonly id: number;
  readonly element: number;
  readonly isAcknowledged: boolean;
};

/** An element that a dequeue or a drain returned. `message` is null while it could be one of several. */
export type Delivery = Span & { readonly element: number; message: Message | null };

/** A dequeue or drain without a result. At any time after its call, a dequeue may take one message, and a drain any number. */
export type Interrupted = { readonly call: number; readonly isDrain: boolean };

/** The operations of one queue. Lists are in the order of returns, unless stated otherwise. */
export class QueueTimeline {
  readonly elements: ElementTable;
  readonly messages: Message[] = [];
  /** By element, in call order. */
  readonly messagesOf: Message[][] = [];
  readonly deliveries: Delivery[] = [];
  /** Deliveries of an element that no client had enqueued, and of one that had been delivered as often as it was enqueued. */
  readonly phantoms: Delivery[] = [];
  readonly duplicates: Delivery[] = [];
  /** The row of the first delivery, and the number of deliveries other than phantoms and duplicates. By element. */
  readonly takenBy: number[] = [];
  readonly taken: number[] = [];
  /** Drains whose result is not a list. */
  readonly malformed: number[] = [];
  /** Drains, and dequeues that found the queue empty. */
  readonly empties: Span[] = [];
  /** Drains, and the empty dequeues that end the history. Other dequeues may just miss a message that a consumer holds. */
  readonly conclusive: readonly Span[];
  /** The dequeues and drains with an unknown outcome, in call order. */
  readonly unknown: Interrupted[] = [];
  /** Also those that failed, because a broker requeues a message that the client never acknowledged. In call order. */
  readonly interrupted: Interrupted[];
  readonly #operations: Operations;

  /**
   * `failedRows` are this queue's rows in `operations.failed`. With `isExact` (exactly-once), `deliveries` omits the duplicates.
   */
  constructor(
    operations: Operations,
    { calls, returns }: Timeline,
    failedRows: readonly number[],
    isExact: boolean,
  ) {
    this.#operations = operations;
    this.elements = new ElementTable(operations.values);
    const { functions, f, outcome, call, return: returned, failed } = operations;
    const [enqueue, dequeue, drain] = ["enqueue", "dequeue", "drain"].map((name) =>
      functions.indexOf(name),
    );
    this.interrupted = failedRows
      .filter((row) => failed?.f[row] === dequeue || failed?.f[row] === drain)
      .map((row) => ({ call: failed?.call[row] ?? 0, isDrain: failed?.f[row] === drain }));
    const rows = [returns, calls.filter((row) => returned[row] === never)];
    for (const part of rows) for (const row of part) if (f[row] === enqueue) this.#enqueue(row);
    for (const own of this.messagesOf) if (own.length > 1) own.sort(byCall);
    for (const part of rows)
      for (const row of part) if (f[row] !== enqueue) this.#take(row, f[row] === drain, isExact);
    this.unknown.sort(byCall);
    this.interrupted.sort(byCall);
    const sentUntil = this.messages.reduce(
      (last, one) => Math.max(last, one.isAcknowledged ? one.return : one.call),
      -1,
    );
    const lastTaker =
      calls.findLast((row) => f[row] === dequeue && outcome[row] === outcomes.ok) ?? -1;
    this.conclusive = this.empties.filter(
      (empty) =>
        f[empty.row] === drain ||
        (empty.call > sentUntil && empty.return > (call[lastTaker] ?? -1)),
    );
  }

  #enqueue(row: number): void {
    const { outcome, input, call, return: returned } = this.#operations;
    if (outcome[row] === outcomes.refused) return;
    const element = this.elements.idAt(input, row);
    const isAcknowledged = outcome[row] === outcomes.ok;
    const message = {
      row,
      call: call[row] ?? 0,
      return: returned[row] ?? never,
      id: this.messages.length,
      element,
      isAcknowledged,
    };
    this.messages.push(message);
    if (element < this.messagesOf.length) this.messagesOf[element]?.push(message);
    else {
      this.messagesOf.push([message]);
      this.takenBy.push(-1);
      this.taken.push(0);
    }
  }

  #take(row: number, isDrain: boolean, isExact: boolean): void {
    const operations = this.#operations;
    const { outcome, output } = operations;
    const span = { row, call: operations.call[row] ?? 0, return: operations.return[row] ?? never };
    if (isEmptyAt(operations, row)) this.empties.push(span);
    else if (outcome[row] !== outcomes.ok) {
      const taker = { call: span.call, isDrain };
      this.interrupted.push(taker);
      if (outcome[row] !== outcomes.refused) this.unknown.push(taker);
    } else if (isDrain) {
      const list = this.elements.listAt(output, row);
      for (const element of list ?? []) this.#deliver(span, element, isExact);
      if (list === null) this.malformed.push(row);
      else this.empties.push(span);
    } else this.#deliver(span, this.elements.idAt(output, row), isExact);
  }

  #deliver({ row, call, return: end }: Span, element: number, isExact: boolean): void {
    const own = this.messagesOf[element] ?? [];
    const message = own.length === 1 ? (own[0] ?? null) : null;
    const delivery = { row, call, return: end, element, message };
    const taken = this.taken[element] ?? 0;
    const isSupplied = (own[taken]?.call ?? never) < end;
    if (isSupplied) this.taken[element] = taken + 1;
    else (taken === 0 ? this.phantoms : this.duplicates).push(delivery);
    if (isSupplied && taken === 0) this.takenBy[element] = row;
    if (isSupplied || (taken > 0 && !isExact)) this.deliveries.push(delivery);
  }
}

export function isEmptyAt({ outcome, error, errors }: Operations, row: number): boolean {
  return outcome[row] === outcomes.refused && errors[error[row] ?? 0] === "empty";
}

function byCall(a: { readonly call: number }, b: { readonly call: number }): number {
  return a.call - b.call;
}
