import { refuseOp } from "../../../base/errors.ts";
import { commonDivisor, countWhile, haveExactSums } from "../../../base/numbers.ts";
import { type Operations, outcomes, valueAt } from "../../../history/operations.ts";
import type { Allowance } from "../allowance.ts";
import { whyUnused } from "../reads.ts";
import type { Timeline } from "../timelines.ts";

/** A choice of adds. Adds of one amount are interchangeable, so it has only a count for each of a counter's `amounts`. */
export type Choice = readonly number[];

/** The choices that have from `low` to `high` adds of each amount. */
export type Choices = { readonly low: Choice; readonly high: Choice };

/** The adds and reads of one counter. Throws `HistoryError` for an amount that is not an integer. */
export class CounterTimeline {
  /** The rows of the adds that may have happened and of the reads with a result, in call order. */
  readonly adds: number[] = [];
  readonly reads: number[] = [];
  /** The rows of the acknowledged adds, in the order of their returns. */
  readonly acknowledged: readonly number[];
  /** The distinct amounts other than 0, largest magnitude first. */
  readonly amounts: readonly number[];
  readonly none: Choice;
  /** False if the sums of this class may be rounded. */
  readonly isExact: boolean;
  /** The adds that were called before a position, and the acknowledged adds that were called or had returned before it. */
  readonly calledBy: (position: number) => Choice;
  readonly certainBy: (position: number) => Choice;
  readonly acknowledgedBy: (position: number) => Choice;
  readonly #operations: Operations;

  constructor(operations: Operations, { calls, returns }: Timeline) {
    this.#operations = operations;
    const { functions, f, outcome, call, return: returned } = operations;
    const add = functions.indexOf("add");
    const isCertain = (row: number): boolean => f[row] === add && outcome[row] === outcomes.ok;
    for (const row of calls) {
      if (whyUnused(operations, row) === null) (f[row] === add ? this.adds : this.reads).push(row);
    }
    this.acknowledged = Array.from(returns).filter(isCertain);
    const byAmount = Map.groupBy(this.adds, (row) => this.amountOf(row));
    byAmount.delete(0);
    this.amounts = [...byAmount.keys()].sort((a, b) => Math.abs(b) - Math.abs(a));
    this.isExact = haveExactSums([...byAmount].map(([amount, rows]) => amount * rows.length));
    this.none = this.amounts.map(() => 0);
    const counter = (groups: number[][], at: Int32Array) => (position: number) =>
      groups.map((rows) => countWhile(rows.length, (i) => (at[rows[i] ?? 0] ?? 0) < position));
    const all = this.amounts.map((amount) => byAmount.get(amount) ?? []);
    const certain = all.map((rows) => rows.filter(isCertain));
    const byReturn = certain.map((rows) =>
      rows.toSorted((a, b) => (returned[a] ?? 0) - (returned[b] ?? 0)),
    );
    this.calledBy = counter(all, call);
    this.certainBy = counter(certain, call);
    this.acknowledgedBy = counter(byReturn, returned);
  }

  amountOf(add: number): number {
    const amount = valueAt(this.#operations.values, this.#operations.input, add);
    if (Number.isSafeInteger(amount)) return amount as number;
    const got = JSON.stringify(amount) ?? "none";
    refuseOp(this.#operations.index[add] ?? 0, `expected an integer as the amount, got ${got}`);
  }

  /** NaN if the read did not return an integer. */
  resultOf(read: number): number {
    const value = valueAt(this.#operations.values, this.#operations.output, read) ?? 0;
    return Number.isSafeInteger(value) ? (value as number) : NaN;
  }

  sumOf(choice: Choice): number {
    return this.amounts.reduce((sum, amount, i) => sum + amount * (choice[i] ?? 0), 0);
  }

  /** The least and the greatest sum. */
  rangeOf({ low, high }: Choices): [number, number] {
    const extreme = (sign: number): number =>
      this.amounts.reduce(
        (sum, amount, i) => sum + amount * ((amount * sign > 0 ? high : low)[i] ?? 0),
        0,
      );
    return [extreme(-1), extreme(1)];
  }
}

type Wanted = Choices & {
  readonly sum: number;
  /** The choice around which to search first. Default: `high`. */
  readonly near?: Choice;
  readonly accepts?: (choice: Choice) => boolean;
};

/** The search recurses once for each amount whose count is open. */
const openAmountsMax = 2000;

/**
 * Whether an acceptable choice may have the sum. This is the subset-sum problem, so the answer is also true if the allowance is
 * spent. The search picks a count for each amount, such that the range and the common divisor of the smaller amounts fit the rest.
 */
export function maySum(counter: CounterTimeline, wanted: Wanted, allowance: Allowance): boolean {
  const { low, high, near = high, accepts } = wanted;
  type Level = { i: number; least: number; greatest: number; divisor: number; next: Level | null };
  let top: Level = { i: -1, least: 0, greatest: 0, divisor: 0, next: null };
  let depth = 0;
  for (let i = low.length - 1; i >= 0; i--) {
    const amount = counter.amounts[i] ?? 0;
    const spare = (high[i] ?? 0) - (low[i] ?? 0);
    if (spare === 0) continue;
    const least = top.least + Math.min(0, amount * spare);
    const greatest = top.greatest + Math.max(0, amount * spare);
    top = {
      i,
      least,
      greatest,
      divisor: top.divisor === 1 ? 1 : commonDivisor(top.divisor, amount),
      next: top,
    };
    depth++;
  }
  const choice = [...low];
  const search = ({ i, least, greatest, divisor, next }: Level, rest: number): boolean => {
    if (rest < least || rest > greatest || rest % (divisor || 1) !== 0) return false;
    if (next === null) return accepts?.(choice) ?? true;
    const amount = counter.amounts[i] ?? 1;
    const base = low[i] ?? 0;
    const from = Math.max(
      0,
      Math.ceil((rest - (amount > 0 ? next.greatest : next.least)) / amount),
    );
    const to = Math.min(
      (high[i] ?? 0) - base,
      Math.floor((rest - (amount > 0 ? next.least : next.greatest)) / amount),
    );
    const first = Math.max(from, Math.min(to, (near[i] ?? 0) - base));
    for (let step = 0; Math.abs(step) <= to - from; step = step > 0 ? -step : 1 - step) {
      const count = first + step;
      if (count < from || count > to) continue;
      choice[i] = base + count;
      if (
        !allowance.spend(depth > openAmountsMax ? Infinity : 1) ||
        search(next, rest - count * amount)
      )
        return true;
    }
    return false;
  };
  return search(top, wanted.sum - counter.sumOf(low));
}
