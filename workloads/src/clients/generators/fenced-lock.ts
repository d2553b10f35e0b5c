import type { Draws, ModelGenerator } from "./model-generator.ts";

type Held = { readonly key: string; readonly token: number; writesLeft: number };

/** The most writes that a holder makes before it releases the lock. */
const writesMax = 3;

/**
 * A process runs `acquire` and, after an `ok`, some `write`s with its token and then `release`. A `read` runs when it is
 * chosen.
 *
 * The process waits for its turn between these operations, sometimes for longer than the lease. That produces late writers. A
 * fenced process has lost its lock, and tries to acquire one again.
 */
export function createFencedLock({ rng, uniqueValue }: Draws): ModelGenerator {
  const held = new Map<number, Held>();
  return {
    owed: ({ process }) => {
      const lock = held.get(process);
      if (lock === undefined) return undefined;
      const { key, token } = lock;
      if (lock.writesLeft === 0) return { f: "release", key, value: { token } };
      lock.writesLeft -= 1;
      return { f: "write", key, value: { value: uniqueValue(), token } };
    },
    build: ({ f }, key) => ({ f: f === "read" ? "read" : "acquire", key }),
    observe: ({ process }, { f, key = "" }, { type, value, error }) => {
      if (f === "acquire" && type === "ok") {
        const { token } = value as { readonly token: number };
        held.set(process, { key, token, writesLeft: rng.int(1, writesMax) });
      }
      const isOver = f === "release" || type === "info" || error === "fenced";
      if (isOver) held.delete(process);
    },
  };
}
