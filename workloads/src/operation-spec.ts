import { isReadOnly } from "porcupine-ts/internal";

export type KeyChoice = "uniform" | "zipf" | "sequential" | "hotspot";

export type OperationSpec = {
  readonly f: string;
  /** Relative frequency, a positive integer. */
  readonly weight: number;
  /** `unique`: a value written once in the run. */
  readonly value?: "unique";
  /** The size of the values that it writes: a number of bytes, a size such as `1kB`, or a range such as `1kB..1MB`. */
  readonly size?: number | string;
  /** For conditional puts: the version that this client, or any client, saw last, or a version near it. */
  readonly version?: "last-seen" | "latest" | "random";
  /** For a transaction: the number of keys, as a number or a range such as `1..4`. */
  readonly length?: number | string;
  /** How many keys to choose from. Overrides `keys.count`. */
  readonly keys?: number;
  /** For a transaction: what it does with its keys. */
  readonly shape?: "mixed" | "read" | "write" | "read-then-write";
  /** Makes this operation the first step of a journey. */
  readonly then?: readonly StepSpec[];
};

/** A later step of a journey. It has the key of the first step, and goes where its client's route leads, unless it says otherwise. */
export type StepSpec = Omit<OperationSpec, "weight" | "then"> & {
  readonly key?: "same" | "any";
  readonly node?: "other";
};

export type KeysSpec = {
  readonly count: number;
  readonly choose: KeyChoice;
  /** For `zipf`. Default: 1. */
  readonly exponent?: number;
  /** For `hotspot`: the share of the keys that are hot, and of the operations that use them. Default: `10%` and `90%`. */
  readonly hotKeys?: string;
  readonly hotOperations?: string;
  /** A slot gets a new key after this many operations. If absent, keys never rotate. */
  readonly rotateAfterOps?: number;
  /** The percentage of operations that use short-lived keys instead. Absent: none. */
  readonly shortLived?: string;
};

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
