import type { Roles } from "../history/roles.ts";
import { access, endings, nothing, type Transactions } from "../history/transactions.ts";
import type { Trunk } from "../history/trunk.ts";

/**
 * What some transactions show to each other: the last write of each to each key, and which of these writes each one read.
 * Reads of other transactions' writes are left out. If the whole history satisfies a level, every footprint therefore does.
 *
 * A member is a transaction that certainly took effect. A transaction with an unknown outcome is one only if its write was
 * read, because leaving out a writer that nobody read never invalidates an order.
 */
export type Footprint = {
  /** By member: its row in the transactions, ascending. */
  readonly rows: readonly number[];
  /** By write: the member and its access. Both are -1 for the initial state of a key. */
  readonly writer: Int32Array;
  readonly writeAccess: Int32Array;
  /** By write: the write that is known to follow it directly, or -1. */
  readonly next: Int32Array;
  /** The reads of write `w` are those from `readStart[w]` to `readStart[w + 1]` (exclusive). */
  readonly readStart: Int32Array;
  /** By read: the member and its access. */
  readonly reader: Int32Array;
  readonly readAccess: Int32Array;
  /** By key: its chains. The first starts with the initial state. */
  readonly chainsOf: readonly (readonly number[])[];
  /** By chain, which is a run of writes linked by `next`: its first and last write. */
  readonly first: readonly number[];
  readonly last: readonly number[];
};

/** The reads of other transactions' writes, and for lists how much of each trunk (the longest list read from a key) was read. */
type Reads = {
  readonly count: number;
  readonly row: Int32Array;
  readonly access: Int32Array;
  /** `nothing` for the initial state. */
  readonly version: Int32Array;
  /** By key. */
  readonly shown: Int32Array;
};

/** `candidates` are ascending rows without aborted transactions. The history must have no anomaly that shows without a cycle. */
export function footprintOf(
  transactions: Transactions,
  roles: Roles,
  candidates: readonly number[],
): Footprint {
  const { count, ending, writer, trunks } = transactions;
  const isCandidate = new Uint8Array(count);
  for (const row of candidates) isCandidate[row] = 1;
  const reads = readsOf(transactions, candidates, isCandidate);
  const isRead = new Uint8Array(count);
  for (let at = 0; at < reads.count; at++) {
    const version = reads.version[at] as number;
    if (version !== nothing) isRead[writer[version] as number] = 1;
  }
  for (let key = 0; key < trunks.length; key++) {
    const { elements } = trunks[key] as Trunk;
    for (let place = 0; place < (reads.shown[key] as number); place++)
      isRead[writer[elements[place] as number] as number] = 1;
  }
  const rows = candidates.filter((row) => ending[row] === endings.committed || isRead[row] === 1);
  const writes = new Writes(transactions, roles, rows);
  const readWrite = new Int32Array(reads.count);
  for (let at = 0; at < reads.count; at++) {
    const key = transactions.key[reads.access[at] as number] as number;
    readWrite[at] = writes.of(key, reads.version[at] as number);
  }
  const next = linksOf(transactions, writes, reads, readWrite);
  return {
    rows,
    writer: writes.writer.subarray(0, writes.count),
    writeAccess: writes.access,
    next,
    ...groupReads(writes, reads, readWrite),
    ...chainsOf(writes, next),
  };
}

