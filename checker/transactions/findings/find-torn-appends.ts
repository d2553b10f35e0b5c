import type { Roles } from "../history/roles.ts";
import { access, ownerOf, type Transactions } from "../history/transactions.ts";
import type { IsolationFinding } from "./finding.ts";

/**
 * Finds a list in which one transaction's appends are incomplete, separated or reordered (`torn-append`). It examines each key's
 * trunk, which is the longest list read from it. A version is one element, and is final if it is its writer's last append to the
 * key.
 */
export function findTornAppend(
  transactions: Transactions,
  { isFinal }: Roles,
): IsolationFinding | null {
  const { count, keyKind, keyCount, versions, from, to, kind, key, value, writer, trunks } =
    transactions;
  if (keyKind !== "list-append") return null;
  /** By version: its writer's previous append to the key, or -1. */
  const previous = new Int32Array(versions.count).fill(-1);
  const latest = new Int32Array(keyCount).fill(-1);
  for (let t = 0; t < count; t++) {
    for (let at = from[t] as number; at < (to[t] as number); at++) {
      if (kind[at] !== access.write) continue;
      const before = latest[key[at] as number] as number;
      if (before !== -1 && writer[before] === t) previous[value[at] as number] = before;
      latest[key[at] as number] = value[at] as number;
    }
  }
  for (const [own, { elements, shownBy, length }] of trunks.entries()) {
    for (let place = 0; place < length; place++) {
      const element = elements[place] as number;
      const before = elements[place - 1] ?? -1;
      const isStart = previous[element] === -1;
      if (isStart ? before === -1 || isFinal[before] === 1 : before === previous[element]) continue;
      const version = isStart ? before : element;
      const at = shownBy[place] as number;
      const involved = [ownerOf(transactions, at), writer[version] as number];
      return { name: "torn-append", key: own, transactions: involved, access: at, version };
    }
  }
  return null;
}
