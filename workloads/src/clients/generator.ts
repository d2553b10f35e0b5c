import assert from "node:assert/strict";
import { isReadOnly } from "porcupine-ts/internal";
import type { CustomOperations } from "../../../cluster/interfaces/custom-operations.ts";
import type { Completion, Invocation } from "../../../cluster/interfaces/system.ts";
import type { Rng } from "../../../cluster/interfaces/utilities/rng.ts";
import { type ModelName, models } from "../models/models.ts";
import { everyStep, type OperationSpec } from "../operation-spec.ts";
import type { Workload } from "../workload.ts";
import { customModel, finalFunctionOf, plainReadOf } from "../workload-model.ts";
import { isLaterStep, Journeys, type Step } from "./application/journeys.ts";
import { objectsOf } from "./application/objects.ts";
import { withCustomOperations } from "./generators/custom.ts";
import type {
  Caller,
  Draws,
  ModelGenerator,
  ReadScript,
  Target,
} from "./generators/model-generator.ts";
import { createWeightedChooser } from "./key-chooser.ts";
import { KeySlots, type KeySlotsOptions, parseKey } from "./key-slots.ts";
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
  /** The objects that an operation writes to, if other clients may use them. */
  objectsOf(invocation: Invocation): string[];
  /** A read of one key, which is usually one of the last acknowledged write. Undefined if the load has no such read. */
  readLatest?(): Invocation | undefined;
  /** A new key that only `writeTo` uses. */
  reserveKey?(): string;
  /** Replaces the keys that this write may keep locked, so that later operations do not wait for it. */
  avoid?(write: Invocation): void;
  /** The operation that continues the caller's journey, and that `next` therefore returns. Undefined between journeys. */
  nextStep?(caller: Caller): string | undefined;
  /** Records the outcome of the operation that `next` gave this caller. */
  observe(caller: Caller, invocation: Invocation, completion: Completion): void;
  /** Replaces the keys that a retired process may hold for ever, so that later operations can succeed. */
  replaceBlocked(): void;
  /** Replaces every key that has been used, if the workload lets its keys rotate. From then on, some reads go to earlier keys. */
  renewKeys?(): void;
  /** Generates no more writes to the object of this custom write. */
  retire(write: Invocation): void;
  /**
   * One operation per used key that reveals the key's final contents: a read, or a dequeue to repeat
   * until the queue is empty. Empty if the model has nothing to read. `main` leaves out most short-lived keys.
   */
  finalReads(which?: "all" | "main"): Invocation[];
  /** See `ModelGenerator.finalScripts`. Undefined if the model has none. */
  finalScripts(): ReadScript[][] | undefined;
  /** Set if the model has watchers. */
  readonly feed?: Pick<ModelGenerator, "keepHistory"> & Pick<Draws, "guarantees">;
  /** Replaces the other final reads: every client runs these operations, until it gets no more. */
  readonly finalTurn?: (caller: Caller) => Invocation | undefined;
};

export function createGenerator(
  load: KeySlotsOptions & Partial<Pick<Workload, "check">> & Pick<Draws, "amount">,
  model: string,
  rng: Rng,
  custom: CustomOperations = new Map(),
): Generator {
  assert(model in models || model === customModel, `model ${model} exists`);
  const { check, amount } = load;
  const operations = everyStep(load.operations);
  const createModel = models[model as ModelName]?.generator ?? createUniqueValues;
  const { uniqueValue, withSizes } = createValues(operations, rng.fork("sizes"));
  const functions = operations.map(({ f }) => f);
  const slots = new KeySlots({ ...load, operations }, rng.fork("keys"), (key) =>
    modelGenerator.forgetKey?.(key),
  );
  const { draw: drawKey, touched } = slots;
  const guarantees = check?.find(({ checker }) => checker === model)?.options;
  const draws = { rng: rng.fork("arguments"), uniqueValue, drawKey, functions, guarantees, amount };
  const own = createModel(draws);
  const journeys = new Journeys(custom);
  const withCustom = withCustomOperations(own, custom, draws, journeys);
  const { nextStep } = withCustom;
  const modelGenerator = withSizes(withCustom);
  const chooseOperation = createOperationChooser(rng.fork("operations"), custom);
  let revisits = load.keys.shortLived === undefined ? undefined : rng.fork("revisits");
  const latest = followWrites(model, functions, slots, modelGenerator, rng.fork("readers"));

  /** A replica's wrong state shows only while that replica serves the key, which may be long after the key's last write. */
  function revisitedKey(operation: OperationSpec): string | undefined {
    if (revisits === undefined) return undefined;
    const isRead = operation.f === finalFunctionOf(model) && isReadOnly(operation);
    return isRead && revisits.chance(1, 3) ? slots.drawRecent(revisits) : undefined;
  }

  function writeTo(target: Target, caller: Caller, mix: readonly OperationSpec[]) {
    const { object, write } = target;
    slots.beginOperation();
    const key = slots.count(write.key ?? object);
    for (const one of [chooseOperation(mix), ...mix.filter(({ f }) => f === write.f), ...mix]) {
      if (one.shape === "read") continue;
      // A rival can begin a journey, but it cannot join or interrupt one.
      if (custom.get(one.f)?.journey && (isLaterStep(one.f, custom) || nextStep(caller))) continue;
      const built = modelGenerator.build(one, key ?? drawKey(one), caller, target);
      if (objectsOf(built, custom).includes(object)) return built;
    }
    return undefined;
  }

  return {
    next: (caller, mix = load.operations) => {
      const owed = modelGenerator.owed?.(caller);
      if (owed !== undefined) return owed;
      const step = nextStep(caller);
      if (step !== undefined) return buildStep(step, caller, mix, modelGenerator, drawKey);
      const operation = chooseOperation(mix);
      slots.beginOperation();
      const key = revisitedKey(operation) ?? drawKey(operation);
      const call = modelGenerator.build(operation, key, caller);
      const { f, then } = operation;
      return then ? { ...call, journey: journeys.beginWith(f, then, key, caller) } : call;
    },
    writeTo: (target, caller, mix) => modelGenerator.owed?.(caller) ?? writeTo(target, caller, mix),
    nextStep: (caller) => nextStep(caller)?.f,
    readLatest: latest.read,
    ...(models[model as ModelName]?.hasWatchers && { feed: { ...own, guarantees } }),
    objectsOf: (call) => (slots.isReserved(call.key) ? [] : objectsOf(call, custom)),
    ...keyControls(slots, model, custom),
    observe: (caller, invocation, completion) => {
      slots.observe(invocation.key, completion);
      latest.observe(invocation, completion);
      modelGenerator.observe?.(caller, invocation, completion);
    },
    renewKeys: () => {
      revisits ??= rng.fork("revisits");
      slots.renew();
    },
    retire: (write) => {
      withCustom.retire(write);
      if (!custom.get(write.f)?.ignoresKey) slots.replace((key) => key === write.key);
    },
    finalScripts: () => modelGenerator.finalScripts?.(touched),
    finalReads: (which) => [
      ...finalReadsOf(model, modelGenerator, which === "main" ? slots.mainKeys() : touched),
      ...withCustom.customFinalReads(touched),
    ],
  };
}

