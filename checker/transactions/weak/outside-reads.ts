import type { IsolationFinding } from "../findings/finding.ts";
import type { Roles } from "../history/roles.ts";
import { access, endings, lastSeen, type Transactions } from "../history/transactions.ts";

/** A read of a key that its transaction had not written yet. `writer` is -1 for the initial state. */
export type OutsideRead = {
  readonly access: number;
  readonly key: number;
  readonly writer: number;
};

/** By row, in program order. A list is read from the writer of its last element. */
function outsideReadsOf(transactions: Transactions): OutsideRead[][] {
  const { count, keyCount, ending, from, to, kind, key, writer } = transactions;
  const writtenBy = new Int32Array(keyCount).fill(-1);
  return Array.from({ length: count }, (_, row) => {
    const reads: OutsideRead[] = [];
    for (
      let at = from[row] as number;
      ending[row] === endings.committed && at < (to[row] as number);
      at++
    ) {
      const own = key[at] as number;
      if (kind[at] === access.write) writtenBy[own] = row;
      if (writtenBy[own] === row) continue;
      reads.push({ access: at, key: own, writer: writer[lastSeen(transactions, at)] ?? -1 });
    }
    return reads;
  });
}

/** By row, and then by key: the access of its last write. */
function lastWritesOf(transactions: Transactions, { isFinal }: Roles): Map<number, number>[] {
  const { count, from, to, kind, key, value } = transactions;
  return Array.from({ length: count }, (_, row) => {
    const writes = new Map<number, number>();
    for (let at = from[row] as number; at < (to[row] as number); at++) {
      if (kind[at] === access.write && isFinal[value[at] as number] === 1)
        writes.set(key[at] as number, at);
    }
    return writes;
  });
}

/** Receives a writer of the key that was visible to a read, although the read did not return its write. */
export type OnHidden = (reader: number, read: OutsideRead, visible: number) => void;

export type ReadsAndWrites = {
  readonly reads: readonly (readonly OutsideRead[])[];
  readonly writes: readonly ReadonlyMap<number, number>[];
};

export function readsAndWritesOf(transactions: Transactions, roles: Roles): ReadsAndWrites {
  return { reads: outsideReadsOf(transactions), writes: lastWritesOf(transactions, roles) };
}

/** The visible writers are those of all of a transaction's reads, or only of its earlier reads. */
export function emitReadFrom(
  { reads, writes }: ReadsAndWrites,
  scope: "all" | "earlier",
  emit: OnHidden,
): void {
  for (const [reader, own] of reads.entries()) {
    if (own.length < 2) continue;
    const byKey = Map.groupBy(own, ({ key }) => key);
    const seen = new Set([-1]);
    for (const { writer, access: since } of own) {
      if (seen.has(writer)) continue;
      seen.add(writer);
      const written = writes[writer] as ReadonlyMap<number, number>;
      // One transaction may write or read every key, so only the smaller side is listed.
      for (const key of (written.size < byKey.size ? written : byKey).keys()) {
        for (const read of written.has(key) ? (byKey.get(key) ?? []) : [])
          if (read.writer !== writer && (scope === "all" || read.access > since))
            emit(reader, read, writer);
      }
    }
  }
}

/** Finds a transaction that read a key twice, and saw two writers. */
export function findUnrepeatable({ reads }: ReadsAndWrites): IsolationFinding | null {
  for (const [row, own] of reads.entries()) {
    const writers = new Map<number, number>();
    for (const { key, writer, access: at } of own) {
      const before = writers.get(key) ?? writer;
      writers.set(key, writer);
      if (before === writer) continue;
      const involved = [row, writer, before].filter((one) => one !== -1);
      return { name: "non-repeatable-read", key, transactions: involved, access: at };
    }
  }
  return null;
}
