import { addAllPairs } from "../graph/add-all-pairs.ts";
import { dependencies, type GraphBuilder } from "../graph/graph.ts";
import type { Roles } from "../history/roles.ts";
import { access, endings, type Transactions } from "../history/transactions.ts";

const { ww, wr, rw } = dependencies;

/** The known order of one key's versions. */
type KeyOrder = {
  /** The number of leading trunk elements that are certainly in append order. */
  readonly sure: number;
  /** By place up to `sure`: the writer of the next element from there on, skipping aborted ones; -1 for none. */
  readonly next: Int32Array;
  /** The writer of the last such element; -1 for none. */
  readonly last: number;
  /** Writers of elements that were never read, and so follow all that were. Null if reads contradict each other. */
  readonly unread: number[] | null;
  /** The transactions that read the whole list. */
  readonly readers: number[];
};

/**
 * Adds the dependencies between transactions on lists. A key's longest read (its trunk) gives the order in which its elements
 * were appended, as far as no other read (a stray) contradicts it. A read's `value` is its length.
 */
export function addListOrder(transactions: Transactions, roles: Roles, graph: GraphBuilder): void {
  const { count, ending, from, to, kind, key, value, writer, trunks, strays } = transactions;
  const orders = ordersOf(transactions, roles, graph);
  for (let t = 0; t < count; t++) {
    if (ending[t] !== endings.committed) continue;
    for (let at = from[t] as number; at < (to[t] as number); at++) {
      const length = value[at] as number;
      if (kind[at] !== access.read) continue;
      const own = key[at] as number;
      const stray = strays.size === 0 ? undefined : strays.get(at);
      const elements = stray ?? trunks[own]?.elements;
      const seen = length === 0 ? -1 : (writer[elements?.[length - 1] as number] as number);
      if (seen !== -1 && ending[seen] !== endings.aborted) graph.add(seen, t, wr);
      if (roles.isExternal[at] === 0 || stray !== undefined) continue;
      const { sure, next, unread, readers } = orders[own] as KeyOrder;
      if (length > sure) continue;
      const behind = next[length] as number;
      if (behind !== -1) graph.add(t, behind, rw);
      else if (unread !== null) readers.push(t);
    }
  }
  for (const { last, unread, readers } of orders) {
    if (unread === null) continue;
    if (last !== -1) for (const t of unread) graph.add(last, t, ww);
    addAllPairs(graph, readers, unread, rw);
  }
}

function ordersOf(transactions: Transactions, roles: Roles, graph: GraphBuilder): KeyOrder[] {
  const { count, ending, from, to, kind, key, value, writer, trunks, place } = transactions;
  const sures = agreedLengths(transactions);
  const orders = trunks.map(({ elements, length }, own): KeyOrder => {
    const sure = sures.get(own) ?? length;
    const next = new Int32Array(sure + 1).fill(-1);
    let last = -1;
    let first = -1;
    for (let at = sure - 1; at >= 0; at--) {
      const by = writer[elements[at] as number] as number;
      if (by !== -1 && ending[by] !== endings.aborted) {
        if (first !== -1) graph.add(by, first, ww);
        else last = by;
        first = by;
      }
      next[at] = first;
    }
    return { sure, next, last, unread: sures.has(own) ? null : [], readers: [] };
  });
  for (let t = 0; t < count; t++) {
    if (ending[t] === endings.aborted) continue;
    for (let at = from[t] as number; at < (to[t] as number); at++) {
      const version = value[at] as number;
      if (kind[at] !== access.write || roles.isFinal[version] === 0 || place[version] !== -1)
        continue;
      orders[key[at] as number]?.unread?.push(t);
    }
  }
  return orders;
}

/** For keys whose reads contradict each other: the length of the prefix that all reads share. */
function agreedLengths({ key, trunks, strays }: Transactions): Map<number, number> {
  const agreed = new Map<number, number>();
  for (const [at, list] of strays) {
    const own = key[at] as number;
    const { elements = new Int32Array(0), length = 0 } = trunks[own] ?? {};
    const most = Math.min(list.length, agreed.get(own) ?? length);
    let same = 0;
    while (same < most && list[same] === elements[same]) same++;
    agreed.set(own, same);
  }
  return agreed;
}