function buildStep(
  { f, spec, journey, awayFrom }: Step,
  caller: Caller,
  mix: readonly OperationSpec[],
  { build }: ModelGenerator,
  drawKey: Draws["drawKey"],
): Invocation {
  // A custom step finds its journey itself.
  if (spec === undefined)
    return build(mix.find((one) => one.f === f) ?? { f, weight: 1 }, "", caller);
  const operation = { ...spec, weight: 1 };
  const call = build(operation, spec.key === "any" ? drawKey(operation) : journey.key, caller);
  return { ...call, journey, ...(awayFrom !== undefined && { awayFrom }) };
}

/** A new leader or a restarted node is most likely to lack the write that was acknowledged last. */
function followWrites(
  model: string,
  functions: readonly string[],
  slots: KeySlots,
  generator: ModelGenerator,
  rng: Rng,
) {
  const hasRead = functions.includes(plainReadOf(model) ?? "");
  let last: Invocation | undefined;
  return {
    observe(call: Invocation, { type }: Completion): void {
      if (hasRead && type === "ok" && !call.custom && !isReadOnly(call)) last = call;
    },
    read(): Invocation | undefined {
      const written = last && rng.chance(3, 4) ? parseKey(rng.pick(objectsOf(last))) : undefined;
      const key = written?.key ?? slots.drawRecent(rng) ?? "k0";
      return hasRead ? rng.pick(finalReadsOf(model, generator, [key])) : undefined;
    },
  };
}

function keyControls(
  slots: KeySlots,
  model: string,
  custom: CustomOperations,
): Pick<Generator, "reserveKey" | "avoid" | "replaceBlocked"> {
  const { blocksKeys, drain, hasConsumers } = models[model as ModelName] ?? {};
  return {
    reserveKey: () => slots.reserve(),
    avoid: (write) => {
      // Consumers would leave a queue or a log behind before they have read it.
      if (drain || hasConsumers) return;
      // A transaction may also lock what it reads.
      const steps = write.f === "txn" && Array.isArray(write.value) ? write.value : [];
      slots.replaceKeysOf([...objectsOf(write, custom), ...steps.map(([, key]) => key)]);
    },
    replaceBlocked: () => {
      if (blocksKeys) slots.replace(() => true);
    },
  };
}

function finalReadsOf(
  model: string,
  generator: ModelGenerator,
  keys: readonly string[],
): Invocation[] {
  const f = finalFunctionOf(model);
  return f === undefined ? [] : keys.flatMap((key) => generator.finalReads?.(key) ?? { f, key });
}

function createOperationChooser(
  rng: Rng,
  custom: CustomOperations,
): (mix: readonly OperationSpec[]) => OperationSpec {
  const choosers = new Map<readonly OperationSpec[], () => OperationSpec>();
  return (mix) => {
    let choose = choosers.get(mix);
    if (choose === undefined) {
      // A journey counts once, however many of its steps the mix lists.
      const starts = mix.filter((one) => {
        const steps = custom.get(one.f)?.journey?.steps;
        return steps === undefined || one === mix.find(({ f }) => steps.includes(f));
      });
      const draw = createWeightedChooser(
        starts.map(({ weight }) => weight),
        rng,
      );
      choose = () => starts[draw()] as OperationSpec;
      choosers.set(mix, choose);
    }
    return choose();
  };
}

/** The default generator: every write uses a new value. */
function createUniqueValues({ uniqueValue }: Draws): ModelGenerator {
  const isRead = (f: string): boolean => isReadOnly({ f }) || f === "dequeue";
  return { build: ({ f }, key) => (isRead(f) ? { f, key } : { f, key, value: uniqueValue() }) };
}
