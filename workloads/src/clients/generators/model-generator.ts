import type { Completion, Invocation } from "../../../../cluster/interfaces/system.ts";
import type { Rng } from "../../../../cluster/interfaces/utilities/rng.ts";
import type { OperationSpec } from "../../operation-spec.ts";

export type Caller = { readonly process: number; readonly thread: number };

/** An object, and an earlier write to it. */
export type Target = {
  readonly object: string;
  readonly write: Invocation;
  /** Whether the next write must come from the same user, because the object may be that user's own. */
  readonly isForSameUser?: boolean;
};

/** The random sources that a model's generator can use. */
export type Draws = {
  readonly rng: Rng;
  /** Returns a string that is unique within the run. */
  readonly uniqueValue: () => string;
  /** Chooses another key for an operation that has several. */
  readonly drawKey: (operation: OperationSpec) => string;
  /** The names of the workload's operations. */
  readonly functions: readonly string[];
  /** See `System.amount`. */
  readonly amount?: number | undefined;
  /** The options of the checker that is named after the model. */
  readonly guarantees?: Readonly<Record<string, unknown>> | undefined;
};

/** A final read that needs several operations of one process. */
export type ReadScript = {
  /** Yields each operation, and receives the value of its `ok`. */
  steps(process: number, node?: string): Generator<Invocation, void, unknown>;
  /** Grows whenever the steps read something that no earlier attempt has read. */
  progress(): number;
  /** Whether its stage runs once through each node. */
  readonly isPerNode?: boolean;
};

/** Adds arguments to a randomly chosen operation and key, based on what the clients have seen. */
export type ModelGenerator = {
  /** An operation that the process must run before any random one, such as the release of its lock. */
  owed?(caller: Caller): Invocation | undefined;
  /** With a `target`, the operation should write to that object if it can. `key` is then the object's key. */
  build(operation: OperationSpec, key: string, caller: Caller, target?: Target): Invocation;
  /** Records the outcome of this caller's invocation. */
  observe?(caller: Caller, invocation: Invocation, completion: Completion): void;
  /** The operations that reveal a key's final contents, if a single operation on the key does not. */
  finalReads?(key: string): Invocation[];
  /** Stages of scripts that reveal the contents of these keys. The scripts of a stage may run concurrently. */
  finalScripts?(keys: readonly string[]): ReadScript[][];
  /** While this is on, no operation discards the store's history. */
  keepHistory?(isKept: boolean): void;
  /** Called when the key is rotated out and will not be chosen again. */
  forgetKey?(key: string): void;
};
