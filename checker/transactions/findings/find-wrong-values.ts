import type { Roles } from "../history/roles.ts";
import { access, endings, nothing, ownerOf, type Transactions } from "../history/transactions.ts";
import type { IsolationFinding } from "./finding.ts";

// A version is a value of one key. For lists, a read's `value` is its length, and the read is a prefix of its key's trunk (the
// longest list read from it). The reads that are no such prefix are in `strays`.

/**
 * Finds committed reads of values that they should never have seen: never written (`garbage-read`), written by an aborted
 * transaction (`G1a`), overwritten by their own writer (`G1b`), repeated in a list (`duplicate-elements`), or ordered
 * differently than in other reads (`incompatible-order`).
 */
export function* findWrongValues(
  transactions: Transactions,
  roles: Roles,
): Generator<IsolationFinding> {
  const { count, keyKind, ending, from, to, kind, key, value, strays, trunks, writer } =
    transactions;
  const isList = keyKind === "list-append";
  for (let t = 0; t < count; t++) {
    if (ending[t] !== endings.committed) continue;
    for (let at = from[t] as number; at < (to[t] as number); at++) {
      if (kind[at] !== access.read) continue;
      const own = key[at] as number;
      let last = value[at] as number;
      if (isList) {
        const stray = strays.size === 0 ? undefined : strays.get(at);
        if (last === 0) continue;
        last = (stray ?? trunks[own]?.elements)?.[last - 1] as number;
      } else if (last === nothing) continue;
      const by = writer[last] as number;
      if (!isList && by === -1) {
        yield { name: "garbage-read", key: own, transactions: [t], access: at, version: last };
      } else if (!isList && ending[by] === endings.aborted) {
        yield { name: "G1a", key: own, transactions: [t, by], access: at, version: last };
      } else if (by !== -1 && by !== t && roles.isFinal[last] === 0) {
        yield { name: "G1b", key: own, transactions: [t, by], access: at, version: last };
      }
    }
  }
  if (isList) yield* findWrongElements(transactions);
}

function* findWrongElements(transactions: Transactions): Generator<IsolationFinding> {
  const { trunks, strays, key } = transactions;
  for (const { elements, shownBy, length } of trunks) {
    for (let place = 0; place < length; place++) {
      yield* evaluate(transactions, shownBy[place] as number, elements[place] as number);
    }
  }
  for (const [at, list] of strays) {
    const trunk = trunks[key[at] as number];
    let same = 0;
    while (
      same < list.length &&
      same < (trunk?.length ?? 0) &&
      list[same] === trunk?.elements[same]
    )
      same++;
    const seen = new Set<number>();
    let isDuplicate = false;
    for (const [place, version] of list.entries()) {
      if (seen.has(version) && !isDuplicate) {
        isDuplicate = true;
        yield { ...shown(transactions, at), name: "duplicate-elements", version };
      }
      seen.add(version);
      if (place >= same) yield* evaluate(transactions, at, version);
    }
    const other = trunk?.shownBy[same];
    if (isDuplicate || other === undefined || same === trunk?.length) continue;
    const where = shown(transactions, at);
    const involved = [...where.transactions, ownerOf(transactions, other)];
    yield { ...where, name: "incompatible-order", transactions: involved };
  }
}

/** Checks one element at the read in which it first appears. */
function* evaluate(
  transactions: Transactions,
  at: number,
  version: number,
): Generator<IsolationFinding> {
  const by = transactions.writer[version] as number;
  if (by !== -1 && transactions.ending[by] !== endings.aborted) return;
  const where = shown(transactions, at);
  if (by === -1) yield { ...where, name: "garbage-read", version };
  else yield { ...where, name: "G1a", transactions: [...where.transactions, by], version };
}

function shown(transactions: Transactions, at: number): Omit<IsolationFinding, "name"> {
  const key = transactions.key[at] as number;
  return { key, transactions: [ownerOf(transactions, at)], access: at };
}

/** Finds lists in which a committed element follows an aborted one, so that an aborted write became permanent. */
export function* findDirtyUpdates({
  trunks,
  writer,
  ending,
}: Transactions): Generator<IsolationFinding> {
  for (const [key, { elements, length }] of trunks.entries()) {
    let aborted = -1;
    for (let place = 0; place < length; place++) {
      const version = elements[place] as number;
      const by = writer[version] as number;
      if (by === -1) continue;
      if (ending[by] === endings.aborted) aborted = version;
      if (ending[by] !== endings.committed || aborted === -1) continue;
      const before = writer[aborted] as number;
      yield { name: "dirty-update", key, transactions: [by, before], version: aborted };
      aborted = -1;
    }
  }
}
