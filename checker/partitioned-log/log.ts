import { never } from "../history/operations.ts";
import { TextTable } from "../history/text-table.ts";
import type { Call, Calls } from "./calls.ts";
import { IdColumn } from "./columns.ts";
import { Entry, EntryColumns, Message, MessageColumns, SortedEntries } from "./messages.ts";
import { type Offset, written } from "./offsets.ts";

// What the `partitioned-log` checker knows about a history, which `read-log.ts` fills in and the `check-*.ts` files examine. An
// entry is a message at an offset.

/** The checker's options. */
export type Guarantees = {
  readonly isExactlyOnce: boolean;
  readonly isReadCommitted: boolean;
  readonly areGroupsShared: boolean;
  readonly hasRetention: boolean;
  readonly hasCompaction: boolean;
  readonly processesOnce: boolean;
  readonly comparesReplicas: boolean;
};

/** An offset, and the operation that reported it. */
export type Mark = { readonly offset: Offset; readonly by: Call };

/** What one poll received from one partition. */
export type Batch = {
  readonly by: Call;
  /** The consumer's position before the poll, if it is known. */
  readonly from: Mark | undefined;
  /** Its rows in the partition's `receipts`, without `end`. */
  readonly start: number;
  readonly end: number;
  /** An offset without a message that the consumer passed after the entries. */
  readonly passed: Offset | null;
  readonly isSubscribed: boolean;
  readonly group: Group | null;
  /** The `assign` or `subscribe` of the consumer, if that left this partition out. */
  readonly excludedBy: Call | null;
  readonly scan: Scan | undefined;
};

/** The result of `offsets`. */
export type Bounds = { readonly first: Offset | null; readonly last: Offset; readonly by: Call };

/** One consumer's uninterrupted read of a partition from its beginning. */
export type Scan = {
  readonly assign: Call;
  reached: Mark;
  bounds: Bounds | null;
  /** The operation with which it reached the end in `bounds`. */
  end: Call | null;
  /** The node that served its last poll, or otherwise its `offsets`. */
  node: string | undefined;
};

/** What one consumer group did with one partition. */
export type Group = {
  readonly name: string;
  isSubscribed: boolean;
  /** 1 at the `id` of each message that a member received. */
  received: Uint8Array;
  /** From this position on, the group may have received messages that the history does not show. */
  blindAt: number;
  /** In call order, without those that failed. A transaction may commit an unknown offset, which is null. */
  readonly commits: { readonly offset: Offset | null; readonly by: Call }[];
  readonly listings: Listing[];
};

/** A result of `committed`. */
export type Listing = Mark & { readonly group: Group };

/** Everything that a history shows about one partition. */
export class Partition {
  readonly key: string;
  readonly calls: Calls;
  readonly ofMessage: MessageColumns = new MessageColumns();
  readonly ofEntry: EntryColumns = new EntryColumns();
  /** Empty until the history is read. */
  entries: SortedEntries = SortedEntries.of(this);
  /** The ids of the entries that polls received, batch after batch. */
  readonly receipts: IdColumn = new IdColumn();
  /** The ids of the messages that `checkLosses` reported. */
  readonly lost: Set<number> = new Set();
  /** The ids of the messages that only some replicas lack. */
  readonly diverged: Set<number> = new Set();
  readonly batches: Batch[] = [];
  readonly scans: Scan[] = [];
  readonly groups: Map<string, Group> = new Map();
  /** Samples of the consumers' positions, for the plot of their lag. */
  readonly positions: Mark[] = [];
  /** The result of the last `offsets`. */
  bounds: Bounds | null = null;
  /** In call order, each `first` that is below all later ones. */
  readonly starts: Mark[] = [];
  /** The last scan that began after all acknowledged sends and reached the end. */
  finalRead: Scan | undefined;
  // V8 stores the integer keys of an object in an array, which is far faster than a map.
  readonly #byOffset: Record<number | string, number> = {};

  constructor(key: string, calls: Calls) {
    this.key = key;
    this.calls = calls;
  }

  reserve(messages: number): void {
    const [{ send, entry, poll, proof, scannedAt, latePoll }, { by, message }] = [
      this.ofMessage,
      this.ofEntry,
    ];
    for (const column of [
      send,
      entry,
      poll,
      proof,
      scannedAt,
      latePoll,
      by,
      message,
      this.receipts,
    ])
      column.reserve(messages);
  }

