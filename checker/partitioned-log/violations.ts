import { countWhile } from "../base/numbers.ts";
import type { Call } from "./calls.ts";
import type { LogClass } from "./classes.ts";
import { Compaction } from "./compaction.ts";
import type { Guarantees, Listing, Mark, Partition, Scan } from "./log.ts";
import type { Message } from "./messages.ts";
import { type Offset, written } from "./offsets.ts";

export type Example = {
  /** The operation that shows the violation, then those that it contradicts. */
  readonly calls: readonly [Call, ...(Call | null)[]];
  readonly reason: string;
  /** The option that would allow it. */
  readonly allowedBy?: string | false;
  readonly listing?: Listing;
  /** The replicas that deviate, and the final reads of all replicas. */
  readonly nodes?: readonly string[];
  readonly reads?: readonly Scan[];
};

/** All violations of one class in one partition, with the first as an example. */
export type Violation = Example & {
  readonly name: LogClass;
  readonly partition: Partition;
  /** One for each case; null if the offset is unknown. */
  readonly offsets: (Offset | null)[];
  /** The known offsets, without those of other groups than the example's. */
  readonly drawn: Offset[];
};

/** Collects what is wrong with a log, and what the history cannot decide. */
export class Violations {
  readonly byClass: Map<LogClass, Map<Partition, Violation>> = new Map();
  /** The first reason why each partition is undecided. */
  readonly doubts: Map<Partition, string> = new Map();
  /** Counts of what the guarantees allow. */
  readonly notes: Record<string, number> = {};
  readonly guarantees: Guarantees;
  readonly #compactions = new Map<Partition, Compaction>();

  constructor(guarantees: Guarantees) {
    this.guarantees = guarantees;
  }

  add(name: LogClass, partition: Partition, offset: Offset | null, describe: () => Example): void {
    const own = this.byClass.getOrInsertComputed(name, () => new Map());
    const violation = own.getOrInsertComputed(partition, () => ({
      ...describe(),
      name,
      partition,
      offsets: [],
      drawn: [],
    }));
    violation.offsets.push(offset);
    const isAlike = !violation.listing || violation.listing.group === describe().listing?.group;
    if (offset !== null && isAlike) violation.drawn.push(offset);
  }

  doubt(partition: Partition, reason: string): void {
    if (!this.doubts.has(partition)) this.doubts.set(partition, reason);
  }

  note(what: string): void {
    this.notes[what] = (this.notes[what] ?? 0) + 1;
  }

  #compactionOf(partition: Partition): Compaction | undefined {
    if (this.guarantees.hasCompaction && !this.#compactions.has(partition))
      this.#compactions.set(partition, new Compaction(partition, this.guarantees));
    return this.#compactions.get(partition);
  }

  /** The offset to judge. Compaction lets a duplicate replace its original, so there it is the highest that is due. */
  lastCopy(
    partition: Partition,
    { id, entry }: Message,
    isDue: (offset: Offset, seenAt: number) => boolean,
  ): Offset | null {
    const { copies, seenAt } = this.#compactionOf(partition) ?? {};
    const last = copies?.get(id)?.findLast((one) => isDue(one.offset, seenAt?.[one.id] as number));
    return (last ?? entry)?.offset ?? null;
  }

  /** Whether compaction may explain why a read has no copy of a message. A retry may land after a read has passed the original. */
  mayLack(partition: Partition, message: Message, read: Scan | undefined): boolean {
    const isShort = read === undefined || read.reached.offset < (message.entry?.offset ?? 0);
    const offset = this.lastCopy(partition, message, (_, at) => isShort || at < read.assign.call);
    if (this.mayBeCompacted(partition, message, offset, read?.end)) return true;
    const { reported, poll } = message;
    const mayBeRetry = reported === null && !this.guarantees.isExactlyOnce;
    if (!mayBeRetry || !isShort || !read || !poll || poll.return < read.assign.call) return false;
    if (!this.mayBeCompacted(partition, message, null)) return false;
    const reason = `${what(message)} may be a late retry of a compacted message`;
    this.doubt(partition, `${reason}; return the offset of every send`);
    return true;
  }

  /** Whether compaction may explain why `by` did not see a message at an offset. */
  mayBeCompacted(
    partition: Partition,
    message: Message,
    offset: Offset | null,
    by?: Call | null,
  ): boolean {
    const answer = this.#compactionOf(partition)?.explains(message, offset, by) ?? "no";
    if (answer === "maybe")
      this.doubt(
        partition,
        `a message that no poll received may have replaced ${what(message)}; read the partition again, and then run offsets`,
      );
    return answer !== "no";
  }

  /** Whether retention cannot explain why `by` did not see an offset. Only a start offset from after `by` proves that. */
  wasRetained(partition: Partition, offset: Offset | null, by: Call): boolean {
    if (!this.guarantees.hasRetention || isKeptAfter(partition, offset, by)) return true;
    if (mayHaveExpired(partition, offset, by)) return false;
    const advice = "run offsets after the last poll, and return every offset";
    this.doubt(
      partition,
      `retention may have removed what ${who(by)} lacks in partition ${partition.key}; ${advice}`,
    );
    return false;
  }
}

function isKeptAfter({ starts }: Partition, offset: Offset | null, by: Call): boolean {
  const start = starts[countWhile(starts.length, (i) => (starts[i] as Mark).by.call < by.return)];
  return offset !== null && start !== undefined && start.offset <= offset;
}

/** Whether an offset is below the last start offset, and no `offsets` after `by` shows that it was still there. */
export function mayHaveExpired(partition: Partition, at: Offset | null, by?: Call | null): boolean {
  if (at === null || at >= (partition.bounds?.first ?? 0)) return false;
  return !by || !isKeptAfter(partition, at, by);
}

export function retentionFor(partition: Partition, at: Offset | null, by: Call): string | false {
  return mayHaveExpired(partition, at, by) && "retention: true";
}

/** `client 3's poll (op 17)`. */
export function who({ process, f, index }: Call): string {
  return `client ${process}'s ${f} (op ${index})`;
}

/** `v7 at offset 12 of partition k1`. */
export function what(message: Message, offset: Offset | undefined = message.entry?.offset): string {
  const place = offset === undefined ? "in" : `at offset ${written(offset)} of`;
  return `${label(message)} ${place} partition ${message.partition.key}`;
}

export function label({ value }: Message): string {
  if (typeof value === "number") return `message ${value}`;
  return value.length > 40 ? `${value.slice(0, 39)}…` : value;
}
