import assert from "node:assert/strict";
import type { Rng } from "../../cluster/interfaces/rng.ts";
import type { KeyChoice } from "../operation-spec.ts";

/**
 * Chooses which of `count` keys an operation uses, as a zero-based index. Uses only integer arithmetic, so that a seed gives
 * the same keys on every machine.
 */
export function createKeyChooser(choice: KeyChoice, count: number, rng: Rng): () => number {
  assert(count >= 1, "a workload has at least one key");
  switch (choice) {
    case "uniform":
      return () => rng.int(0, count - 1);
    case "sequential": {
      let turn = -1;
      return () => {
        turn = (turn + 1) % count;
        return turn;
      };
    }
    case "zipf":
      return createWeightedChooser(zipfWeights(count), rng);
  }
}

/** Zipf's law: key `i` is chosen in proportion to 1 / (i + 1). */
function zipfWeights(count: number): number[] {
  return Array.from({ length: count }, (_, key) => Math.floor(1_000_000_000 / (key + 1)));
}

/** Chooses an index in proportion to its weight, which is a positive integer. */
export function createWeightedChooser(weights: readonly number[], rng: Rng): () => number {
  let total = 0;
  const cumulative = weights.map((weight) => {
    total += weight;
    return total;
  });
  return () => {
    const draw = rng.int(1, total);
    let low = 0;
    let high = weights.length - 1;
    while (low < high) {
      const middle = Math.floor((low + high) / 2);
      if ((cumulative[middle] ?? 0) < draw) low = middle + 1;
      else high = middle;
    }
    return low;
  };
}
