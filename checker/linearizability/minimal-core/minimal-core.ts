import type { Budget } from "../../contracts/checker.ts";
import type { Model } from "../../contracts/model.ts";
import { type Operations, outcomes } from "../../history/operations.ts";
import { stopSignal } from "../search/machines/machine.ts";
import { Timeline } from "./forced-operations.ts";
import { firmerCore, isMinimalCore } from "./prefer-acknowledged.ts";
import { Probe } from "./probe.ts";
import { lastReturn, returnOf, shrinkCore } from "./shrink-core.ts";
import { smallerCore } from "./smaller-core.ts";

// Shrinks a violation of linearizability to a few operations. A place is an operation's position in the partition's rows.
// `probe.ask(places)` tests whether those operations still have no order when all others are relaxed, which makes them optional.

/**
 * Operations that cannot be ordered even if everything else is relaxed (see `relax`). A core is minimal if none of its
 * operations can also be relaxed.
 */
export type Core = {
  /** In the order of calls; all of them have returned. */
  readonly rows: Int32Array;
  /** False if a limit was reached before minimality was proven. */
  readonly isMinimal: boolean;
  /** The other operations are relaxed less: each takes effect before its return, or never. */
  readonly areOthersTimely: boolean;
  /** The history with all other operations relaxed (see `relax`). */
  relaxed(): Operations;
  /**
   * The states between this row's call and return, in one order of the core without the row. If the row is an observer, it is
   * impossible in all of them. Empty if no such order is known.
   */
  statesAt(row: number): readonly unknown[];
};

/** The cost limit, in `Probe` units, for making the core minimal and then looking for a smaller one. */
const minimalCostMax = 4_000_000;
const smallestCostMax = 100_000;
/** The corresponding limit for a core that is already small enough to read. */
const smallerCostMax = 3_000;
/** The limit for searching the whole partition for a readable core. Later operations may show a clearer conflict. */
const widerCostMax = 500_000;
const readableMax = 6;
/** The limit for replacing a core's unacknowledged operations with acknowledged ones. */
const firmerCostMax = 500_000;

/**
 * Finds a minimal core of a partition (`rows`, in call order) that is known to have no order.
 *
 * `hint` holds rows that contain a core, from a fast path. If it is null, bisection finds the first return that leaves no
 * order (every prefix of a valid history is valid). Junker's QuickXplain (2004), which applies because relaxation is monotone,
 * then shrinks the set, preferring operations near that return. Next, smaller cores are sought among the operations that had
 * returned by then. Acknowledged operations replace rejected and `maybe` ones where possible. `passed` is the number of returns
 * that certainly leave an order.
 *
 * If a core is too large to read, a second search starts without the hint, which may be a long way around a plain conflict. If
 * the model allows, it assumes that the other operations were timely, because a late write of a repeated value could restore
 * that value. The last resort, and by far the slowest step, is to search among all operations. If stopped, returns the smallest
 * core found so far, or null.
 */
export function minimalCore(
  model: Model,
  operations: Operations,
  rows: Int32Array,
  hint: Int32Array | null,
  passed: number,
  budget: Budget,
): Core | null {
  // A timely operation is relaxed to `maybe`. A model that evaluates those would hide part of the conflict in them.
  const canBeTimely = model.maybeIsEvaluated !== true;
  const find = (areOthersTimely: boolean): Core | null =>
    unlessStopped(() => {
      const probe = new Probe(model, operations, rows, budget, minimalCostMax, areOthersTimely);
      const all = withOutcome(probe);
      const findOther = areOthersTimely || !canBeTimely ? () => null : findAgain;
      return finish(probe, firstWithoutOrder(probe, all, passed), all, findOther);
    });
  const findAgain = (): Core | null => (budget.shouldStop() ? null : find(canBeTimely));
  const hinted =
    hint && unlessStopped(() => coreOfHint(model, operations, rows, hint, budget, findAgain));
  return hinted ?? find(false);
}

/** Returns null if the search was stopped. */
function unlessStopped<T>(search: () => T): T | null {
  try {
    return search();
  } catch (signal) {
    if (signal !== stopSignal) throw signal;
    return null;
  }
}

/** Null where the rows of the hint are not enough. */
function coreOfHint(
  model: Model,
  operations: Operations,
  rows: Int32Array,
  hint: Int32Array,
  budget: Budget,
  findOther: () => Core | null,
): Core | null {
  const end = hint.reduce((last, row) => Math.max(last, operations.return[row] ?? 0), 0);
  const before = rows.filter((row) => (operations.call[row] ?? 0) < end);
  const probe = new Probe(model, operations, before, budget, minimalCostMax);
  // An operation that returned later may have seen a write that is not among these rows.
  const all = withOutcome(probe).filter((place) => returnOf(probe, place) <= end);
  const places = all.filter((place) => hint.includes(before[place] ?? -1));
  return probe.ask(places).isInvalid ? finish(probe, places, all, findOther) : null;
}

/** `all`: the places that a core may be made of. */
function finish(probe: Probe, start: number[], all: number[], findOther: () => Core | null): Core {
  let core = shrinkCore(probe, start);
  const end = lastReturn(probe, core);
  const universe = all.filter((place) => returnOf(probe, place) <= end);
  const limit = probe.cost + (core.length > readableMax ? smallestCostMax : smallerCostMax);
  core = smallerCore(probe, universe, core, () => probe.isSpent || probe.cost > limit) ?? core;
  if (core.length > readableMax) {
    const other = findOther();
    if (other?.isMinimal === true && other.rows.length <= readableMax) return other;
    const end = probe.cost + widerCostMax;
    core = smallerCore(probe, all, core, () => probe.isSpent || probe.cost > end) ?? core;
  }
  return describe(probe, firmerCore(probe, all, core, firmerCostMax));
}

/** The places of the operations that relaxing would change, sorted by return. */
function withOutcome(probe: Probe): number[] {
  const { outcome } = probe.relaxation.operations;
  return [...outcome.keys()]
    .filter((place) => outcome[place] !== outcomes.open)
    .sort((a, b) => returnOf(probe, a) - returnOf(probe, b));
}

/** The shortest prefix by return that leaves no order, as far as the budget allows. */
function firstWithoutOrder(probe: Probe, all: readonly number[], passed: number): number[] {
  let low = Math.min(passed, all.length - 1);
  let high = all.length - 1;
  // The search usually stopped at that very return, so it is tried before bisecting.
  for (let middle = passed > 0 ? low : high >> 1; low < high; middle = (low + high) >> 1) {
    const probed = probe.ask(all.slice(0, middle + 1));
    if (probed.isInvalid) high = middle;
    else if (probed.order !== null) low = middle + 1;
    else break;
  }
  return all.slice(0, high + 1);
}

function describe(probe: Probe, core: readonly number[]): Core {
  const { relaxation, model } = probe;
  const { rows } = relaxation;
  const statesAt = (row: number): readonly unknown[] => {
    const place = core.find((one) => rows[one] === row);
    if (place === undefined) return [];
    const { order } = probe.ask(core.filter((other) => other !== place));
    return order ? new Timeline(model, relaxation, order()).between(relaxation.at(place)) : [];
  };
  return {
    rows: Int32Array.from(core, (place) => rows[place] ?? 0),
    isMinimal: isMinimalCore(probe, core),
    areOthersTimely: relaxation.areOthersTimely,
    relaxed: () => relaxation.keep(core),
    statesAt,
  };
}
