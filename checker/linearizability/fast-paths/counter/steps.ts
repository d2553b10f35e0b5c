import type { Operations } from "../../../history/operations.ts";
import type { Add } from "./cores.ts";
import type { SumSeen } from "./levels.ts";

/** Larger steps are assumed to be possible. */
const stepMax = 1024;
/** The limit on sums examined. Steps after that are assumed to be possible. */
const worksMax = 1_000_000;

/**
 * Finds two reads (or one read and the initial state) whose sums differ by an amount that no subset of the adds called by then
 * can make. Returns their rows, or null. `adds` are positive and in call order. Reads are in the order of their sums, as in a
 * grow-only counter. Checks only neighbouring sums and small differences.
 */
export function impossibleStep(
  operations: Operations,
  adds: readonly Add[],
  reads: readonly SumSeen[],
  unit: number,
): readonly number[] | null {
  const { call, return: end } = operations;
  const steps = stepsOf(operations, reads).filter(({ rise }) => rise <= stepMax * unit);
  const largest = steps.reduce((most, { rise }) => Math.max(most, rise / unit), 0);
  const made = new SumsMade(largest);
  let next = 0;
  for (const { rows, rise, row } of steps) {
    for (; next < adds.length; next++) {
      const add = adds[next] as Add;
      if ((call[add.row] ?? 0) > (end[row] ?? 0)) break;
      if (!made.include(add.size / unit)) return null;
    }
    if (!made.has(rise / unit)) return rows;
  }
  return null;
}

type Step = { readonly rows: readonly number[]; readonly rise: number; readonly row: number };

/** The steps from each sum to the next, ordered by the first return of a read of the next sum. */
function stepsOf({ return: end }: Operations, reads: readonly SumSeen[]): Step[] {
  const returnOf = (row: number): number => end[row] ?? 0;
  const sorted = [...reads].sort((a, b) => a.sum - b.sum || returnOf(a.row) - returnOf(b.row));
  const steps: Step[] = [];
  let before: SumSeen | null = null;
  for (const read of sorted) {
    const rise = read.sum - (before?.sum ?? 0);
    if (rise === 0) continue;
    const rows = before === null ? [read.row] : [before.row, read.row];
    steps.push({ rows, rise, row: read.row });
    before = read;
  }
  return steps.sort((a, b) => returnOf(a.row) - returnOf(b.row));
}

/** The subset sums of some amounts, up to a bound. */
class SumsMade {
  readonly #isMade: Uint8Array;
  /** Amounts for which another copy creates no new sums. */
  readonly #isClosed = new Set<number>();
  #works = 0;

  constructor(max: number) {
    this.#isMade = new Uint8Array(max + 1);
    this.#isMade[0] = 1;
  }

  has(sum: number): boolean {
    return this.#isMade[sum] === 1;
  }

  /** Returns false if that would be too much work. */
  include(amount: number): boolean {
    const isMade = this.#isMade;
    if (amount >= isMade.length || this.#isClosed.has(amount)) return true;
    this.#works += isMade.length;
    if (this.#works > worksMax) return false;
    let isNew = false;
    for (let sum = isMade.length - 1; sum >= amount; sum--) {
      if (isMade[sum] === 1 || isMade[sum - amount] === 0) continue;
      isMade[sum] = 1;
      isNew = true;
    }
    if (!isNew) this.#isClosed.add(amount);
    return true;
  }
}
