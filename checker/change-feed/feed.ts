// What the checks know about a store with a change feed. All moments are indexes of the history, and a missing revision is NaN,
// so that every comparison with it is false.
import { refuseOp } from "../base/errors.ts";
import type { Exchange } from "../history/exchanges.ts";
import type { Op } from "../history/history.ts";

export type Promises = {
  readonly isOrderedPerKey: boolean;
  readonly isExactlyOnce: boolean;
  readonly hasEveryChange: boolean;
  readonly isLinearizable: boolean;
  /** How long a final watch may be silent while it is behind. */
  readonly withinMs: number;
};

/** Null means that the key is missing. */
export type Value = string | number | null;

export type Key = {
  readonly id: number;
  readonly name: string;
  /** The changes of one lane are ordered. Either all keys share a lane, or each has its own. */
  readonly lane: number;
  readonly puts: Map<Value, Change>;
  /** The deletions that may have happened. */
  readonly deletions: Change[];
  /** The call of its last write. */
  lastWrite: number;
  /** The successful read that began last. */
  lastRead: Read | undefined;
};

/** A put, a delete or a transaction. */
export type Write = Exchange & {
  /** From then on, every new write comes after this one. Infinity if nothing shows that. */
  settled: number;
};

/** What a write does to one key. */
export type Change = {
  readonly id: number;
  readonly key: Key;
  readonly value: Value;
  readonly write: Write;
  /** What the response says. `none`: the write failed, or it deleted a missing key. */
  readonly outcome: "changed" | "unknown" | "none";
  /** From the response, or otherwise from the first event. */
  revision: number;
  first: Entry | undefined;
};

/** The invocation and the completion of an operation that got a response. */
type Answered = { readonly call: Op; readonly end: Op };

export type Read = Answered & { readonly key: Key; readonly value: Value };

/** The store's revision, according to a response that changed nothing. */
export type Sighting = Omit<Read, "value"> & { readonly revision: number };

/** An event or a progress notification. `change` is undefined for the latter, and for an event without a write. */
export type Entry = {
  readonly watch: Watch;
  /** Its place in the watch. */
  readonly at: number;
  readonly change: Change | undefined;
  readonly revision: number;
  readonly poll: Poll;
};

export type Poll = Answered;

/** A watch that resumes from an entry continues the *path* of entries that led to it. */
export type Watch = Answered & {
  readonly after: string | number | undefined;
  /** Whether it watches this key. */
  readonly covers: (key: Key) => boolean;
  /** Where the watches on the same keys can resume, and the entry that each position continues. */
  readonly positions: Map<unknown, Entry>;
  readonly parent: Entry | undefined;
  /** Its path is owed the writes that began after this moment. */
  readonly since: number;
  /** Its path is owed the higher revisions, and no others. */
  readonly floor: number;
  readonly entries: Entry[];
  /** The watches that resume from its entries. */
  readonly children: Watch[];
  /** The highest revision on its path. */
  highest: number;
  /** Its first and last poll after the load. Undefined if it has none, or was closed. */
  final: { readonly first: Poll; last: Poll } | undefined;
};

export type Feed = {
  readonly promises: Promises;
  readonly keys: Map<string, Key>;
  /** These three are in the order of their calls. */
  readonly changes: Change[];
  readonly reads: Read[];
  readonly sightings: Sighting[];
  readonly watches: Watch[];
  /** The acknowledged compactions, by their position. */
  readonly compactions: Map<unknown, Op>;
};

/** Whether the change has certainly happened. The puts of a transaction happen together. */
export function hasHappened({ outcome, first, value, write }: Change): boolean {
  if (outcome !== "unknown") return outcome === "changed";
  return first !== undefined || (value !== null && write.settled < Infinity);
}

/** Whether a change is known to come after the start of a watch on its key. */
export function isOwed({ key, revision, write }: Change, { covers, floor, since }: Watch): boolean {
  return covers(key) && (revision > floor || (write.call.index > since && !(revision <= floor)));
}

/** One kind of evidence for the order of changes: A precedes B if `end(A) < start(B)`. */
export type Order = {
  readonly start: (change: Change) => number;
  readonly end: (change: Change) => number;
};

export const byRevision: Order = { start: (one) => one.revision, end: (one) => one.revision };
export const byTime: Order = {
  start: ({ write }) => write.call.index,
  end: ({ write }) => write.settled,
};

export function precedes(earlier: Change, later: Change): boolean {
  return earlier.revision < later.revision || earlier.write.settled < later.write.call.index;
}

/** The changes that a read may have returned. */
export function sourcesOf({ key, value, end }: Read): Change[] {
  const alike = value === null ? key.deletions : [key.puts.get(value) ?? []].flat();
  return alike.filter(({ write }) => write.call.index < end.index);
}

/** Throws for a line that no client may write. The store is never blamed for it. */
export function refuseLine({ index, f }: Op, expected: string, got: unknown): never {
  const shown = JSON.stringify(got)?.slice(0, 200) ?? "nothing";
  refuseOp(index, `the client wrote a malformed ${f}: expected ${expected}, got ${shown}`);
}

export function revisionIn(line: Op, revision: unknown): number {
  if (revision === undefined || revision === null) return NaN;
  if (!Number.isSafeInteger(revision)) refuseLine(line, 'an integer as "revision"', revision);
  return revision as number;
}

export function valueIn(line: Op, holder: Readonly<Record<string, unknown>>): Value {
  const { value } = holder;
  if (value === null || typeof value === "string" || typeof value === "number") return value;
  return refuseLine(line, 'a "value", which is null for a missing key', holder);
}
