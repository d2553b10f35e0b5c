import { countWhile } from "../base/numbers.ts";
import { never } from "../history/operations.ts";
import type { Call } from "./calls.ts";
import type { Guarantees, Partition } from "./log.ts";
import { Entry, type Message } from "./messages.ts";
import type { Offset } from "./offsets.ts";

/** What the sends of one message key can have replaced. Failed sends replace nothing. */
type Successors = {
  readonly offsets: readonly Offset[];
  /** By place in `offsets`, and one more: the start of the first send that may have put a message there or later. */
  readonly sentAt: readonly number[];
  /** The last return of a send whose offset is known. */
  readonly returnedAt: number;
};

/** The key of the message `a=v7` is `a`. */
function messageKeyOf({ value }: Message): string | undefined {
  return typeof value === "string" ? /^([^=]*)=/.exec(value)?.[1] : undefined;
}

/** Decides whether a later message with the same key explains why an operation did not see a message. */
export class Compaction {
  readonly #partition: Partition;
  readonly #guarantees: Guarantees;
  /** By message. */
  readonly #successors: (Successors | undefined)[];
  /** By message, in the order of their offsets. */
  readonly copies: ReadonlyMap<number, readonly Entry[]>;
  /** By entry: the first return of an operation that reported it. */
  readonly seenAt: number[];

  constructor(partition: Partition, guarantees: Guarantees) {
    this.#partition = partition;
    this.#guarantees = guarantees;
    const keys: (string | undefined)[] = [];
    const unplacedAt = new Map<string | undefined, number>();
    partition.eachMessage((message) => {
      const { send, entry } = message;
      const key = send === null || send.type === "fail" ? undefined : messageKeyOf(message);
      keys.push(key);
      // If duplicates are allowed, any send may have a late copy that nobody saw.
      if (!unplacedAt.has(key) && (entry === null || !guarantees.isExactlyOnce))
        unplacedAt.set(key, send?.call ?? never);
    });
    const placed = Map.groupBy(partition.entries.toArray(), ({ message }) => keys[message.id]);
    const byKey = new Map<string | undefined, Successors>();
    for (const key of new Set(keys)) {
      if (key !== undefined)
        byKey.set(key, successorsOf(placed.get(key) ?? [], unplacedAt.get(key) ?? never));
    }
    this.#successors = keys.map((key) => byKey.get(key));
    this.copies = Map.groupBy(partition.entries.toArray(), ({ message }) => message.id);
    this.seenAt = partition.ofEntry.offset.map((_, id) => new Entry(partition, id).by.return);
    for (const batch of partition.batches)
      for (const { id } of partition.entriesOf(batch))
        this.seenAt[id] = Math.min(this.seenAt[id] ?? never, batch.by.return);
  }

  /** `offset` is null if it is unknown. Without `by`, the time does not matter. `maybe`: only a message that nobody saw explains it. */
  explains(message: Message, offset: Offset | null, by?: Call | null): "yes" | "maybe" | "no" {
    const successors = this.#successors[message.id];
    if (successors === undefined) return "no";
    const { offsets, sentAt, returnedAt } = successors;
    const { bounds, finalRead } = this.#partition;
    if (offset === null) {
      if (returnedAt > (this.#guarantees.isExactlyOnce ? (message.send?.call ?? 0) : 0))
        return "yes";
    } else {
      const next = countWhile(offsets.length, (i) => (offsets[i] as Offset) <= offset);
      if ((sentAt[next] as number) >= (by?.return ?? never)) return "no";
      const mayBeExpired = this.#guarantees.hasRetention && offset < (bounds?.first ?? 0);
      if (next < offsets.length || mayBeExpired) return "yes";
    }
    // Compaction keeps the last message of each key, so the final read holds a successor unless the log has grown since.
    if (!finalRead?.end || bounds === null || bounds.last > finalRead.reached.offset)
      return "maybe";
    return bounds.by.call >= finalRead.end.call && bounds.by.return >= (by?.return ?? 0)
      ? "no"
      : "maybe";
  }
}

function successorsOf(entries: readonly Entry[], unplacedAt: number): Successors {
  const sends = entries.map(({ message }) => message.send as Call);
  const sentAt = [unplacedAt];
  for (const { call } of sends.toReversed()) sentAt.push(Math.min(call, sentAt.at(-1) as number));
  return {
    offsets: entries.map(({ offset }) => offset),
    sentAt: sentAt.reverse(),
    returnedAt: sends.reduce((last, send) => Math.max(last, send.return), -1),
  };
}
