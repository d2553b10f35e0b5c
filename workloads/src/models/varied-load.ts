import type { ModelEntry } from "./model-entry.ts";

type Load = ModelEntry["load"];

/** A key that is replaced sooner than this is already short-lived. */
const longLifeOpsMin = 50;

/**
 * A model's load as the default run uses it. Some bugs need a key with a long past, and others a key that is just being created.
 * `mayLag` means that each key is finally read through every node, so that each key costs more time.
 */
export function variedLoad({ load, needsCreation }: ModelEntry, mayLag: boolean): Load {
  const { keys, operations } = load;
  // Most short-lived keys would never meet the operation that creates them.
  if (needsCreation || (keys.rotateAfterOps ?? 0) < longLifeOpsMin) return load;
  if (!operations.every(({ f }) => f === "txn"))
    return { ...load, keys: { ...keys, shortLived: mayLag ? "10%" : "30%" } };
  // Several short transactions can follow one another while a long one is open.
  const weight = operations.reduce((sum, one) => sum + one.weight, 0);
  const short = operations.map((one) => ({ ...one, weight: 3 * one.weight }));
  return {
    ...load,
    keys: { ...keys, shortLived: "70%" },
    operations: [...short, { f: "txn", weight, length: "5..10" }],
  };
}