function readsOf(
  transactions: Transactions,
  candidates: readonly number[],
  isCandidate: Uint8Array,
): Reads {
  const { keyKind, keyCount, ending, from, to, kind, key, value, writer, trunks } = transactions;
  const isList = keyKind === "list-append";
  const most = candidates.reduce(
    (sum, row) => sum + (to[row] as number) - (from[row] as number),
    0,
  );
  const column = (): Int32Array => new Int32Array(most);
  const reads = {
    count: 0,
    row: column(),
    access: column(),
    version: column(),
    shown: new Int32Array(keyCount),
  };
  /** By key: the row that accessed it last, and that row's writes before its first read; -1 after that read. */
  const by = new Int32Array(keyCount).fill(-1);
  const written = new Int32Array(keyCount);
  const isLeftOut = (version: number): boolean =>
    version !== nothing && isCandidate[writer[version] as number] === 0;
  for (const row of candidates) {
    if (ending[row] !== endings.committed) continue;
    for (let at = from[row] as number; at < (to[row] as number); at++) {
      const own = key[at] as number;
      const before = by[own] === row ? (written[own] as number) : 0;
      by[own] = row;
      if (kind[at] === access.write) {
        written[own] = before === -1 ? -1 : before + 1;
        continue;
      }
      written[own] = -1;
      let version = value[at] as number;
      if (isList && version > (reads.shown[own] as number)) reads.shown[own] = version;
      if (before === -1) continue;
      if (isList) {
        // Below its own appends, a list still shows those of the others.
        let place = version - before;
        do version = --place < 0 ? nothing : (trunks[own]?.elements[place] as number);
        while (isLeftOut(version));
      } else if (before > 0 || isLeftOut(version)) continue;
      reads.row[reads.count] = row;
      reads.access[reads.count] = at;
      reads.version[reads.count++] = version;
    }
  }
  return reads;
}

/** Numbers the members' writes and the initial states. */
class Writes {
  count = 0;
  readonly writer: Int32Array;
  readonly access: Int32Array;
  /** By write: the initial state of its key. */
  readonly initial: Int32Array;
  /** By row. */
  readonly memberOf: Int32Array;
  /** By version; -1 if it is not a member's last write. */
  readonly ofVersion: Int32Array;
  readonly #ofKey: Int32Array;

  constructor(transactions: Transactions, { isFinal }: Roles, rows: readonly number[]) {
    const { count, keyCount, versions, from, to, kind, key, value } = transactions;
    const column = (): Int32Array => new Int32Array(versions.count + keyCount);
    [this.writer, this.access, this.initial] = [column(), column(), column()];
    this.memberOf = new Int32Array(count);
    this.ofVersion = new Int32Array(versions.count).fill(-1);
    this.#ofKey = new Int32Array(keyCount).fill(-1);
    for (let member = 0; member < rows.length; member++) {
      const row = rows[member] as number;
      this.memberOf[row] = member;
      for (let at = from[row] as number; at < (to[row] as number); at++) {
        const version = value[at] as number;
        if (kind[at] === access.write && isFinal[version] === 1)
          this.ofVersion[version] = this.#add(member, at, this.of(key[at] as number, nothing));
      }
    }
  }

  of(key: number, version: number): number {
    if (version !== nothing) return this.ofVersion[version] as number;
    if (this.#ofKey[key] === -1) this.#ofKey[key] = this.#add(-1, -1, this.count);
    return this.#ofKey[key] as number;
  }

  #add(member: number, at: number, initial: number): number {
    this.writer[this.count] = member;
    this.access[this.count] = at;
    this.initial[this.count] = initial;
    return this.count++;
  }
}

/**
 * A list that was read shows the order of its writes. A transaction that reads a key and writes it replaces what it read. If two
 * writes claim one predecessor, the second stays unlinked, and its read contradicts every order.
 */
