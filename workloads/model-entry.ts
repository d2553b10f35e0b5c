import type { CheckSpec, OperationSpec, Workload } from "./workload.ts";

/** The consistency levels that a system can guarantee, strongest first. */
export type Promised = "linearizable" | "session" | "eventual";

/** One operation of a model. */
export type ModelOperation = {
  /** Describes the operation's arguments other than its key. Empty if there are none. */
  readonly given: string;
  /** Describes the value of an `ok`. Empty if there is none. */
  readonly answers: string;
  /** The `fail` errors that reveal the system's state, each with its meaning. */
  readonly refusals: Readonly<Record<string, string>>;
};

/** A data model: the operations that clients run, and the checks that apply to the responses. */
export type ModelEntry = {
  /** A short description for `whitewater list models`. Default: that of the checker's model with the same name. */
  readonly summary?: string;
  /** Describes the systems that this model suits. */
  readonly chooseWhen: string;
  readonly operations: Readonly<Record<string, ModelOperation>>;
  /** The operation that reads a key, which may be a transaction with one read. Absent if there is none. */
  readonly read?: string;
  /** The result of `read` for a key that was never written. */
  readonly absent?: unknown;
  /** For a model without reads: the operation that removes one element at a time, until it fails with `empty`. */
  readonly drain?: string;
  /** The default load, used when no workload defines one. */
  readonly load: Pick<Workload, "keys"> & { readonly operations: readonly OperationSpec[] };
  /** The checks for each consistency level, or the reason why the level cannot be checked. */
  readonly promises: Readonly<Record<Promised, readonly CheckSpec[] | string>>;
};
