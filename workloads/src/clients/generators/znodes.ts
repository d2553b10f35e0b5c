import type { Invocation } from "../../../../cluster/interfaces/system.ts";
import type { Draws, ModelGenerator } from "./model-generator.ts";

const lockEnd = "-lock";

/**
 * The `znodes` model. An ephemeral znode is a lock on its key. Its holder writes the key and then deletes the lock or, one
 * time in eight, keeps it until the session ends. A quarter of the reads read the lock.
 */
export function createZnodes({ rng, uniqueValue }: Draws): ModelGenerator {
  /** The latest version that any client saw, by key. */
  const versions = new Map<string, number>();
  /** The next operations of each lock holder, by process. */
  const owed = new Map<number, Invocation[]>();
  const condition = (key: string) =>
    rng.chance(2, 3) ? { ifVersion: versions.get(key) ?? 0 } : {};

  return {
    owed: ({ process }) => owed.get(process)?.shift(),
    build({ f }, key) {
      switch (f) {
        case "create":
          return { f, key, value: { value: uniqueValue() } };
        case "create-ephemeral":
          return { f, key: key + lockEnd, value: { value: uniqueValue() } };
        case "create-sequential":
          return { f, key: `${key}-next`, value: { value: uniqueValue() } };
        case "set":
          return { f, key, value: { value: uniqueValue(), ...condition(key) } };
        case "delete":
          return { f, key, value: condition(key) };
        case "move-session":
        case "drop-session":
          return { f };
        default:
          return { f, key: rng.chance(1, 4) ? key + lockEnd : key };
      }
    },
    observe({ process }, { f, key = "" }, { type, value }) {
      if (type === "info") owed.delete(process);
      if (type !== "ok") return;
      const { version } = (value ?? {}) as { readonly version?: number };
      if (version !== undefined && !key.endsWith(lockEnd)) versions.set(key, version);
      if (f !== "create-ephemeral") return;
      const locked = key.slice(0, -lockEnd.length);
      const write = { f: "set", key: locked, value: { value: uniqueValue() } };
      owed.set(process, rng.chance(1, 8) ? [write] : [write, { f: "delete", key, value: {} }]);
    },
    forgetKey: (key) => versions.delete(key),
  };
}
