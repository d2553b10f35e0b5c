import { access, endings, type Transactions } from "./transactions.ts";

/** Which reads and writes (accesses) of a transaction matter to other transactions. A version is one value of one key. */
export type Roles = {
  /** By access: 1 for a committed read that is its transaction's first access of the key, and so shows others' writes. */
  readonly isExternal: Uint8Array;
  /** By version: 1 for the last value that its writer gave to the key, which is what others may see. */
  readonly isFinal: Uint8Array;
};

export function rolesOf(transactions: Transactions): Roles {
  const { count, ending, from, to, kind, key, value, keyCount, versions } = transactions;
  const isExternal = new Uint8Array(kind.length);
  const isFinal = new Uint8Array(versions.count);
  const firstBy = new Int32Array(keyCount).fill(-1);
  const lastBy = new Int32Array(keyCount).fill(-1);
  for (let t = 0; t < count; t++) {
    const start = from[t] as number;
    const end = to[t] as number;
    for (let at = start; ending[t] === endings.committed && at < end; at++) {
      const own = key[at] as number;
      if (firstBy[own] === t) continue;
      firstBy[own] = t;
      if (kind[at] === access.read) isExternal[at] = 1;
    }
    for (let at = end - 1; at >= start; at--) {
      const own = key[at] as number;
      if (kind[at] === access.read || lastBy[own] === t) continue;
      lastBy[own] = t;
      isFinal[value[at] as number] = 1;
    }
  }
  return { isExternal, isFinal };
}
