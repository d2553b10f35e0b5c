import { onlyLooks } from "porcupine-ts";
import type { Draws, ModelGenerator } from "./model-generator.ts";

/** For `register`, `kv`, `append-list`, `set`, `queue` and `predicate`: every write uses a new value. */
export function createUniqueValues({ uniqueValue }: Draws): ModelGenerator {
  return {
    build: ({ f }, key) => (asksOnly(f) ? { f, key } : { f, key, value: uniqueValue() }),
    observe: () => undefined,
  };
}

function asksOnly(f: string): boolean {
  return onlyLooks({ f }) || f === "dequeue";
}
