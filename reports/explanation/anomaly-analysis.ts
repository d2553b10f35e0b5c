import type { Anomaly } from "porcupine-ts";
import type { Locate } from "../operations/locate.ts";
import type { PairedOperation } from "../operations/operation.ts";
import type { OperationTable } from "../operations/operation-table.ts";
import type { Attempts, LockCopy } from "../operations/request-attempts.ts";
import {
  asVersioned,
  describeCall,
  describeState,
  formatKey,
  formatMoment,
  formatValue,
  isRead,
} from "../wording/describe.ts";
import type { AnomalyClass } from "./anomaly-classes.ts";

// The types and phrases that all explanations of anomalies share. An anomaly's core is a small set of operations that shows it. A
// "copy" is one attempt of a request that its client may have sent several times.

/** Access to a run's operations, for explanations. */
export type Lookup = {
  /** By the index of its invocation. */
  at(index: number): PairedOperation | undefined;
  /** All operations on a key, in call order. */
  onKey(key: string): readonly PairedOperation[];
  /** Keys start with a value that no operation wrote. */
  readonly hasInitial?: boolean;
};

/** The essence of an anomaly: its class and two operations that contradict each other. */
export type AnomalyAnalysis = {
  readonly class: AnomalyClass;
  /** One sentence without a period, giving the result and what it contradicts. */
  readonly text: string;
  /** The text without the responses that the client recorded, for a sentence that describes the attempts itself. */
  readonly brief?: string;
  /** The operation that cannot be ordered. */
  readonly culprit: PairedOperation | null;
  /** The operation that contradicts the culprit most directly. */
  readonly rival: PairedOperation | null;
  /** A third operation, if known: the write of the value that was read, or the grant of a lock that had been taken away. */
  readonly source?: PairedOperation;
  /** The text is the checker's reason, and the part of each operation is unknown. */
  readonly isByChecker?: true;
  /** For a lost write: the first read that lacks it. */
  readonly firstMiss?: PairedOperation | undefined;
  /** For a lost write: no read has it any more, but a replica that lags would explain that too. */
  readonly mayLag?: boolean;
  /** The class that a result stores, if baselines know the anomaly by another class than `class`. */
  readonly storedAs?: AnomalyClass | undefined;
  /** Set for a lock if its clients' requests prove a mistake. */
  readonly mistake?: LockMistake;
};

/** What an explainer adds to the culprit that it was given. */
export type Explanation = Omit<AnomalyAnalysis, "culprit">;

/** What the client of a lock got wrong. */
export type LockMistake = {
  readonly kind:
    | "took-refusal"
    /** Its release freed the lock of another client. */
    | "freed-others"
    /** Its acquire took the lock, or its release freed it, and was reported as failed. */
    | "denied-own"
    /** It had read a newer token, and wrote all the same. */
    | "ignored-token";
  /** The request that shows it. */
  readonly copy: LockCopy;
  /** When the real holder took the lock. Null if nobody held it, and for a write. */
  readonly heldSince: number | null;
};

/** An anomaly with what is known of its operations. */
export type Case = {
  readonly anomaly: Anomaly;
  readonly culprit: PairedOperation;
  /** The core's and the related operations, without the culprit, in the order of calls. */
  readonly others: readonly PairedOperation[];
  readonly lookup: Lookup;
  readonly copies: Attempts | undefined;
};

/** A case with the checker's diagnosis. */
export type Diagnosed = Case &
  Pick<AnomalyAnalysis, "class" | "rival"> & {
    readonly source: PairedOperation | undefined;
    /** As JSON. */
    readonly element: string;
  };

/** The clause for a diagnosis, and the fields that nodes, retries or later operations make more exact. */
export type Said = Pick<Explanation, "text"> & Partial<Explanation>;

/** All operations on the culprit's key. */
export function onKeyOf({ culprit, lookup }: Case): readonly PairedOperation[] {
  return lookup.onKey(culprit.key ?? noKey);
}

/** Stands for the only object of a history without keys. */
export const noKey = "";

/** The keys of a table in natural order, or `noKey` if no operation has one. */
export function keysOf(table: OperationTable): string[] {
  const keys = table.words(table.key);
  return keys.length === 0 && table.size > 0 ? [noKey] : keys;
}

/** The operation objects for a key are created on first use. */
export function lookupOf(table: OperationTable, locate: Locate = (one) => one): Lookup {
  const byKey = new Map<string, readonly PairedOperation[]>();
  return {
    at: (index) => {
      const found = table.find(index);
      return found && locate(found);
    },
    onKey: (key) => {
      const found = byKey.get(key) ?? operationsOn(table, key).map(locate);
      byKey.set(key, found);
      return found;
    },
  };
}

function operationsOn(table: OperationTable, key: string): PairedOperation[] {
  const code = table.codeOf(key);
  const found: PairedOperation[] = [];
  for (let row = 0; (code >= 0 || key === noKey) && row < table.size; row++) {
    if (table.key[row] === -1 ? key === noKey : table.key[row] === code) found.push(table.at(row));
  }
  // Next to a built-in model, custom operations are neither its reads nor its writes.
  const builtIn = found.filter(({ isCustom }) => !isCustom);
  return builtIn.length > 0 ? builtIn : found;
}

