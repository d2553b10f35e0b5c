import type { Draws, ModelGenerator } from "./model-generator.ts";

/** Few enough that increments of one value conflict, and enough for reads to disagree on their order. */
const names = ["a", "b", "c"];

/** `increment` of one of a key's values, and `read` of all of them. */
export function createMonotonic({ rng }: Draws): ModelGenerator {
  return {
    build: ({ f }, key) => (f === "increment" ? { f, key, value: rng.pick(names) } : { f, key }),
  };
}
