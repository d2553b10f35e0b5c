import assert from "node:assert/strict";
import { isReadOnly } from "porcupine-ts";
import type { CustomOperations } from "../../cluster/interfaces/custom-operations.ts";
import type { Rng } from "../../cluster/interfaces/rng.ts";
import type { Completion, Invocation } from "../../cluster/interfaces/subject.ts";
import { type ModelName, models } from "../models.ts";
import type { OperationSpec } from "../operation-spec.ts";
import type { Workload } from "../workload.ts";
import { customModel, finalFunctionOf } from "../workload-model.ts";
import { withCustomOperations } from "./generators/custom.ts";
import type {
  Caller,
  Draws,
  ModelGenerator,
  ReadScript,
  Target,
} from "./generators/model-generator.ts";
import { createKeyChooser, createWeightedChooser } from "./key-chooser.ts";
import { objectsOf } from "./objects.ts";
import { createValues } from "./unique-values.ts";

/**
 * Decides what each client does next. Pure: the same workload, seed and order of calls give the
 * same operations.
 */
export type Generator = {
  /**
   * Returns the next operation for a process that has none in flight. `mix` is the operations of its group or phase, which
   * must be among the workload's. Default: all of the workload's operations.
   */
  next(caller: Caller, mix?: readonly OperationSpec[]): Invocation;
  /** Like `next`, but the operation writes to the target, unless the process owes another. Undefined if none in `mix` can. */
  writeTo(target: Target, caller: Caller, mix: readonly OperationSpec[]): Invocation | undefined;
  objectsOf(invocation: Invocation): string[];
  /** Records the outcome of the operation that `next` gave this caller. */
  observe(caller: Caller, invocation: Invocation, completion: Completion): void;
  /** Replaces the keys that a retired process may hold for ever, so that later operations can succeed. */
  replaceBlocked(): void;
  /** Replaces every key that has been used, if the workload lets its keys rotate. */
  renewKeys?(): void;
  /** Generates no more writes to the object of this custom write. */
  retire(write: Invocation): void;
  /**
   * One operation per used key that reveals the key's final contents: a read, or a dequeue to repeat
   * until the queue is empty. Empty if the model has nothing to read.
   */
  finalReads(): Invocation[];
  /** See `ModelGenerator.finalScripts`. Undefined if the model has none. */
  finalScripts(): ReadScript[][] | undefined;
  /** Replaces the other final reads: every client runs these operations, until it gets no more. */
  readonly finalTurn?: (caller: Caller) => Invocation | undefined;
};

/** A slot holds one key at a time, and rotation replaces it: `k3`, then `k3-1`, `k3-2` and so on. */
type Slot = { generation: number; operations: number; key: string };

export function createGenerator(
  { keys, operations }: Pick<Workload, "keys" | "operations">,
  model: string,
  rng: Rng,
  custom: CustomOperations = new Map(),
): Generator {
  assert(model in models || model === customModel, `model ${model} exists`);
  const createModel = models[model as ModelName]?.generator ?? createUniqueValues;
  const { uniqueValue, withSizes } = createValues(operations, rng.fork("sizes"));
  const functions = operations.map(({ f }) => f);
  const draws = { rng: rng.fork("arguments"), uniqueValue, drawKey, functions };
  const withCustom = withCustomOperations(createModel(draws), custom, draws);
  const modelGenerator = withSizes(withCustom);
  const keyRng = rng.fork("keys");
  const counts = new Set(operations.map((operation) => operation.keys ?? keys.count));
  const choosers = new Map(
    [...counts].map((count) => [count, createKeyChooser({ ...keys, count }, keyRng)]),
  );
  const chooseOperation = createOperationChooser(rng.fork("operations"));
  const slots: Slot[] = Array.from({ length: Math.max(...counts) }, (_, index) => ({
    generation: 0,
    operations: 0,
    key: `k${index}`,
  }));
  const touched: string[] = [];

  function drawKey(operation: OperationSpec): string {
    const index = choosers.get(operation.keys ?? keys.count)?.() ?? 0;
    const slot = slots[index] as Slot;
    if (slot.operations >= (keys.rotateAfterOps ?? Infinity)) rotate(slot, index);
    if (slot.operations === 0) touched.push(slot.key);
    slot.operations += 1;
    return slot.key;
  }

  function writeTo(target: Target, caller: Caller, mix: readonly OperationSpec[]) {
    const { object, write } = target;
    // Some models add a suffix to the key that they were given.
    const [key, index] = /^k(\d+)(-\d+)?/.exec(write.key ?? object) ?? [];
    const slot = slots[Number(index)];
    if (slot !== undefined && slot.key === key) slot.operations += 1;
    for (const one of [chooseOperation(mix), ...mix.filter(({ f }) => f === write.f), ...mix]) {
      if (one.shape === "read") continue;
      const built = modelGenerator.build(one, key ?? drawKey(one), caller, target);
      if (objectsOf(built, custom).includes(object)) return built;
    }
    return undefined;
  }

  function rotate(slot: Slot, index: number): void {
    modelGenerator.forgetKey?.(slot.key);
    slot.generation += 1;
    slot.operations = 0;
    slot.key = `k${index}-${slot.generation}`;
  }

  return {
    next: (caller, mix = operations) => {
      const owed = modelGenerator.owed?.(caller);
      if (owed !== undefined) return owed;
      const operation = chooseOperation(mix);
      return modelGenerator.build(operation, drawKey(operation), caller);
    },
    writeTo: (target, caller, mix) => modelGenerator.owed?.(caller) ?? writeTo(target, caller, mix),
    objectsOf: (invocation) => objectsOf(invocation, custom),
    observe: modelGenerator.observe ?? (() => undefined),
    replaceBlocked: () => {
      if (models[model as ModelName]?.blocksKeys) slots.forEach(rotate);
    },
    renewKeys: () => {
      for (const slot of slots)
        if (slot.operations > 0) slot.operations = keys.rotateAfterOps ?? slot.operations;
    },
    retire: (write) => {
      withCustom.retire(write);
      const index = slots.findIndex(({ key }) => key === write.key);
      if (index >= 0 && !custom.get(write.f)?.ignoresKey) rotate(slots[index] as Slot, index);
    },
    finalScripts: () => modelGenerator.finalScripts?.(touched),
    finalReads: () => {
      const f = finalFunctionOf(model);
      const reads =
        f === undefined
          ? []
          : touched.flatMap((key) => modelGenerator.finalReads?.(key) ?? { f, key });
      return [...reads, ...withCustom.customFinalReads(touched)];
    },
  };
}

function createOperationChooser(rng: Rng): (mix: readonly OperationSpec[]) => OperationSpec {
  const choosers = new Map<readonly OperationSpec[], () => number>();
  return (mix) => {
    let choose = choosers.get(mix);
    if (choose === undefined) {
      choose = createWeightedChooser(
        mix.map(({ weight }) => weight),
        rng,
      );
      choosers.set(mix, choose);
    }
    return mix[choose()] as OperationSpec;
  };
}

/** The default generator: every write uses a new value. */
function createUniqueValues({ uniqueValue }: Draws): ModelGenerator {
  const isRead = (f: string): boolean => isReadOnly({ f }) || f === "dequeue";
  return { build: ({ f }, key) => (isRead(f) ? { f, key } : { f, key, value: uniqueValue() }) };
}
