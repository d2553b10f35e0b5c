import { countWhile } from "../../../base/numbers.ts";
import { never } from "../../../history/operations.ts";

/** A read and the sum that it saw. */
export type SumSeen = { readonly row: number; readonly sum: number };

/**
 * The sums read from a grow-only counter, as levels from 0. The gap before level g is where the adds that lead from level g -
 * 1 to g take effect. The gap after the last level has no end.
 */
export class CounterLevels {
  readonly sums: readonly number[];
  /** By level: the row of the last-called read on this level or below; -1 if there is none. */
  readonly lastBelow: readonly number[];
  /** By level: the row of the first read to return on this level or above; -1 if there is none. */
  readonly firstAbove: readonly number[];
  readonly #call: Int32Array;
  readonly #return: Int32Array;

  constructor(
    reads: readonly SumSeen[],
    operations: { readonly call: Int32Array; readonly return: Int32Array },
  ) {
    this.#call = operations.call;
    this.#return = operations.return;
    const sorted = [...reads].sort((a, b) => a.sum - b.sum);
    const sums = [0];
    const lastBelow = [-1];
    for (const { row, sum } of sorted) {
      const top = sums.length - 1;
      const last = lastBelow[top] ?? -1;
      const later = this.#callOf(row) > this.#callOf(last) ? row : last;
      if (sum === sums[top]) lastBelow[top] = later;
      else {
        sums.push(sum);
        lastBelow.push(later);
      }
    }
    const firstAbove = sums.map(() => -1);
    let level = sums.length - 1;
    let first = -1;
    for (const { row, sum } of sorted.reverse()) {
      for (; (sums[level] ?? 0) > sum; level--) firstAbove[level] = first;
      if (this.#returnOf(row) < this.#returnOf(first)) first = row;
      firstAbove[level] = first;
    }
    // Everything comes after the initial state, whether or not there is a read of 0.
    firstAbove[0] = -1;
    this.sums = sums;
    this.lastBelow = lastBelow;
    this.firstAbove = firstAbove;
  }

  get count(): number {
    return this.sums.length;
  }

  sumOf(level: number): number {
    return this.sums[level] ?? 0;
  }

  /** When the last read on this level or below was called. The adds that lead to the next level come after that. */
  calledBelow(level: number): number {
    return this.#callOf(this.lastBelow[level] ?? -1);
  }

  /** When the first read on this level or above returned; -1 for level 0, `never` past the last level. */
  returnedAbove(level: number): number {
    return level === 0 ? -1 : this.#returnOf(this.firstAbove[level] ?? -1);
  }

  /** The first gap that is not over when an add is called, from 1 on. */
  firstGap(call: number): number {
    return 1 + countWhile(this.count - 1, (at) => this.returnedAbove(at + 1) < call);
  }

  /** The last gap that has begun when an add returns; 0 when none has. */
  lastGap(end: number): number {
    return countWhile(this.count, (at) => this.calledBelow(at) <= end);
  }

  /** Two reads where the one on the higher level returned before the other was called, or null. */
  fall(): readonly [number, number] | null {
    for (let level = 1; level < this.count; level++) {
      if (this.calledBelow(level - 1) <= this.returnedAbove(level)) continue;
      return [this.firstAbove[level] ?? -1, this.lastBelow[level - 1] ?? -1];
    }
    return null;
  }

  #callOf(row: number): number {
    return row === -1 ? -1 : (this.#call[row] ?? 0);
  }

  #returnOf(row: number): number {
    return row === -1 ? never : (this.#return[row] ?? 0);
  }
}
