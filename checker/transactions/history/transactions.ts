import type { PairTable } from "./pair-table.ts";
import type { Trunk } from "./trunk.ts";

/**
 * A transaction's outcome. `unknown` means that its writes happened at any time after its call, or never. No guess is needed,
 * because such a transaction counts only through what committed transactions read from it.
 */
export const endings = { committed: 0, aborted: 1, unknown: 2 } as const;

/** Codes of the column `kind`. */
export const access = { read: 0, write: 1 } as const;

/** A register's read of `null`, which means that the key had no value. */
export const nothing = -1;

/** What the keys of a history hold. */
export type KeyKind = "list-append" | "rw-register";

/**
 * The transactions of a history in columns, in invocation order, including aborted ones. Transaction `t` has the accesses from
 * `from[t]` to `to[t]` (exclusive).
 *
 * A version is a value that was written to or read from a key. It has one number in the whole history, and one writer.
 */
export type Transactions = {
  readonly count: number;
  /** What the keys hold; null if no transaction reveals it. */
  readonly keyKind: KeyKind | null;
  /** `index` of the invocation in the history. */
  readonly index: Int32Array;
  readonly process: Int32Array;
  /** Code in `endings`. */
  readonly ending: Uint8Array;
  /** Positions in the order of all events. `return` is `never` if it is unknown when the transaction ended. */
  readonly call: Int32Array;
  readonly return: Int32Array;
  readonly from: Int32Array;
  readonly to: Int32Array;

  /** By access: its code in `access`, its key, and the value written or read. */
  readonly kind: Uint8Array;
  readonly key: Int32Array;
  /** For a write: its version. For a register read: the version or `nothing`. For a list read: its length. */
  readonly value: Int32Array;

  readonly keyCount: number;
  /** How many of them no access has, because a group renamed them. */
  readonly unusedKeys: number;
  /** JSON of a key. */
  readonly keyText: (key: number) => string;
  /** Key and value of each version. */
  readonly versions: PairTable;
  /** JSON of a version's value. */
  readonly valueText: (version: number) => string;
  /** JSON of the value with which every register starts. Default: `null`. */
  readonly initialText?: string;
  /** The writer of each version; -1 for none. */
  readonly writer: Int32Array;
  /** Each version's position in its key's trunk, from 0; -1 if it is not there. */
  readonly place: Int32Array;
  /** For each list key, its trunk: the longest list that was read, of which the other reads should be prefixes. */
  readonly trunks: readonly Trunk[];
  /** The versions of each list that is not a prefix of its key's trunk, by the access that read it. */
  readonly strays: ReadonlyMap<number, Int32Array>;
};

/** A version of a list that was read. */
export function elementAt(
  { key, strays, trunks }: Transactions,
  read: number,
  place: number,
): number | undefined {
  return (strays.get(read) ?? trunks[key[read] as number]?.elements)?.[place];
}

/** The version that a read showed. For a list, this is its last element. */
export function lastSeen(transactions: Transactions, read: number): number {
  const seen = transactions.value[read] as number;
  if (transactions.keyKind !== "list-append") return seen;
  return elementAt(transactions, read, seen - 1) ?? nothing;
}

/** The transaction that an access belongs to. Needed only for reported anomalies. */
export function ownerOf({ count, from, to }: Transactions, at: number): number {
  for (let t = 0; t < count; t++) {
    if ((from[t] as number) <= at && at < (to[t] as number)) return t;
  }
  throw new Error("each access must belong to a transaction");
}
