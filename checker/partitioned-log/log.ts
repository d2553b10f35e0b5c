import { never } from "../history/operations.ts";
import { type Offset, written } from "./offsets.ts";

/** The checker's options. */
export type Guarantees = {
  readonly isExactlyOnce: boolean;
  readonly isReadCommitted: boolean;
  readonly areGroupsShared: boolean;
  readonly hasRetention: boolean;
};

/** One operation. `call` and `return` are positions in the history, and an unknown outcome returns `never`. */
export type Call = {
  readonly index: number;
  readonly process: number;
  readonly f: string;
  readonly type: "ok" | "fail" | "info";
  readonly call: number;
  readonly return: number;
  /** Its row in the columns. Failed operations have columns of their own. */
  readonly row: number;
  /** The messages of a transaction, which is any operation that is written as a list of steps. Otherwise null. */
  sent: Message[] | null;
};

export type Value = string | number;

export type Message = {
  /** Counts from 0 in each partition. */
  readonly id: number;
  readonly value: Value;
  readonly partition: Partition;
  send: Call | null;
  /** The offset that the send returned. */
  reported: Offset | null;
  /** Its entry with the lowest offset. */
  entry: Entry | null;
  /** Of the polls that received it, the first to return. */
  poll: Call | null;
  /** The start of the latest scan that received it, or -1. */
  scannedAt: number;
  /** Whether it reached a consumer that was assigned after the last acknowledged send. */
  wasReadLate: boolean;
  /** The first operation to prove that it is committed, so that the log must keep it. */
  proof: Call | null;
};

/** An offset, and the operation that reported it. */
export type Mark = { readonly offset: Offset; readonly by: Call };

/** A message at an offset. `rival` is another message at the same offset. */
export type Entry = Mark & { readonly message: Message; readonly rival: Entry | undefined };

/** What one poll received from one partition. */
export type Batch = {
  readonly by: Call;
  /** The consumer's position before the poll, if it is known. */
  readonly from: Mark | undefined;
  readonly entries: readonly Entry[];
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
};

/** What one consumer group did with one partition. */
export type Group = {
  readonly name: string;
  isSubscribed: boolean;
  /** 1 at the `id` of each message that a member received. */
  received: Uint8Array;
  /** From this position on, the group may have received messages that the history does not show. */
  blindAt: number;
  /** In call order, without those that failed. A transaction commits an unknown offset, which is null. */
  readonly commits: { readonly offset: Offset | null; readonly by: Call }[];
  readonly listings: Listing[];
};

/** A result of `committed`. */
export type Listing = Mark & { readonly group: Group };

/** Everything that a history shows about one partition. */
export class Partition {
  readonly key: string;
  /** Sent messages are in the order of their sends. */
  readonly messages: Map<Value, Message> = new Map();
  /** Sorted by offset once the history is read. */
  readonly entries: Entry[] = [];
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
  readonly #byOffset: Record<number | string, Entry> = {};

  constructor(key: string) {
    this.key = key;
  }

  message(value: Value): Message {
    let message = this.messages.get(value);
    if (message === undefined) {
      message = {
        id: this.messages.size,
        value,
        partition: this,
        send: null,
        reported: null,
        entry: null,
        poll: null,
        scannedAt: -1,
        wasReadLate: false,
        proof: null,
      };
      this.messages.set(value, message);
    }
    return message;
  }

  /** Records that `by` saw a value at an offset. */
  place(offset: Offset, value: Value, by: Call, known?: Message): Entry {
    const name = written(offset);
    const rival = this.#byOffset[name];
    for (let one = rival; one !== undefined; one = one.rival) {
      if (one.message.value === value) return one;
    }
    const message = known ?? this.message(value);
    const entry = { offset, by, message, rival };
    if (message.entry === null || offset < message.entry.offset) message.entry = entry;
    this.#byOffset[name] = entry;
    this.entries.push(entry);
    return entry;
  }

  group(name: string): Group {
    const group = this.groups.get(name) ?? {
      name,
      isSubscribed: false,
      received: new Uint8Array(0),
      blindAt: never,
      commits: [],
      listings: [],
    };
    this.groups.set(name, group);
    return group;
  }
}

/** A history, arranged by partition. */
export class Log {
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

  constructor(guarantees: Guarantees) {
    this.guarantees = guarantees;
    this.mayHaveGaps = guarantees.areGroupsShared;
  }

  partition(key: string): Partition {
    let partition = this.partitions.get(key);
    if (partition === undefined) {
      partition = new Partition(key);
      this.partitions.set(key, partition);
    }
    return partition;
  }
}

/** The operation that returned first. */
export function earlier(a: Call | null, b: Call | null): Call | null {
  return a === null || (b !== null && b.return < a.return) ? b : a;
}

/** The first mark with the highest offset. */
export function highest<T extends Mark>(marks: readonly T[]): T | undefined {
  return marks.reduce((best, one) => (one.offset > (best?.offset ?? 0) ? one : best), marks[0]);
}
