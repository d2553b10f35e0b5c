import { countWhile } from "../../../base/numbers.ts";
import { type Operations, outcomes } from "../../../history/operations.ts";
import type { CounterLevels } from "./levels.ts";

// Explains why a grow-only counter is not linearizable, with a few operations that contradict each other (a core). A level is one
// distinct sum that was read, and the levels are numbered upwards from the initial 0.

/** The limit on adds examined. Beyond it, the best core found so far is used. */
const costMax = 4_000_000;

export type Add = { readonly row: number; readonly size: number };

type Found = { readonly rows: readonly number[]; readonly adds: number };

/**
 * Finds two reads and the fewest adds that exceed the rise between them. The adds were called after the first read returned,
 * and acknowledged before the second was called. `level` is a level whose reads are certainly too low.
 */
export function lostAdds(
  operations: Operations,
  levels: CounterLevels,
  adds: readonly Add[],
  level: number,
): readonly number[] {
  const { call, outcome } = operations;
  const acknowledged = adds
    .filter(({ row }) => outcome[row] === outcomes.ok)
    .sort((a, b) => (call[b.row] ?? 0) - (call[a.row] ?? 0));
  const largest = acknowledged.reduce((most, { size }) => Math.max(most, size), 0);
  const search = new LostAdds(operations, levels, acknowledged);
  let best = search.endingAt(level, Infinity);
  for (let other = 0; other < levels.count && search.cost < costMax; other++) {
    const found = search.endingAt(other, ((best?.adds ?? Infinity) - 1) * largest);
    if (found !== null && (best === null || found.rows.length < best.rows.length)) best = found;
  }
  if (best === null) throw new Error("an add that fits nowhere must conflict with two reads");
  return best.rows;
}

class LostAdds {
  cost = 0;
  readonly #operations: Operations;
  readonly #levels: CounterLevels;
  /** In reverse call order. */
  readonly #adds: readonly Add[];

  constructor(operations: Operations, levels: CounterLevels, adds: readonly Add[]) {
    this.#operations = operations;
    this.#levels = levels;
    this.#adds = adds;
  }

  /** The smallest core whose second read is on this level and less than `riseMax` above the first read. */
  endingAt(level: number, riseMax: number): Found | null {
    const { call, return: end } = this.#operations;
    const levels = this.#levels;
    const until = levels.calledBelow(level);
    let best: Found | null = null;
    let next = this.#firstCalledBefore(until);
    const between: Add[] = [];
    let sum = 0;
    for (let from = level; from >= 0; from--) {
      const rise = levels.sumOf(level) - levels.sumOf(from);
      if (rise >= riseMax) break;
      const since = levels.returnedAbove(from);
      for (; next < this.#adds.length; next++) {
        const add = this.#adds[next] as Add;
        if ((call[add.row] ?? 0) <= since) break;
        this.cost++;
        if ((end[add.row] ?? 0) >= until) continue;
        between.push(add);
        sum += add.size;
      }
      if (sum <= rise) continue;
      const found = this.#rows(level, from, fewest(between, rise));
      if (best === null || found.rows.length < best.rows.length) best = found;
    }
    return best;
  }

  #rows(level: number, from: number, adds: readonly Add[]): Found {
    const { firstAbove, lastBelow } = this.#levels;
    const reads = [firstAbove[from] ?? -1, lastBelow[level] ?? -1].filter((row) => row !== -1);
    return { rows: [...reads, ...adds.map(({ row }) => row)], adds: adds.length };
  }

  #firstCalledBefore(position: number): number {
    const { call } = this.#operations;
    const adds = this.#adds;
    return countWhile(adds.length, (at) => (call[adds[at]?.row ?? 0] ?? 0) >= position);
  }
}

/** Picks the largest adds, ignoring signs, until they exceed `rise`. */
export function fewest(adds: readonly Add[], rise: number): Add[] {
  const chosen: Add[] = [];
  let sum = 0;
  for (const add of [...adds].sort((a, b) => Math.abs(b.size) - Math.abs(a.size))) {
    if (sum > rise) break;
    chosen.push(add);
    sum += Math.abs(add.size);
  }
  return chosen;
}
