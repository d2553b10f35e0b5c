import type { MicroOperation } from "porcupine-ts";
import type { OperationSpec } from "../../operation-spec.ts";
import { lengthOf } from "../../transaction-length.ts";
import type { Draws, ModelGenerator } from "./model-generator.ts";

/**
 * Generates multi-key transactions that write each value once, for `list-append` and `rw-register`. The two models differ in
 * the name of their write operation.
 */
export function createTransactions(
  writes: "append" | "w",
  { rng, uniqueValue, drawKey }: Draws,
): ModelGenerator {
  const lengths = new WeakMap<OperationSpec, ReturnType<typeof lengthOf>>();
  const read = (key: string): MicroOperation => ["r", key, null];
  const write = (key: string): MicroOperation => [writes, key, uniqueValue()];

  function stepsOn(keys: readonly string[], { shape = "mixed" }: OperationSpec): MicroOperation[] {
    // A key that appears twice tests whether a transaction is internally consistent.
    if (shape === "mixed") return keys.map((key) => (rng.chance(1, 2) ? read(key) : write(key)));
    const distinct = [...new Set(keys)];
    if (shape === "write") return distinct.map(write);
    return shape === "read"
      ? distinct.map(read)
      : [...distinct.map(read), write(rng.pick(distinct))];
  }

  return {
    build(operation, first, _caller, target) {
      const length = lengths.get(operation) ?? lengthOf(operation);
      lengths.set(operation, length);
      const keys = [first];
      for (let left = rng.int(...length); left > 1; left--) keys.push(drawKey(operation));
      const steps = stepsOn(keys, operation);
      const lacksWrite = target && !steps.some(([f, key]) => f === writes && key === first);
      return { f: "txn", value: lacksWrite ? [...steps.slice(0, -1), write(first)] : steps };
    },
    finalReads: (key) => [{ f: "txn", value: [read(key)] }],
  };
}
