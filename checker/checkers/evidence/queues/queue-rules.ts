import { countWhile } from "../../../base/numbers.ts";
import { never } from "../../../history/operations.ts";
import type { Delivery, Interrupted, Message, QueueTimeline, Span } from "./queues.ts";

/** `isExact` means exactly-once delivery. */
export type Guarantee = { readonly isExact: boolean; readonly isFifo: boolean };

export type Loss = { readonly message: Message; readonly empty: Span };
/** At each moment of `empty`, one of `messages` was in the queue. */
export type Hiding = { readonly messages: readonly Message[]; readonly empty: Span };
/** `by` returned a later message first. `mayBeHeld`: an interrupted dequeue may have held `message` meanwhile. */
export type Overtaking = {
  readonly message: Message;
  readonly by: Delivery;
  readonly mayBeHeld: boolean;
};

/**
 * Finds the lost, hidden and overtaken messages of a queue in O(n log n). If every delivery names its message, the queue keeps
 * its guarantee iff there are no `suspects`. A delivery that names none gets the benefit of every doubt.
 *
 * An earlier message must leave the queue no later than a later one. So it is always best to give the earliest dequeue without
 * a result to the message that was acknowledged first.
 */
export class QueueRules {
  /** Acknowledged and never delivered. */
  readonly missing: readonly Message[];
  readonly lost: readonly Loss[];
  /** How many missing messages are gone, but may have gone to dequeues with an unknown outcome. */
  readonly unaccounted: number;
  readonly hidden: readonly Hiding[];
  readonly overtaken: readonly Overtaking[];
  /** The messages of all violations. */
  readonly suspects: readonly Message[];
  /** The row of the delivery that was called first; -1 for none. By message, like the arrays below. */
  readonly takenBy: Int32Array;
  /** The earliest position at which the message may have left the queue. */
  readonly #leftAt: Int32Array;
  /** Like `#leftAt`, without the drains that list the message after a later message. */
  readonly #inTurnAt: Int32Array;
  /** By the row of a drain: the latest call of its messages. */
  readonly #filledAt = new Map<number, number>();
  readonly #queue: QueueTimeline;

  constructor(queue: QueueTimeline, { isExact, isFifo }: Guarantee) {
    this.#queue = queue;
    this.takenBy = new Int32Array(queue.messages.length).fill(-1);
    this.#leftAt = new Int32Array(queue.messages.length).fill(never);
    this.#inTurnAt = this.#leftAt.slice();
    this.#placeDeliveries();
    this.#placeDoubtful(isExact);
    const isTaken = ({ id }: Message): boolean => this.#leftAt[id] !== never;
    this.missing = queue.messages.filter((message) => message.isAcknowledged && !isTaken(message));
    const { lost, excused } = this.losses(isExact ? queue.empties : queue.conclusive);
    this.lost = lost;
    this.unaccounted = excused;
    // A lost message would otherwise be reported again as hidden and as overtaken.
    const gone = new Set(lost.map(({ message }) => message));
    const present = queue.messages.filter(
      (one) => isTaken(one) || (one.isAcknowledged && !gone.has(one)),
    );
    const claim = claims(isExact ? queue.unknown : []);
    for (const message of this.missing) if (!gone.has(message)) this.#leave(message, claim(never));
    this.hidden = this.#findHidden(isExact ? present : present.filter(isTaken));
    this.overtaken = isFifo ? this.#findOvertaken(present) : [];
    this.suspects = [
      ...gone,
      ...(isExact ? this.hidden.flatMap(({ messages }) => messages) : []),
      ...this.overtaken.flatMap(({ message, by, mayBeHeld }) =>
        isExact || !mayBeHeld ? [message, by.message ?? message] : [],
      ),
    ];
  }

