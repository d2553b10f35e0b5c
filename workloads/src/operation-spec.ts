import { isReadOnly } from "porcupine-ts/internal";
import type { operationKeys, stepKeys, storeKeys } from "./reader/operation-schema.ts";
import type { ValuesOf, WithDefaults } from "./yaml/schema-value.ts";

/** An entry of a workload's `operations`. Its schema describes the keys. */
export type OperationSpec = WithDefaults<typeof operationKeys> & {
  readonly f: string;
  /** Makes this operation the first step of a journey. */
  readonly then?: readonly StepSpec[];
};

/** A later step of a journey. It has the key of the first step, and goes where its client's route leads, unless it says otherwise. */
export type StepSpec = Omit<OperationSpec, "weight" | "then"> & ValuesOf<typeof stepKeys>;

/** A workload's `keys`. */
export type KeysSpec = WithDefaults<typeof storeKeys>;

export function isRead(operation: OperationSpec): boolean {
  return everyStep([operation]).every((step) => step.shape === "read" || isReadOnly(step));
}

/** The operations, with each step of a journey as an operation of its own. */
export function everyStep(operations: readonly OperationSpec[]): readonly OperationSpec[] {
  return operations.flatMap(({ then = [], ...first }) => [
    first,
    ...then.map((step) => ({ ...step, weight: first.weight })),
  ]);
}
