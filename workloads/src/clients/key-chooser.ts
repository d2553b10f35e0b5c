import assert from "node:assert/strict";
import { countWhile } from "porcupine-ts/internal";
import type { Rng } from "../../../cluster/interfaces/utilities/rng.ts";
import type { KeysSpec } from "../operation-spec.ts";
import { power } from "./power.ts";

/**
 * Chooses which of `count` keys an operation uses, as a zero-based index. A seed gives the same keys on every
 * machine.
 */
export function createKeyChooser(keys: KeysSpec, rng: Rng): () => number {
  const { count, exponent = 1, hotKeys = "10%", hotOperations = "90%" } = keys;
  assert(count >= 1, "a workload has at least one key");
  switch (keys.choose) {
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
      return createWeightedChooser(zipfWeights(count, exponent), rng);
    case "hotspot": {
      const share = Math.round((count * permilleOf(hotKeys)) / 1000);
      const hot = Math.max(1, Math.min(count - 1, share));
      const permille = hot === count ? 1000 : permilleOf(hotOperations);
      return () => (rng.chance(permille, 1000) ? rng.int(0, hot - 1) : rng.int(hot, count - 1));
    }
  }
}

export function permilleOf(percentage: string): number {
  return Math.round(Number.parseFloat(percentage) * 10);
}

/** Zipf's law: key `i` is chosen in proportion to 1 / (i + 1) ^ exponent. */
function zipfWeights(count: number, exponent: number): number[] {
  return Array.from({ length: count }, (_, key) =>
    Math.max(1, Math.floor(1_000_000_000 / power(key + 1, exponent))),
  );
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
    return countWhile(weights.length - 1, (at) => (cumulative[at] ?? 0) < draw);
  };
}
