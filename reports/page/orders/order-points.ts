import type { KeyOrder } from "../../explanation/orders/find-orders.ts";
import type { PairedOperation } from "../../operations/operation.ts";

/** An operation in an order, with its linearization point. */
export type Point = {
  readonly operation: PairedOperation;
  /** Nanoseconds, between call and return, and never before the previous point. */
  readonly at: number;
  /** The state after the operation, as the model prints it. */
  readonly state: string;
};

/** The linearization points of a key's order. `operations` are the key's operations. */
export function pointsOf(found: KeyOrder, operations: readonly PairedOperation[]): Point[] {
  const byIndex = new Map(operations.map((operation) => [operation.index, operation]));
  let at = 0;
  let state = "";
  return found.order.flatMap((index, place) => {
    const operation = byIndex.get(index);
    if (operation === undefined) return [];
    at = Math.max(at, operation.call);
    state = found.states[place] ?? state;
    return [{ operation, at, state }];
  });
}

/** One page of a long order. */
export type OrderPage = {
  readonly points: readonly Point[];
  /** The first and last positions, counted from 1. Both are 0 for an empty order. */
  readonly from: number;
  readonly to: number;
  readonly pages: number;
};

/** Returns page `page` of an order, counted from 0. A larger number gives the last page. */
export function pageOf(order: readonly Point[], page: number, size: number): OrderPage {
  const pages = Math.max(1, Math.ceil(order.length / size));
  const start = Math.min(page, pages - 1) * size;
  const points = order.slice(start, start + size);
  return { points, from: points.length === 0 ? 0 : start + 1, to: start + points.length, pages };
}

/** Counts the operations that were in flight where the order got stuck, and that no order needs. */
export function underWay(found: KeyOrder, operations: readonly PairedOperation[]): number {
  const stuck = operations.find(({ index }) => index === found.stuck);
  if (stuck === undefined) return 0;
  const end = stuck.return ?? Infinity;
  const inOrder = new Set(found.order);
  return operations.filter(
    ({ index, call, return: returned }) =>
      index !== stuck.index && !inOrder.has(index) && call < end && (returned ?? Infinity) >= end,
  ).length;
}
