import { never } from "../../history/operations.ts";
import { type Graph, GraphBuilder } from "../graph/graph.ts";
import { endings, type Transactions } from "../history/transactions.ts";
import { emitFixed, type Footprint } from "./footprint.ts";
import type { Rules } from "./rules.ts";

/**
 * The events that the search for a valid order of transactions arranges. Member `m` is the transaction `footprint.rows[m]`. Event
 * `m` is its commit, and `m + beginOffset` is its begin. Without snapshots the offset is 0, so the two are one event. Higher
 * events are moments in real time.
 */
export type Events = {
  readonly beginOffset: number;
  /** The edges that hold in every order, reversed: each leads to an event that must come earlier. */
  readonly earlier: Graph;
  /** The committed members, in the order of their completion. */
  readonly byReturn: readonly number[];
};

export function eventsOf(transactions: Transactions, footprint: Footprint, rules: Rules): Events {
  const { rows } = footprint;
  const { ending, process, call, return: returns } = transactions;
  const beginOffset = rules.hasSnapshots ? rows.length : 0;
  const builder = new GraphBuilder(rows.length + beginOffset);
  const order = (before: number, after: number): void => builder.add(after, before, 1);
  const returnOf = (member: number): number => returns[rows[member] as number] as number;
  const byReturn = sortByReturn(transactions, rows);

  const lastOfSession = new Map<number, number>();
  let moment = -1;
  let returned = 0;
  for (let member = 0; member < rows.length; member++) {
    const row = rows[member] as number;
    const begin = member + beginOffset;
    order(begin, member);
    if (rules.follows === "session") {
      const before = lastOfSession.get(process[row] as number);
      if (before !== undefined) order(before, begin);
      if (ending[row] === endings.committed) lastOfSession.set(process[row] as number, member);
    } else if (rules.follows === "real-time") {
      // One moment stands for all returns since the previous call, so real time needs a linear number of edges.
      const hasReturned = (): boolean =>
        returned < byReturn.length &&
        returnOf(byReturn[returned] as number) < (call[row] as number);
      if (hasReturned()) {
        const next = builder.addJunction();
        if (moment !== -1) order(moment, next);
        while (hasReturned()) order(byReturn[returned++] as number, next);
        moment = next;
      }
      if (moment !== -1) order(moment, begin);
    }
  }
  emitFixed(footprint, (kind, from, to) =>
    kind === "rw" ? order(from + beginOffset, to) : order(from, to + beginOffset),
  );
  return { beginOffset, earlier: builder.finish(), byReturn };
}

/** Positions in a history are small and distinct, so they serve as indexes. */
function sortByReturn(
  { ending, return: returns }: Transactions,
  rows: readonly number[],
): number[] {
  const isKnown = (row: number): boolean => ending[row] === endings.committed;
  let [first, last] = [never, 0];
  for (const row of rows) {
    if (!isKnown(row)) continue;
    first = Math.min(first, returns[row] as number);
    last = Math.max(last, returns[row] as number);
  }
  const slots = new Int32Array(Math.max(0, last - first + 1));
  for (let member = 0; member < rows.length; member++)
    if (isKnown(rows[member] as number))
      slots[(returns[rows[member] as number] as number) - first] = member + 1;
  const members: number[] = [];
  for (let at = 0; at < slots.length; at++)
    if (slots[at] !== 0) members.push((slots[at] as number) - 1);
  return members;
}

/**
 * The position of each event in a topological order that follows the completions as closely as possible. If there is a cycle,
 * returns a member that depends on it.
 */
export function firstOrder({ earlier, byReturn }: Events): Int32Array | number {
  const { count, offsets, targets } = earlier;
  const [unseen, open] = [-1, -2];
  const position = new Int32Array(count).fill(unseen);
  const nextEdge = offsets.slice(0, count);
  const stack: number[] = [];
  let placed = 0;
  function placeAfterAncestors(root: number): boolean {
    if (position[root] !== unseen) return true;
    stack.push(root);
    position[root] = open;
    while (stack.length > 0) {
      const event = stack[stack.length - 1] as number;
      const edge = nextEdge[event] as number;
      if (edge === offsets[event + 1]) {
        position[stack.pop() as number] = placed++;
        continue;
      }
      nextEdge[event] = edge + 1;
      const before = targets[edge] as number;
      if (position[before] === open) return false;
      if (position[before] !== unseen) continue;
      position[before] = open;
      stack.push(before);
    }
    return true;
  }
  for (const member of byReturn) if (!placeAfterAncestors(member)) return member;
  for (let event = 0; event < count; event++) if (!placeAfterAncestors(event)) return 0;
  return position;
}
