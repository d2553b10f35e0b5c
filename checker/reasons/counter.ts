import { commonDivisor, haveExactSums } from "../base/numbers.ts";
import type { Operation } from "../history/operation.ts";
import { firstReason, type OperationList, type Reason } from "./reason.ts";
import { at, indexesOf, isBefore, isDone, orderOf, pairs, pairsInTime } from "./wording.ts";

// A core is a few operations that are not linearizable. `relaxed` also has the other writes, which may have taken effect or not.

/** The limit on sums examined, counting repeats. Beyond it, no reason is given. */
const worksMax = 2_000_000;

/** Explains why a core of a counter's adds and reads has no order. */
export function reasonOfCounter(core: OperationList, relaxed: OperationList): Reason {
  const counted = new Counted(core, relaxed);
  const { reads, isSteady } = counted;
  if (!haveExactSums(counted.calledBefore(Infinity))) return undefined;
  return (
    firstReason(reads, (read) => reasonOfSum(read, counted)) ??
    firstReason(pairsInTime(reads), (pair) => reasonOfRise(...pair, counted)) ??
    firstReason(isSteady ? pairs(reads) : [], (pair) => {
      const [low, high] = pair.sort((a, b) => Math.abs(seenBy(a)) - Math.abs(seenBy(b)));
      return reasonOfShortage(low, high, counted);
    })
  );
}

/** The adds and reads of a core, plus the adds outside it. */
class Counted {
  readonly reads: OperationList;
  /** The core's adds. */
  readonly adds: OperationList;
  readonly #all: OperationList;
  /** No two adds have different signs. */
  readonly isSteady: boolean;
  /** Wording for what no add ever does. */
  readonly never: string;

  constructor(core: OperationList, relaxed: OperationList) {
    const isAdd = ({ f, outcome }: Operation): boolean => f === "add" && outcome !== "refused";
    this.reads = core.filter(
      ({ f, outcome, error }) =>
        f === "read" && (outcome === "ok" || (outcome === "refused" && error === "ErrNoKey")),
    );
    this.adds = core.filter(isAdd);
    const indexes = new Set(this.adds.map(({ index }) => index));
    this.#all = [...this.adds, ...relaxed.filter((one) => isAdd(one) && !indexes.has(one.index))];
    const falls = this.#all.some((add) => amountOf(add) < 0);
    this.isSteady = !falls || this.#all.every((add) => amountOf(add) <= 0);
    this.never = falls ? "no add raises it" : "no add lowers it";
  }

  /** The amounts of the adds called before `end`, except the core adds in `without`. */
  calledBefore(end: number, without: OperationList = []): number[] {
    return this.#all.filter((add) => add.call < end && !without.includes(add)).map(amountOf);
  }
}

function amountOf({ input }: Operation): number {
  return Number(input ?? 0);
}

function seenBy({ outcome, output }: Operation): number {
  return outcome === "ok" ? Number(output ?? 0) : 0;
}

function total(amounts: readonly number[]): number {
  return amounts.reduce((sum, amount) => sum + amount, 0);
}

/** The least and the greatest sum of some of the amounts. */
function rangeOf(amounts: readonly number[]): [number, number] {
  return [
    total(amounts.filter((amount) => amount < 0)),
    total(amounts.filter((amount) => amount > 0)),
  ];
}

/** `2 adds that sum to 6 (indexes 0 and 2)`. For many adds, shows only the first and last index. */
function describeAdds(adds: OperationList): string {
  const sum = total(adds.map(amountOf));
  const [only] = adds;
  if (adds.length === 1 && only !== undefined) return `an add of ${sum} (index ${only.index})`;
  return `${adds.length} adds that sum to ${sum} (${indexesOf(adds)})`;
}