function linksOf(
  transactions: Transactions,
  writes: Writes,
  reads: Reads,
  readWrite: Int32Array,
): Int32Array {
  const next = new Int32Array(writes.count).fill(-1);
  const isLinked = new Uint8Array(next.length);
  const link = (before: number, after: number): void => {
    if (next[before] !== -1 || isLinked[after] === 1) return;
    next[before] = after;
    isLinked[after] = 1;
  };
  for (const [key, { elements }] of transactions.trunks.entries()) {
    let before = -1;
    for (let place = 0; place < (reads.shown[key] as number); place++) {
      const write = writes.ofVersion[elements[place] as number] as number;
      if (write === -1) continue;
      link(before === -1 ? (writes.initial[write] as number) : before, write);
      before = write;
    }
  }
  /** By initial state: the latest write to its key, among the members so far. */
  const latest = new Int32Array(next.length);
  let write = 0;
  for (let at = 0; at < reads.count; at++) {
    const read = readWrite[at] as number;
    const member = writes.memberOf[reads.row[at] as number] as number;
    for (; write < next.length && (writes.writer[write] as number) <= member; write++)
      latest[writes.initial[write] as number] = write;
    const own = latest[writes.initial[read] as number] as number;
    if (writes.writer[own] === member) link(read, own);
  }
  return next;
}

function groupReads(
  { count, memberOf }: Writes,
  reads: Reads,
  readWrite: Int32Array,
): Pick<Footprint, "readStart" | "reader" | "readAccess"> {
  const readStart = new Int32Array(count + 2);
  for (const write of readWrite) readStart[write + 2] = (readStart[write + 2] as number) + 1;
  for (let at = 2; at < readStart.length; at++)
    readStart[at] = (readStart[at] as number) + (readStart[at - 1] as number);
  const reader = new Int32Array(readWrite.length);
  const readAccess = new Int32Array(readWrite.length);
  for (let at = 0; at < readWrite.length; at++) {
    const slot = (readWrite[at] as number) + 1;
    const place = readStart[slot] as number;
    readStart[slot] = place + 1;
    reader[place] = memberOf[reads.row[at] as number] as number;
    readAccess[place] = reads.access[at] as number;
  }
  return { readStart, reader, readAccess };
}

function chainsOf(
  { initial }: Writes,
  next: Int32Array,
): Pick<Footprint, "chainsOf" | "first" | "last"> {
  const isLinked = new Uint8Array(next.length);
  for (const write of next) if (write !== -1) isLinked[write] = 1;
  const byInitial = new Map<number, number[]>();
  const first: number[] = [];
  const last: number[] = [];
  for (let write = 0; write < next.length; write++) {
    if (isLinked[write] === 1) continue;
    let end = write;
    while (next[end] !== -1) end = next[end] as number;
    if (initial[write] === write) byInitial.set(write, []);
    byInitial.get(initial[write] as number)?.push(first.length);
    first.push(write);
    last.push(end);
  }
  return { chainsOf: [...byInitial.values()], first, last };
}

/** Receives a dependency between two members, and the accesses that create it. */
export type OnDependency = (
  kind: "ww" | "wr" | "rw",
  from: number,
  to: number,
  fromAccess: number,
  toAccess: number,
) => void;

/** The dependencies that hold in every order of the chains. */
export function emitFixed(footprint: Footprint, emit: OnDependency): void {
  const { writer, writeAccess, next, readStart, reader, readAccess } = footprint;
  for (let write = 0; write < writer.length; write++) {
    const by = writer[write] as number;
    for (
      let read = readStart[write] as number;
      by !== -1 && read < (readStart[write + 1] as number);
      read++
    )
      emit(
        "wr",
        by,
        reader[read] as number,
        writeAccess[write] as number,
        readAccess[read] as number,
      );
    if (next[write] !== -1) emitOverwrite(footprint, write, next[write] as number, emit);
  }
}

/** The dependencies that hold if write `after` comes after write `before`. */
export function emitOverwrite(
  { writer, writeAccess, readStart, reader, readAccess }: Footprint,
  before: number,
  after: number,
  emit: OnDependency,
): void {
  const to = writer[after] as number;
  const at = writeAccess[after] as number;
  if (writer[before] !== -1)
    emit("ww", writer[before] as number, to, writeAccess[before] as number, at);
  for (let read = readStart[before] as number; read < (readStart[before + 1] as number); read++) {
    if (reader[read] !== to) emit("rw", reader[read] as number, to, readAccess[read] as number, at);
  }
}