  /** The missing messages that had to leave the queue before one of `empties` returned. */
  losses(empties: readonly Span[]): { lost: Loss[]; excused: number } {
    const emptyAfter = firstAbove(empties, ({ call }) => call);
    const claim = claims(this.#queue.unknown);
    const due = this.missing.flatMap((message) => {
      const empty = emptyAfter(message.return);
      return empty === undefined ? [] : { message, empty };
    });
    const lost = due.filter(({ empty }) => claim(empty.return) === never);
    return { lost, excused: due.length - lost.length };
  }

  #placeDeliveries(): void {
    let [current, sentAt] = [-1, -1];
    for (const delivery of this.#queue.deliveries) {
      const { row, call, message } = delivery;
      sentAt = Math.max(row === current ? sentAt : -1, this.#sentAt(delivery));
      current = row;
      if (sentAt > call) this.#filledAt.set(row, sentAt);
      if (message === null) continue;
      if (call < (this.#leftAt[message.id] ?? 0)) this.takenBy[message.id] = row;
      this.#leave(message, call, sentAt < message.return);
    }
  }

  /** Lets the deliveries without a message take the most urgent messages, at the earliest time. */
  #placeDoubtful(isExact: boolean): void {
    const { deliveries, messagesOf, unknown } = this.#queue;
    const doubtful = Map.groupBy(
      deliveries.filter(({ message }) => message === null),
      ({ element }) => element,
    );
    for (const [element, own] of doubtful) {
      const calls = own.map(({ call }) => call).sort((a, b) => a - b);
      let used = 0;
      for (const message of messagesOf[element]?.toSorted((a, b) => a.id - b.id) ?? []) {
        const isTaken = this.#leftAt[message.id] !== never;
        if (isTaken ? isExact : !message.isAcknowledged || used++ >= calls.length) continue;
        this.#leave(
          message,
          Math.min(calls[isExact ? used - 1 : 0] ?? 0, unknown[0]?.call ?? never),
        );
      }
    }
  }

  #findHidden(messages: readonly Message[]): Hiding[] {
    const leftAt = ({ id }: Message): number => this.#leftAt[id] ?? never;
    const firstStaying = firstAbove(messages, leftAt);
    return this.#queue.empties.flatMap((empty) => {
      const chain: Message[] = [];
      for (let at = this.#filledAt.get(empty.row) ?? empty.call; at < empty.return;) {
        const throughout = firstStaying(empty.return);
        const message = (throughout?.return ?? never) < at ? throughout : firstStaying(at);
        if (message === undefined || message.return > at) return [];
        chain.push(message);
        at = leftAt(message);
      }
      return { empty, messages: chain };
    });
  }

  #findOvertaken(messages: readonly Message[]): Overtaking[] {
    const firstSentAfter = firstAbove(this.#queue.deliveries, (delivery) => this.#sentAt(delivery));
    const claim = claims(this.#queue.interrupted);
    return messages.flatMap((message) => {
      const by = firstSentAfter(message.return);
      if (by === undefined || (this.#inTurnAt[message.id] ?? never) < by.return) return [];
      return { message, by, mayBeHeld: claim(by.return) !== never };
    });
  }

  #sentAt({ message, element }: Delivery): number {
    return (message ?? this.#queue.messagesOf[element]?.[0])?.call ?? -1;
  }

  #leave({ id }: Message, at: number, isInTurn = true): void {
    this.#leftAt[id] = Math.min(this.#leftAt[id] ?? never, at);
    if (isInTurn) this.#inTurnAt[id] = Math.min(this.#inTurnAt[id] ?? never, at);
  }
}

/** Each call uses up the next of `takers` if that was called before `deadline`. It returns the taker's call, or `never`. */
function claims(takers: readonly Interrupted[]): (deadline: number) => number {
  let next = 0;
  return (deadline) => {
    const taker = takers[next];
    if (taker === undefined || taker.call > deadline) return never;
    if (!taker.isDrain) next++;
    return taker.call;
  };
}

/** Prepares a binary search for the first item whose position is above a bound. */
function firstAbove<T>(
  items: readonly T[],
  positionOf: (item: T) => number,
): (bound: number) => T | undefined {
  const highest = new Int32Array(items.length);
  items.forEach((item, i) => {
    highest[i] = Math.max(highest[i - 1] ?? -1, positionOf(item));
  });
  return (bound) => items[countWhile(items.length, (i) => (highest[i] ?? 0) <= bound)];
}