/** Null where the anomaly names no operation that is in the history. */
export function caseOf(
  anomaly: Anomaly,
  lookup: Lookup,
  copies: Attempts | undefined,
): Case | null {
  const culprit = anomaly.operation === undefined ? undefined : lookup.at(anomaly.operation);
  if (culprit === undefined) return null;
  const indexes = [...anomaly.related, ...(anomaly.core ?? []).map(({ index }) => index)];
  const others = [...new Set(indexes)]
    .filter((index) => index !== culprit.index)
    .flatMap((index) => lookup.at(index) ?? [])
    .sort((a, b) => a.call - b.call);
  return { anomaly, culprit, others, lookup, copies };
}

/** `client 7`. */
export function who({ process }: PairedOperation): string {
  return `client ${process}`;
}

/** ` from n2`, ` through n7` for a gateway, or nothing. */
export function fromNode({ node, gateway }: PairedOperation): string {
  if (gateway !== undefined) return ` through ${gateway}`;
  return node === null ? "" : ` from ${node}`;
}

/** `n2`, or `the system`. */
export function nodeOf({ node }: PairedOperation): string {
  return node ?? "the system";
}

/** When the client learned the outcome. */
export function endOf(operation: PairedOperation): number {
  return operation.return ?? operation.call;
}

/** Whether `first` completed before `second` was called. */
export function isBefore(first: PairedOperation, second: PairedOperation): boolean {
  return first.return !== null && first.return <= second.call && first.index < second.index;
}

/** Whether `first` was definitely over before `second` was called. A request that timed out may still take effect. */
export function isOverBefore(first: PairedOperation, second: PairedOperation): boolean {
  const isOpen = first.outcome === "info" && first.error !== "ErrMaybe";
  return !isOpen && isBefore(first, second);
}

/** How long both operations were in flight, in nanoseconds. 0 if they did not overlap or if that is unknown. */
export function overlapOf(one: PairedOperation, other: PairedOperation): number {
  const until = Math.min(one.return ?? Infinity, other.return ?? Infinity);
  return until === Infinity ? 0 : Math.max(0, until - Math.max(one.call, other.call));
}

/** `12.41 s`; with a third decimal where `other` would look the same. */
export function momentOf(operation: PairedOperation, other?: PairedOperation): string {
  const short = formatMoment(endOf(operation));
  if (other === undefined || formatMoment(endOf(other)) !== short) return short;
  return formatMoment(endOf(operation), 3);
}

/** `client 7 read k3 = v41 (version 5) from n2 at 12.41 s`. */
export function readClaim(read: PairedOperation, rival?: PairedOperation): string {
  const state = seenBy(read);
  const place = read.key === null ? "" : `${formatKey(read.key)} = `;
  return `${who(read)} read ${place}${state}${fromNode(read)} at ${momentOf(read, rival)}`;
}

/** The value that a read returned. Lists are described by their length. */
export function seenBy({ output, error }: PairedOperation): string {
  if (error !== null) return "absent";
  if (Array.isArray(output))
    return output.length > 4 ? `[${output.length} elements]` : formatValue(output);
  return describeState(output);
}

/** `client 1's put k4 = v690 if version 40`. */
export function named(operation: PairedOperation, whose: string = `${who(operation)}'s`): string {
  const { f, key, input } = operation;
  const place = key === null ? "" : ` ${formatKey(key)}`;
  if (operation.isCustom) return `${whose} ${describeCall(operation)}`;
  if (isRead(operation)) return `${whose} ${f}${place === "" ? "" : ` of${place}`}`;
  const versioned = asVersioned(input);
  if (versioned !== null) {
    return `${whose} ${f}${place} = ${formatValue(versioned.value)} at version ${versioned.version}`;
  }
  const value = input === undefined || input === null ? "" : ` ${formatValue(input)}`;
  return `${whose} ${f}${place}${value}`;
}

/** `was recorded as failed (timeout) on n2 at 12.38 s`. */
export function failureOf(write: PairedOperation, read: PairedOperation): string {
  const node = write.node === null ? "" : ` on ${write.node}`;
  return `was recorded as failed (${write.error ?? "no reason given"})${node} at ${momentOf(write, read)}`;
}

/** A clause for an operation's outcome: `was acknowledged by n2 at 12.38 s`. Without `was`, it can follow a colon. */
export function outcomeOf(
  operation: PairedOperation,
  rival?: PairedOperation,
  was = "was ",
): string {
  const at = momentOf(operation, rival);
  const by = operation.node === null ? fromNode(operation) : ` by ${operation.node}`;
  if (operation.outcome === "ok") {
    return isRead(operation)
      ? `saw ${seenBy(operation)}${fromNode(operation)} at ${at}`
      : `${was}acknowledged${by} at ${at}`;
  }
  if (operation.isUnsent)
    return `${was}not sent, because Whitewater read another version${fromNode(operation)} at ${at}`;
  if (operation.outcome === "fail") {
    return `${was}rejected (${operation.error ?? "no reason given"})${by} at ${at}`;
  }
  if (operation.error === "ErrMaybe") return `returned ErrMaybe at ${at}`;
  return `${was}sent at ${formatMoment(operation.call)} and has an unknown outcome`;
}
