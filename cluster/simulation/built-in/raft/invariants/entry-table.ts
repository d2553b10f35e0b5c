import type { Index, Term } from "../core/persistent-state.ts";
import { unknownTerm } from "./term-log.ts";

/** An additional entry at an index that has entries from several terms. */
type Rival = {
  readonly term: Term;
  previous: Term;
  readonly hash: number;
  readonly author: number;
};

/** How an appended entry compares with the entries seen so far at its index and term. */
export type Match = "new" | "same" | "other-entry" | "other-history";

export type Applied = "same" | "other-entry" | "other-reply";

const columnsMin = 1024;

/**
 * The entries of all logs in a cluster, stored in columns. An index nearly always has one entry, so any others are stored
 * separately.
 *
 * Each entry records the term of the previous entry. By induction, a comparison at one index and term therefore decides
 * whether two logs are equal up to there, and a log can be reconstructed from its last index and term.
 */
export class EntryTable {
  /** Everything up to this index has been discarded. */
  base: Index = 0;
  #origin: Index = 0;
  #size: number = columnsMin;
  #terms: Int32Array = new Int32Array(columnsMin);
  #previous: Int32Array = new Int32Array(columnsMin);
  #hashes: Uint32Array = new Uint32Array(columnsMin);
  #authors: Uint8Array = new Uint8Array(columnsMin);
  #committed: Int32Array = new Int32Array(columnsMin);
  #applied: Uint32Array = new Uint32Array(columnsMin);
  #replies: Uint32Array = new Uint32Array(columnsMin);
  #appliers: Uint8Array = new Uint8Array(columnsMin);
  readonly #states = new Map<Index, { readonly hash: number; readonly owner: number }>();
  readonly #rivals = new Map<Index, Rival[]>();

  /** Compares an entry with the known entries, and stores it if it is new. `author` is a node number. */
  note(index: Index, term: Term, previous: Term, hash: number, author: number): Match {
    const at = this.#at(index);
    if (at < 0) return "same";
    const known = this.#terms[at];
    if (known === term) {
      if (this.#hashes[at] !== hash) return "other-entry";
      const before = this.#previous[at];
      if (before === previous || previous === unknownTerm) return "same";
      if (before !== unknownTerm) return "other-history";
      this.#previous[at] = previous;
      return "same";
    }
    if (known !== 0) return this.#noteRival(index, { term, previous, hash, author });
    this.#terms[at] = term;
    this.#previous[at] = previous;
    this.#hashes[at] = hash;
    this.#authors[at] = author;
    return "new";
  }

  #noteRival(index: Index, entry: Rival): Match {
    const found = this.#rival(index, entry.term);
    if (found === undefined) {
      const rivals = this.#rivals.get(index);
      if (rivals === undefined) this.#rivals.set(index, [entry]);
      else rivals.push(entry);
      return "new";
    }
    if (found.hash !== entry.hash) return "other-entry";
    if (found.previous === entry.previous || entry.previous === unknownTerm) return "same";
    if (found.previous !== unknownTerm) return "other-history";
    found.previous = entry.previous;
    return "same";
  }

  #rival(index: Index, term: Term): Rival | undefined {
    return this.#rivals.get(index)?.find((rival) => rival.term === term);
  }

  /** Returns the previous entry's term, `unknownTerm` if that is unknown, or null if no log has shown this entry. */
  previousOf(index: Index, term: Term): Term | null {
    if (index <= this.base) return unknownTerm;
    const at = this.#at(index);
    if (this.#terms[at] === term) return this.#previous[at] ?? null;
    return this.#rival(index, term)?.previous ?? null;
  }

  /** Returns the node whose trace first showed the entry. */
  authorOf(index: Index, term: Term): number | null {
    if (index <= this.base) return null;
    const at = this.#at(index);
    if (this.#terms[at] === term) return this.#authors[at] ?? null;
    return this.#rival(index, term)?.author ?? null;
  }

  /** Returns the term of the committed entry at an index, or 0 if none is known to be committed. */
  committedTerm(index: Index): Term {
    const at = this.#at(index);
    return at < 0 ? 0 : (this.#committed[at] ?? 0);
  }

  commit(index: Index, term: Term): void {
    const at = this.#at(index);
    if (at >= 0) this.#committed[at] = term;
  }

  /** Records an applied entry, and compares it and its reply with what was first applied at this index. */
  apply(index: Index, hash: number, reply: number, applier: number): Applied {
    const at = this.#at(index);
    if (at < 0) return "same";
    if (this.#appliers[at] === 0) {
      this.#applied[at] = hash;
      this.#replies[at] = reply;
      this.#appliers[at] = applier + 1;
      return "same";
    }
    if (this.#applied[at] !== hash) return "other-entry";
    return this.#replies[at] === reply >>> 0 ? "same" : "other-reply";
  }

  /** Returns the node that first applied this index. */
  applierOf(index: Index): number {
    const at = this.#at(index);
    return (this.#appliers[at] ?? 0) - 1;
  }

  /** Like `apply`, but for the whole state after this index. Returns the node whose state differed, or null. */
  noteState(index: Index, hash: number, owner: number): number | null {
    if (index <= this.base) return null;
    const known = this.#states.get(index);
    if (known === undefined) this.#states.set(index, { hash, owner });
    else if (known.hash !== hash) return known.owner;
    return null;
  }

  /** Forgets indexes that no node will mention again. */
  forget(base: Index): void {
    if (base <= this.base) return;
    for (const index of this.#rivals.keys()) if (index <= base) this.#rivals.delete(index);
    for (const index of this.#states.keys()) if (index <= base) this.#states.delete(index);
    this.base = base;
  }

  /**
   * Returns the position of an index in the columns, or -1 if the index was discarded. It may replace the columns with larger
   * ones, so call it before reading a column's field.
   */
  #at(index: Index): number {
    if (index <= this.base) return -1;
    if (index - this.#origin > this.#size) this.#makeRoom(index);
    return index - this.#origin - 1;
  }

  #makeRoom(index: Index): void {
    const from = Math.min(this.base - this.#origin, this.#size);
    let size = this.#size;
    // Keep half of the capacity free, so that the amortized cost of moving entries is low.
    while ((index - this.base) * 2 > size) size *= 2;
    this.#terms = moved(this.#terms, new Int32Array(size), from);
    this.#previous = moved(this.#previous, new Int32Array(size), from);
    this.#hashes = moved(this.#hashes, new Uint32Array(size), from);
    this.#authors = moved(this.#authors, new Uint8Array(size), from);
    this.#committed = moved(this.#committed, new Int32Array(size), from);
    this.#applied = moved(this.#applied, new Uint32Array(size), from);
    this.#replies = moved(this.#replies, new Uint32Array(size), from);
    this.#appliers = moved(this.#appliers, new Uint8Array(size), from);
    this.#origin = this.base;
    this.#size = size;
  }
}

function moved<Column extends Int32Array | Uint32Array | Uint8Array>(
  column: Column,
  into: Column,
  from: number,
): Column {
  into.set(column.subarray(from));
  return into;
}