/** A read whose value is not the sum of the adds acknowledged before it plus some of the others. */
function reasonOfSum(read: Operation, counted: Counted): Reason {
  const seen = seenBy(read);
  const certain = counted.adds.filter((add) => isDone(add) && isBefore(add, read));
  const base = total(certain.map(amountOf));
  const others = counted.calledBefore(read.return, certain);
  const [least, greatest] = rangeOf(others);
  if (certain.length === 0) {
    if (others.length === 0 && seen !== 0)
      return `${at(read)} saw ${seen}, but nothing had been added by then`;
    if (seen > greatest || seen < least) {
      const bound = seen > greatest ? `${greatest} at most` : `${least} at least`;
      return `${at(read)} saw ${seen}, but all adds called by then sum to ${bound}`;
    }
    const divisor = others.reduce(commonDivisor, 0) || 1;
    if (seen % divisor !== 0) {
      return `${at(read)} saw ${seen}, but all adds called by then are multiples of ${divisor}`;
    }
  }
  const isOutside = seen - base > greatest || seen - base < least;
  if (!isOutside && mayMake(others, seen - base)) return undefined;
  if (certain.length === 0) {
    return `${at(read)} saw ${seen}, but no subset of the adds called by then has that sum`;
  }
  const makesUp = counted.isSteady && isOutside && Math.abs(seen) < Math.abs(base);
  const rest = makesUp
    ? counted.never
    : "no subset of the other adds called by then explains the difference";
  return `${at(read)} saw ${seen}, but ${describeAdds(certain)} had been acknowledged before it, and ${rest}`;
}

/** Two reads, one after the other, and what was added in between. */
function reasonOfRise(before: Operation, after: Operation, counted: Counted): Reason {
  const [first, second] = [seenBy(before), seenBy(after)];
  const between = counted.adds.filter(
    (add) => isDone(add) && isBefore(before, add) && isBefore(add, after),
  );
  const ended = counted.adds.filter((add) => isBefore(add, before));
  const others = counted.calledBefore(after.return, [...between, ...ended]);
  const needed = total(between.map(amountOf));
  const rise = second - first;
  const [least, greatest] = rangeOf(others);
  const isOutside = rise - needed > greatest || rise - needed < least;
  if (!isOutside && mayMake(others, rise - needed)) return undefined;
  const earlier = `${first} had been read at index ${before.index} before`;
  const isLess = counted.isSteady && isOutside && Math.abs(second) < Math.abs(first + needed);
  if (between.length === 0) {
    const why = isLess
      ? counted.never
      : `no subset of the adds called by then explains the difference of ${rise}`;
    const aside =
      ended.length === 0
        ? ""
        : `; ${describeAdds(ended)} had completed before ${before.index} was called`;
    return `${at(after)} saw ${second}, but ${earlier} (${orderOf(before, after)}), and ${why}${aside}`;
  }
  const why = isLess
    ? counted.never
    : "no subset of the other adds called by then explains the difference";
  return (
    `${at(after)} saw ${second}, but ${earlier}, and ${describeAdds(between)} came in between, called after ` +
    `${before.index} had returned and acknowledged before ${after.index} was called: that gives ` +
    `${first + needed}, and ${why}`
  );
}

/** A read that saw more than another read, although the adds that had not ended before that read are too small. */
function reasonOfShortage(low: Operation, high: Operation, counted: Counted): Reason {
  const ended = counted.adds.filter((add) => isBefore(add, low));
  const rest = total(counted.calledBefore(high.return, ended).map(Math.abs));
  const rise = Math.abs(seenBy(high)) - Math.abs(seenBy(low));
  if (rest >= rise) return undefined;
  const left = rest === 0 ? "nothing" : `at most ${rest}`;
  return (
    `${at(high)} saw ${seenBy(high)} and ${at(low)} saw ${seenBy(low)}, but ${describeAdds(ended)} had completed before ` +
    `${low.index} was called, and ${left} ${rest === 0 ? "else" : "more"} had been added when ${high.index} returned`
  );
}

/** False if no subset of the amounts has that sum. Also true if there are too many sums to examine. */
function mayMake(amounts: readonly number[], wanted: number): boolean {
  const sums = new Set([0]);
  let left = worksMax;
  for (const amount of amounts) {
    if (sums.has(wanted)) return true;
    left -= sums.size;
    if (left < 0) return true;
    for (const sum of [...sums]) sums.add(sum + amount);
  }
  return sums.has(wanted);
}
