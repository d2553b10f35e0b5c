/** In one order, an operation precedes another if its `end` is below the other's `start`. */
type Interval = { readonly row: number; readonly start: number; readonly end: number };
export type IntervalOrder = { readonly intervals: readonly Interval[] };

/** `order` puts the operation `before` ahead of the operation `after`. */
export type Precedence<Order> = {
  readonly before: number;
  readonly after: number;
  readonly order: Order;
};

/**
 * Returns a cycle if no sequence of the operations respects all the orders, and otherwise an empty list. The cycle uses each
 * order at most once, because it consists of operations that would have to come next in one of them.
 */
export function findCycle<Order extends IntervalOrder>(
  orders: readonly Order[],
): Precedence<Order>[] {
  const queues = orders.map((order) => ({
    order,
    // Both lists are reversed, so that the next entry is cheap to remove.
    unplaced: order.intervals.toSorted((a, b) => b.end - a.end),
    blocked: order.intervals.toSorted((a, b) => b.start - a.start),
  }));
  const queuesOf = Map.groupBy(
    queues.flatMap((queue) => queue.blocked.map(({ row }) => ({ row, queue }))),
    ({ row }) => row,
  );
  /** For each unplaced operation, the queues in which another one still precedes it. */
  const waits = new Map([...queuesOf].map(([row, all]) => [row, new Set(all.map((o) => o.queue))]));
  const due = [...queues];
  for (let queue = due.pop(); queue !== undefined; queue = due.pop()) {
    const { unplaced, blocked } = queue;
    while (unplaced.length > 0 && !waits.has(unplaced.at(-1)?.row ?? -1)) unplaced.pop();
    while ((blocked.at(-1)?.start ?? Infinity) <= (unplaced.at(-1)?.end ?? -Infinity)) {
      const { row } = blocked.pop() as Interval;
      waits.get(row)?.delete(queue);
      if (waits.get(row)?.size !== 0) continue;
      waits.delete(row);
      for (const one of queuesOf.get(row) ?? []) due.push(one.queue);
    }
  }
  const path: Precedence<Order>[] = [];
  for (let [after] = waits.keys(); after !== undefined; after = path[0]?.before) {
    const start = path.findIndex((step) => step.after === after);
    if (start >= 0) return path.slice(0, start + 1);
    const [{ order, unplaced }] = [...(waits.get(after) ?? [])] as [(typeof queues)[0]];
    path.unshift({ before: unplaced.at(-1)?.row ?? -1, after, order });
  }
  return [];
}
