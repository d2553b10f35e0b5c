import type { ModelGenerator } from "./model-generator.ts";

/**
 * A process runs `acquire` and, after an `ok`, `release` on the same key.
 *
 * A retired process keeps its lock, because no other process may release it. Lock workloads should therefore rotate their
 * keys.
 */
export function createMutex(): ModelGenerator {
  const held = new Map<number, string>();
  return {
    owed: ({ process }) => {
      const key = held.get(process);
      return key === undefined ? undefined : { f: "release", key };
    },
    build: (_operation, key) => ({ f: "acquire", key }),
    observe: ({ process }, { f, key = "" }, { type, error }) => {
      if (type === "info") held.delete(process);
      else if (f === "acquire" && type === "ok") held.set(process, key);
      else if (f === "release" && (type === "ok" || error === "not-held")) held.delete(process);
    },
  };
}
