import type { Draws, ModelGenerator } from "./model-generator.ts";

/** Amounts are small so that sums stay exact, and vary so that a sum reveals more about which adds are missing. */
const amountMax = 5;

/** `add` of 1 to 5 or of the only `amount` that the system can add, and `read`. */
export function createCounter({ rng, amount }: Draws): ModelGenerator {
  return {
    build: ({ f }, key) =>
      f === "add" ? { f, key, value: amount ?? rng.int(1, amountMax) } : { f, key },
  };
}