  eachMessage(visit: (message: Message) => void): void {
    for (let id = 0; id < this.ofMessage.texts.count; id++) visit(new Message(this, id));
  }

  entriesOf({ start, end }: Batch): Entry[] {
    const entries: Entry[] = [];
    for (let row = start; row < end; row++) entries.push(new Entry(this, this.receipts.get(row)));
    return entries;
  }

  /** Records that a poll received the message in this part of `json`. Its offset usually finds it without a hash. */
  receive(offset: Offset, by: Call, json: Uint8Array, from: number, to: number): void {
    const { texts } = this.ofMessage;
    const known = this.#byOffset[written(offset)] ?? -1;
    const isSame = known !== -1 && texts.endIn(this.ofEntry.message.get(known), json, from) === to;
    this.receipts.push(isSame ? known : this.place(offset, texts.internBytes(json, from, to), by));
  }

  /** Records that `by` saw a message at an offset. Returns the id of the entry. */
  place(offset: Offset, message: number, by: Call): number {
    const { ofEntry, ofMessage } = this;
    const name = written(offset);
    const rival = this.#byOffset[name] ?? -1;
    for (let one = rival; one !== -1; one = ofEntry.rival.get(one)) {
      if (ofEntry.message.get(one) === message) return one;
    }
    const id = ofEntry.offset.push(offset) - 1;
    ofEntry.by.push(by.id);
    ofEntry.message.push(message);
    if (rival !== -1) ofEntry.rival.set(id, rival);
    const first = ofMessage.entry.get(message);
    if (first === -1 || offset < (ofEntry.offset[first] as Offset))
      ofMessage.entry.set(message, id);
    this.#byOffset[name] = id;
    return id;
  }

  group(name: string): Group {
    return this.groups.getOrInsertComputed(name, () => ({
      name,
      isSubscribed: false,
      received: new Uint8Array(0),
      blindAt: never,
      commits: [],
      listings: [],
    }));
  }
}

/** A history, arranged by partition. */
export class Log {
  /** The JSON of the keys in the results of polls, and the name of each. */
  readonly polledKeys: { texts: TextTable; names: string[] } = {
    texts: new TextTable(),
    names: [],
  };
  readonly calls: Calls;
  readonly guarantees: Guarantees;
  readonly partitions: Map<string, Partition> = new Map();
  readonly transactions: Call[] = [];
  /** The position at which the last acknowledged send returned. */
  quietAt: number = -1;
  /** Whether any client called `offsets`. Jepsen's clients do not. */
  asksForBounds: boolean = false;
  /** Whether a consumer can have passed a message without a poll in the history that shows it. */
  mayHaveGaps: boolean;
  /** The position of the first attempt to join a named group. */
  subscribedAt: number = never;
  triesToCommit: boolean = false;
  /** The last successful poll whose result the history omits. */
  unrecorded: Call | null = null;

  constructor(calls: Calls, guarantees: Guarantees) {
    this.calls = calls;
    this.guarantees = guarantees;
    this.mayHaveGaps = guarantees.areGroupsShared;
  }

  sentBy(call: Call | null): Message[] | undefined {
    return call?.sent?.map(({ key, id }) => new Message(this.partition(key), id));
  }

  /** When a commit is known to have taken effect. A poll of its messages settles a processing transaction with an unknown outcome. */
  settledAt(by: Call): number {
    const proof = this.guarantees.processesOnce ? this.sentBy(by)?.[0]?.proof : null;
    return Math.max(by.call, (proof ?? by).return);
  }

  /** The complete scans that began after the last acknowledged send. */
  finalReads({ scans }: Partition): Scan[] {
    return scans.filter(({ assign, end }) => assign.call > this.quietAt && end !== null);
  }

  partition(key: string): Partition {
    let partition = this.partitions.get(key);
    if (partition === undefined) {
      partition = new Partition(key, this.calls);
      this.partitions.set(key, partition);
    }
    return partition;
  }
}

/** The first mark with the highest offset. */
export function highest<T extends Mark>(marks: readonly T[]): T | undefined {
  return marks.reduce((best, one) => (one.offset > (best?.offset ?? 0) ? one : best), marks[0]);
}
