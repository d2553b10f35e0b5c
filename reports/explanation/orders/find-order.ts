import { certify, checkLinearizable, type Model, type Op, operationsOf } from "porcupine-ts";
import { pairOperations } from "porcupine-ts/internal";
import type { PairedOperation } from "../../operations/operation.ts";
import { truncated } from "../../wording/describe.ts";

// Computes the linearization that a report shows for one key. It is only for display, and does not affect the run's verdict.

/** The step limit of each search. */
const stepsMax = 200_000;
/** Length limits for an order's intermediate states and for its final state. */
const stateCharactersMax = { within: 60, atEnd: 1000 };

/** An order of the operations of one key. */
export type Order = {
  /** `invalid`: `order` is as long as any order can be. `unknown`: the search hit its limit, or the history is damaged. */
  readonly verdict: "valid" | "invalid" | "unknown";
  /** Indexes of the invocations. */
  readonly order: readonly number[];
  /** The state after each operation as the model prints it, truncated if long. Null means unchanged. */
  readonly states: readonly (string | null)[];
  /** The earliest-returning operation that no such order includes, or null if the whole history has an order. */
  readonly stuck: number | null;
};

const unknown: Order = { verdict: "unknown", order: [], states: [], stuck: null };

/**
 * Finds an order of all operations on a key, or of the longest prefix of its history that has an order.
 *
 * A prefix ends with a response, and operations in flight at that time may or may not take effect. `operations` are those of
 * one key, in call order.
 */
export function findOrder(
  model: Model,
  operations: readonly PairedOperation[],
  shouldStop: () => boolean = () => false,
): Order {
  try {
    return search(model, linesOf(operations), shouldStop);
  } catch {
    // A damaged history can be viewed but not ordered.
    return unknown;
  }
}

function search(model: Model, lines: readonly Line[], shouldStop: () => boolean): Order {
  const whole = tryOrder(model, lines, shouldStop);
  if (whole === "unknown") return unknown;
  if (whole !== "invalid") {
    return { verdict: "valid", ...withStates(model, lines, whole), stuck: null };
  }
  const ends = lines.flatMap(({ type }, place) => (type === "invoke" ? [] : [place]));
  let low = 0;
  let high = ends.length - 1;
  let best: readonly number[] = [];
  while (low < high) {
    const middle = (low + high) >> 1;
    const found = tryOrder(model, lines.slice(0, (ends[middle] ?? 0) + 1), shouldStop);
    if (found === "unknown") return unknown;
    if (found === "invalid") high = middle;
    else {
      best = found;
      low = middle + 1;
    }
  }
  const stuck = lines[ends[high] ?? 0]?.operation ?? null;
  const known = lines.slice(0, high === 0 ? 0 : (ends[high - 1] ?? 0) + 1);
  return { verdict: "invalid", ...withStates(model, known, best), stuck };
}

/** A line of the key's history; `operation` is the index of its invocation in the run. */
type Line = Op & { readonly operation: number };

/**
 * At the same instant, calls sort before returns, so the operations overlap and no order is assumed. The exception is the next
 * call of a client that got its response at that instant.
 */
function linesOf(operations: readonly PairedOperation[]): Line[] {
  const lines = operations.flatMap((operation): Omit<Line, "index">[] => {
    const { index, process, f, key, input, output, error, outcome, call, return: end } = operation;
    const common = { process, f, operation: index, ...(key === null ? {} : { key }) };
    const value = input === undefined || input === null ? {} : { value: input };
    const invoke = { ...common, ...value, type: "invoke" as const, time: call };
    if (end === null) return [invoke];
    const result = output === undefined ? {} : { value: output };
    const why = error === null ? {} : { error };
    return [invoke, { ...common, ...result, ...why, type: outcome, time: end }];
  });
  const answered = new Set(
    lines.flatMap(({ type, time, process }) => (type === "invoke" ? [] : [`${time} ${process}`])),
  );
  const rank = ({ type, time, process }: Omit<Line, "index">): number =>
    type !== "invoke" ? 1 : answered.has(`${time} ${process}`) ? 2 : 0;
  return lines
    .sort((a, b) => a.time - b.time || rank(a) - rank(b))
    .map((line, index) => ({ ...line, index }));
}

/** Returns an order as indexes of the run's invocations. */
function tryOrder(
  model: Model,
  lines: readonly Line[],
  shouldStop: () => boolean,
): readonly number[] | "invalid" | "unknown" {
  const operations = operationsOf(lines);
  const budget = { stepsMax, configurationsMax: stepsMax, shouldStop };
  // `certify` would also search for a minimal core, which costs far more than the verdict.
  const { verdict } = checkLinearizable(model, operations, budget, { explain: false });
  if (verdict === "invalid" || verdict === "unknown") return verdict;
  const certificate = certify(model, operations, budget);
  if (certificate.verdict !== "valid") return certificate.verdict;
  return certificate.orders.flatMap((rows) =>
    Array.from(rows, (row) => lines[operations.index[row] ?? 0]?.operation ?? -1),
  );
}

function withStates(
  model: Model,
  lines: readonly Line[],
  order: readonly number[],
): Pick<Order, "order" | "states"> {
  const steps = new Map(pairOperations(lines).map((step) => [lines[step.index]?.operation, step]));
  let state = model.init();
  let shown = "";
  const states = order.map((index, place) => {
    const step = steps.get(index);
    const next = step === undefined ? state : (model.step(state, step) ?? state);
    const isEnd = place === order.length - 1;
    if (place > 0 && next === state && !isEnd) return null;
    state = next;
    const text = truncated(
      model.describeState(state),
      isEnd ? stateCharactersMax.atEnd : stateCharactersMax.within,
    );
    if (text === shown) return null;
    shown = text;
    return text;
  });
  return { order, states };
}
