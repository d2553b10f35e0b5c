import type { Anomaly, DeadEnd } from "porcupine-ts";
import type { PairedOperation } from "../../operations/operation.ts";
import { asVersioned, formatCount, formatValue, isRead } from "../../wording/describe.ts";
import { isBefore, isOverBefore, seenBy } from "../anomaly-analysis.ts";
import { partsOfReason, stateInWords } from "../model-texts.ts";

// Shows why an anomaly has no valid linearization. Its core is a small set of operations that contradict each other. The checker
// reports where each order of them fails (a dead end), and the report lists those orders as "struck".

/** One possible order of the core, and the point at which it fails. */
type StruckOrder = {
  /** The letters of the operations in this order. The last operation is impossible. */
  readonly letters: readonly string[];
  /** The operations that the order never reaches, in call order. */
  readonly rest: readonly string[];
  readonly why: string;
  /** How many complete orders fail at this point, or null if they were not counted. */
  readonly orders: number | null;
};

export type StruckOrders = {
  /** The number of orders of all shown operations that real time allows. */
  readonly orders: number;
  /** One sentence on the real-time constraints. */
  readonly realTime: string;
  readonly struck: readonly StruckOrder[];
  readonly more: number;
};

/** `A`, `B`, ... for the operations of a core, in the order of their calls. */
export function letterOf(place: number): string {
  return String.fromCharCode(65 + (place % 26));
}

/**
 * Describes the orders of a core for the page, or returns null if the checker did not report them. `named` holds the core and
 * the other operations shown with it, in letter order.
 */
export function struckOrders(
  { orders, core = [], reason }: Pick<Anomaly, "orders" | "core" | "reason">,
  named: readonly PairedOperation[],
): StruckOrders | null {
  if (orders === undefined) return null;
  // The checker counts only the orders of the core, but the other shown operations must be included too.
  const all = named.length === core.length ? orders.orders : countOrders(named);
  const ofEach = ({ orders: some }: DeadEnd): number | null =>
    some === orders.orders ? all : all === orders.orders ? some : null;
  const letters = new Map(named.map(({ index }, place) => [index, letterOf(place)]));
  const predicate = core.length === 1 ? partsOfReason(reason).predicate : undefined;
  const struck = orders.deadEnds.flatMap((deadEnd) => {
    if (!deadEnd.order.every((index) => letters.has(index))) return [];
    const placed = withEarlier(deadEnd.order, named);
    const rest = named.filter(({ index }) => !placed.includes(index));
    const alone = predicate && `${letters.get(deadEnd.order[0] ?? -1)} ${predicate}`;
    return {
      letters: placed.map((index) => letters.get(index) ?? ""),
      rest: rest.map(({ index }) => letters.get(index) ?? ""),
      why: alone ?? whyOf(deadEnd, letters, named, placed.length > deadEnd.order.length),
      orders: ofEach(deadEnd),
    };
  });
  return { orders: all, realTime: realTimeOf(named), struck, more: orders.more };
}

/** Counts the orders that respect real time. There are at most eight operations, so this is fast. */
function countOrders(left: readonly PairedOperation[]): number {
  if (left.length === 0) return 1;
  return left
    .filter((next) => !left.some((other) => isOverBefore(other, next)))
    .reduce((sum, next) => sum + countOrders(left.filter((other) => other !== next)), 0);
}

/** Inserts, before each operation of the order, the other operations that ended before it began. */
function withEarlier(order: readonly number[], named: readonly PairedOperation[]): number[] {
  const placed: number[] = [];
  for (const index of order) {
    const operation = named.find((one) => one.index === index);
    const earlier = named.filter(
      (one) =>
        operation !== undefined &&
        isOverBefore(one, operation) &&
        !order.includes(one.index) &&
        !placed.includes(one.index),
    );
    placed.push(...earlier.map((one) => one.index), index);
  }
  return placed;
}

/** `A ended before B began, B before C.` Lists only pairs with no operation between them. */
function realTimeOf(named: readonly PairedOperation[]): string {
  const pairs = named.flatMap((first, from) =>
    named.flatMap((second, to) => {
      const isCovered = named.some(
        (third) => isOverBefore(first, third) && isOverBefore(third, second),
      );
      return isOverBefore(first, second) && !isCovered ? [[letterOf(from), letterOf(to)]] : [];
    }),
  );
  if (named.length > 1 && pairs.length === 0) {
    const isOpen = named.some((first) => named.some((second) => isBefore(first, second)));
    return isOpen
      ? "Real time does not order them, because a request without a response may take effect at any time."
      : "All of them overlap in time.";
  }
  const clauses = pairs.map(([first, second], place) =>
    place === 0 ? `${first} ended before ${second} began` : `${first} before ${second}`,
  );
  return clauses.length === 0 ? "" : `${clauses.join(", ")}.`;
}

function whyOf(
  { kind, order, states, moreStates }: DeadEnd,
  letters: ReadonlyMap<number, string>,
  named: readonly PairedOperation[],
  isPreceded: boolean,
): string {
  const index = order.at(-1) ?? -1;
  const letter = letters.get(index);
  if (kind === "twice") {
    return `${letter} is possible only if a write took effect twice, or a failed write took effect`;
  }
  const before = order.at(-2);
  const operation = named.find((one) => one.index === index);
  const needs = operation === undefined ? "is not possible" : needOf(operation);
  if (before === undefined && isPreceded)
    return `${letter} ${needs}, but no order reaches that state`;
  const when = before === undefined ? "initially" : `after ${letters.get(before)}`;
  const some = states.map(stateInWords);
  if (moreStates === 0) return `${letter} ${needs}, but ${when} the state is ${some.join(" or ")}`;
  const all = formatCount(states.length + moreStates);
  return `${letter} ${needs}, but ${when} none of the ${all} possible states matches (for example ${some[0]})`;
}

/** The state that an operation requires. */
function needOf(operation: PairedOperation): string {
  const { f, input, outcome, error } = operation;
  if (isRead(operation)) return outcome === "fail" ? "found no value" : `saw ${seenBy(operation)}`;
  const version = asVersioned(input)?.version;
  if (version !== undefined) {
    if (outcome === "ok") return `needs version ${version}`;
    return error === "ErrNoKey" ? "needs an absent key" : `needs a version other than ${version}`;
  }
  if (f === "acquire") return outcome === "ok" ? "needs a free lock" : "needs a lock that is held";
  if (f === "release") return "needs to hold the lock";
  return outcome === "ok"
    ? `needs a state that allows ${f} ${formatValue(input)}`
    : `was rejected (${error})`;
}
