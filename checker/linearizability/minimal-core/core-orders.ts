import type { CoreOrders, DeadEnd } from "../../contracts/anomaly.ts";
import type { Model } from "../../contracts/model.ts";
import type { Operation } from "../../history/operation.ts";

// Shows why a core (a few operations that are not linearizable) has no order. The other operations are relaxed, which makes them
// optional. An observer changes no state, and a blind operation leads to the same state from every state.

/** A larger core has too many orders to examine. */
const coreMax = 6;
const deadEndsMax = 12;
const statesMax = 500;
const statesShownMax = 3;
/** The limit on calls of `step`. */
const stepsMax = 400_000;
/** Calls of `step` between two polls of `shouldStop`. They may be slow. */
const stepsUnasked = 64;

/**
 * Follows every order of a core that respects real time until it fails. Returns the dead ends, grouped by the two operations
 * that cannot be connected, starting with those that end the most orders.
 *
 * Relaxed operations may come in between any number of times. That can only keep more orders alive, so every dead end is real.
 * Because the core has no order, an order that survives anyway must need some mutation to take effect twice (`kind: "twice"`).
 * `relaxed` is the relaxed history, including the core. Returns null if the core is large, if one of its operations may never
 * have happened, if the step limit is reached, or if stopped.
 */
export function ordersOf(
  model: Model,
  core: readonly Operation[],
  relaxed: readonly Operation[],
  shouldStop: () => boolean = () => false,
): CoreOrders | null {
  const mayBeMissing = ({ outcome }: Operation): boolean =>
    outcome === "open" || (outcome === "maybe" && model.maybeIsEvaluated !== true);
  if (core.length === 0 || core.length > coreMax || core.some(mayBeMissing)) return null;
  const indexes = new Set(core.map(({ index }) => index));
  const others = relaxed.filter(
    (operation) => !indexes.has(operation.index) && !model.isObserver(operation),
  );
  return new Walk(model, others, shouldStop).walk(core);
}

class Walk {
  readonly #model: Model;
  readonly #others: readonly Operation[];
  readonly #deadEnds = new Map<string, { -readonly [field in keyof DeadEnd]: DeadEnd[field] }>();
  #orders = 0;
  #steps = 0;
  readonly #shouldStop: () => boolean;
  #isBlind: (operation: Operation) => boolean = () => false;

  constructor(model: Model, others: readonly Operation[], shouldStop: () => boolean) {
    this.#shouldStop = shouldStop;
    this.#model = model;
    this.#others = others;
  }

  walk(core: readonly Operation[]): CoreOrders | null {
    const ahead = this.#model.lookAhead?.([...core, ...this.#others]);
    if (ahead !== undefined) {
      this.#isBlind = (operation) => !this.#model.isObserver(operation) && ahead.isBlind(operation);
    }
    if (!this.#visit(core, [], [this.#model.init()])) return null;
    const all = [...this.#deadEnds.values()].sort((a, b) => b.orders - a.orders);
    const shown = all.slice(0, deadEndsMax);
    return { orders: this.#orders, deadEnds: shown, more: all.length - shown.length };
  }

  /** Returns false if it gave up. */
  #visit(
    left: readonly Operation[],
    placed: readonly Operation[],
    states: readonly unknown[],
  ): boolean {
    if (left.length === 0) {
      this.#die(placed, "twice", states, 1);
      return true;
    }
    const end = Math.min(...left.map((operation) => operation.return));
    return left
      .filter(({ call }) => call < end)
      .every((next) => {
        const rest = left.filter((other) => other !== next);
        const since = Math.max(-1, ...placed.map(({ call }) => call));
        const reached = this.#reach(states, next, since, end);
        if (reached === null) return false;
        const after = this.#after(reached, next);
        if (after.length > 0) return this.#visit(rest, [...placed, next], after);
        this.#die([...placed, next], "impossible", states, countOrders(rest));
        return true;
      });
  }

  /** The states that other operations can reach and that may still lead to `next`; null if a limit is reached. */
  #reach(
    from: readonly unknown[],
    next: Operation,
    since: number,
    end: number,
  ): readonly unknown[] | null {
    // The operation is possible in every state, and leads to the same state from each.
    if (this.#isBlind(next)) return from;
    const operations = this.#others.filter((other) => other.call < end && other.return > since);
    const ahead = this.#model.lookAhead?.([next, ...operations]);
    const isOnTheWay = (state: unknown): boolean =>
      ahead === undefined || (ahead.admits(state) && ahead.progress(state) <= ahead.limit(next));
    const known = new Set(from.map((state) => this.#model.key(state)));
    const reached = [...from];
    // An operation that is possible in every state and does the same in each needs to be tried in only one.
    const blind = operations.filter(this.#isBlind);
    const seeing = operations.filter((operation) => !this.#isBlind(operation));
    for (const [at, state] of reached.entries()) {
      for (const operation of at === 0 ? [...blind, ...seeing] : seeing) {
        if (this.#steps++ > stepsMax) return null;
        if (this.#steps % stepsUnasked === 0 && this.#shouldStop()) return null;
        const after = this.#model.step(state, operation);
        if (after === undefined || after === state) continue;
        const key = this.#model.key(after);
        if (known.has(key)) continue;
        known.add(key);
        if (!isOnTheWay(after)) continue;
        if (reached.length === statesMax) return null;
        reached.push(after);
      }
    }
    return reached;
  }

  #after(states: readonly unknown[], next: Operation): unknown[] {
    const after = new Map<string | number, unknown>();
    for (const state of states) {
      this.#steps++;
      const stepped = this.#model.step(state, next);
      if (stepped !== undefined) after.set(this.#model.key(stepped), stepped);
    }
    return [...after.values()];
  }

  #die(
    order: readonly Operation[],
    kind: DeadEnd["kind"],
    states: readonly unknown[],
    orders: number,
  ): void {
    this.#orders += orders;
    const last = order.slice(kind === "impossible" ? -2 : -1).map(({ index }) => index);
    const keys = states.map((state) => this.#model.key(state)).sort();
    const name = JSON.stringify([kind, last, keys]);
    const known = this.#deadEnds.get(name);
    if (known !== undefined) {
      known.orders += orders;
      return;
    }
    const shown = states.slice(0, statesShownMax).map((state) => this.#model.describeState(state));
    this.#deadEnds.set(name, {
      kind,
      order: order.map(({ index }) => index),
      states: shown,
      moreStates: states.length - shown.length,
      orders,
    });
  }
}

/** The number of orders of the remaining operations that respect real time. */
function countOrders(left: readonly Operation[]): number {
  if (left.length === 0) return 1;
  const end = Math.min(...left.map((operation) => operation.return));
  let count = 0;
  for (const next of left) {
    if (next.call < end) count += countOrders(left.filter((other) => other !== next));
  }
  return count;
}
