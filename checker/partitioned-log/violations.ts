import type { LogClass } from "./classes.ts";
import type { Call, Guarantees, Message, Partition } from "./log.ts";
import { type Offset, written } from "./offsets.ts";

export type Example = {
  /** The operation that shows the violation, then those that it contradicts. */
  readonly calls: readonly [Call, ...(Call | null)[]];
  readonly reason: string;
  /** The option that would allow it. */
  readonly allowedBy?: string | false;
};

/** All violations of one class in one partition, with the first as an example. */
export type Violation = Example & {
  readonly name: LogClass;
  readonly partition: Partition;
  /** One for each case; null if the offset is unknown. */
  readonly offsets: (Offset | null)[];
};

/** Collects what is wrong with a log, and what the history cannot decide. */
export class Violations {
  readonly byClass: Map<LogClass, Map<Partition, Violation>> = new Map();
  /** The first reason why each partition is undecided. */
  readonly doubts: Map<Partition, string> = new Map();
  readonly lost: Set<Message> = new Set();
  /** Counts of what the guarantees allow. */
  readonly notes: Record<string, number> = {};
  readonly guarantees: Guarantees;

  constructor(guarantees: Guarantees) {
    this.guarantees = guarantees;
  }

  add(name: LogClass, partition: Partition, offset: Offset | null, describe: () => Example): void {
    const own = this.byClass.get(name) ?? new Map<Partition, Violation>();
    const violation: Violation = own.get(partition) ?? {
      ...describe(),
      name,
      partition,
      offsets: [],
    };
    violation.offsets.push(offset);
    this.byClass.set(name, own.set(partition, violation));
  }

  doubt(partition: Partition, reason: string): void {
    if (!this.doubts.has(partition)) this.doubts.set(partition, reason);
  }

  note(what: string): void {
    this.notes[what] = (this.notes[what] ?? 0) + 1;
  }

  /** Whether retention cannot explain why `by` did not see an offset. Only a start offset from after `by` proves that. */
  wasRetained(partition: Partition, offset: Offset | null, by: Call): boolean {
    if (!this.guarantees.hasRetention) return true;
    if (isBelowStart(partition, offset)) return false;
    const { bounds, key } = partition;
    if (offset !== null && bounds?.first != null && bounds.by.call > by.return) return true;
    const advice = "call offsets after the last poll, and return every offset";
    this.doubt(
      partition,
      `retention may have removed what ${who(by)} lacks in partition ${key}; ${advice}`,
    );
    return false;
  }
}

export function isBelowStart({ bounds }: Partition, offset: Offset | null): boolean {
  return offset !== null && offset < (bounds?.first ?? 0);
}

export function retentionFor(partition: Partition, offset: Offset | null): string | false {
  return isBelowStart(partition, offset) && "retention: true";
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
