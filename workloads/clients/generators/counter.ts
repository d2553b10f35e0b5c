import type { Draws, ModelGenerator } from "./model-generator.ts";

/** Amounts are small so that sums stay exact, and vary so that a sum reveals more about which adds are missing. */
const amountMax = 5;

/** `add` of 1 to 5, and `read`. */
export function createCounter({ rng }: Draws): ModelGenerator {
  return {
    build: ({ f }, key) => (f === "add" ? { f, key, value: rng.int(1, amountMax) } : { f, key }),
  };
}
