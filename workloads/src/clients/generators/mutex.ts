import type { Invocation } from "../../../../cluster/interfaces/system.ts";
import type { Draws, ModelGenerator } from "./model-generator.ts";

/**
 * A process runs `acquire` and, after an `ok`, `release` on the same key.
 *
 * A retired process keeps its lock, because no other process may release it. Lock workloads should therefore rotate their
 * keys.
 */
export function createMutex(): ModelGenerator {
  const held = new Map<number, Invocation>();
  return {
    owed: ({ process }) => held.get(process),
    build: (_operation, key) => ({ f: "acquire", key }),
    observe: ({ process }, { f, key = "", value }, { type, error }) => {
      if (type === "info") held.delete(process);
      else if (f === "acquire" && type === "ok")
        held.set(process, { f: "release", key, ...(value !== undefined && { value }) });
      else if (f === "release" && (type === "ok" || error === "not-held")) held.delete(process);
    },
  };
}

/** Like a mutex, but each permit has a unique name, with which its holder releases it. */
export function createSemaphore({ uniqueValue }: Draws): ModelGenerator {
  return { ...createMutex(), build: (_, key) => ({ f: "acquire", key, value: uniqueValue() }) };
}
