import { noKey } from "../../explanation/anomaly-analysis.ts";
import type { PairedOperation } from "../../operations/operation.ts";
import type { CheckerResult } from "../../result.ts";

/** The valid prefix of one order of an anomaly's core, which is a small set of operations that contradict each other. */
export type PartialOrder = {
  /** The operations that are valid in this order. */
  readonly held: readonly PairedOperation[];
  /** The next operation, which is impossible at this point. */
  readonly dies: PairedOperation;
  /** The operation would be possible if a single write took effect twice. */
  readonly isTwice: boolean;
  /** Up to three possible states at this point, as the checker prints them, and the number of further states. */
  readonly states: readonly string[];
  readonly moreStates: number;
  /** The number of complete orders with this prefix. */
  readonly orders: number;
};

export type PartialOrders = {
  /** The longest first. */
  readonly partial: readonly PartialOrder[];
  /** How many operations each whole order has. */
  readonly of: number;
  /** How many of the `all` orders that real time allows are not listed. */
  readonly unlisted: number;
  readonly all: number;
};

const listedMax = 8;

/**
 * The valid prefixes of the orders of contradicting operations on a key, and where each fails. Null if the checker did not
 * report them. `operations` are the key's operations.
 */
export function partialOrders(
  checks: readonly CheckerResult[],
  key: string,
  operations: readonly PairedOperation[],
): PartialOrders | null {
  const anomaly = checks
    .flatMap(({ anomalies }) => anomalies)
    .find((one) => (one.key ?? noKey) === key && one.orders !== undefined);
  if (anomaly?.orders === undefined) return null;
  const byIndex = new Map(operations.map((operation) => [operation.index, operation]));
  const partial = anomaly.orders.deadEnds.flatMap(({ kind, order, states, moreStates, orders }) => {
    const found = order.flatMap((index) => byIndex.get(index) ?? []);
    const dies = found.at(-1);
    if (dies === undefined || found.length !== order.length) return [];
    const end = { dies, isTwice: kind === "twice", states, moreStates };
    return [{ held: found.slice(0, -1), ...end, orders }];
  });
  const listed = partial.sort((a, b) => b.held.length - a.held.length).slice(0, listedMax);
  if (listed.length === 0) return null;
  const told = listed.reduce((sum, { orders }) => sum + orders, 0);
  const all = anomaly.orders.orders;
  return { partial: listed, of: anomaly.core?.length ?? 0, unlisted: Math.max(0, all - told), all };
}
