import { LastSeen } from "./last-seen.ts";
import type { Draws, ModelGenerator } from "./model-generator.ts";

/** How far a `random` version may be from the last one seen. */
const driftMax = 2;

/**
 * Generates `get`, and `put` of a unique value that is conditional on the version that the thread (or any thread) saw last, or
 * a version near it.
 *
 * After a rejected put, the thread reads that key to learn its version. Otherwise its puts to a key that other threads write
 * would be rejected forever.
 */
export function createVersionedKv({ rng, uniqueValue }: Draws): ModelGenerator {
  const versions = new LastSeen<number>();
  /** For each thread, the key of its rejected put. */
  const outdated: (string | undefined)[] = [];
  return {
    owed: ({ thread }) => {
      const key = outdated[thread];
      outdated[thread] = undefined;
      return key === undefined ? undefined : { f: "get", key, value: undefined };
    },
    build: ({ f, version: choice }, key, { thread }, target) => {
      if (f === "get") return { f, key, value: undefined };
      // Rivals conflict only if they expect the same version.
      const isLatest = choice === "latest" || target !== undefined;
      const seen = (isLatest ? versions.latest(key) : versions.get(thread, key)) ?? 0;
      const drift = choice === "random" ? rng.int(-driftMax, driftMax) : 0;
      return { f, key, value: { value: uniqueValue(), version: Math.max(0, seen + drift) } };
    },
    observe: ({ thread }, { f, key = "", value }, completion) => {
      if (completion.error === "ErrVersion") outdated[thread] = key;
      if (completion.type !== "ok") return;
      // A put at version v leaves the key at v + 1.
      const version =
        f === "get" ? versionOf(completion.value) : (versionOf(value) ?? Number.NaN) + 1;
      if (Number.isSafeInteger(version)) versions.set(thread, key, version as number);
    },
    forgetKey: (key) => versions.forgetKey(key),
  };
}

function versionOf(value: unknown): number | undefined {
  const version = (value as { version?: unknown } | null | undefined)?.version;
  return typeof version === "number" ? version : undefined;
}
