import type { Draws, ModelGenerator } from "../clients/generators/model-generator.ts";
import type { OperationSpec } from "../operation-spec.ts";
import type { CheckSpec, Workload } from "../workload.ts";

/** The consistency levels that a system can guarantee, strongest first. */
export type ConsistencyLevel = "linearizable" | "causal" | "session" | "eventual";

/** One operation of a model. */
export type ModelOperation = {
  /** Describes the operation's arguments other than its key. Empty if there are none. */
  readonly given: string;
  /** Describes the value of an `ok`. Empty if there is none. */
  readonly answers: string;
  /** The `fail` errors that reveal the system's state, each with its meaning. */
  readonly refusals: Readonly<Record<string, string>>;
};

/** One operation of a preflight script, and the result that the model expects. */
export type PreflightStep = {
  readonly f: string;
  readonly value?: unknown;
  /** The expected outcome. An `ok` step may also expect a value. */
  readonly ends: "ok" | "fail";
  readonly gives?: unknown;
  /** Any outcome will do, except a rejection with this name. */
  readonly onlyRulesOut?: string;
  /** Builds `value` from the result of the key's previous step. */
  readonly valueFrom?: (result: unknown) => unknown;
};

export const ok = (f: string, value?: unknown): PreflightStep => ({ f, value, ends: "ok" });
export const fails = (f: string, value?: unknown): PreflightStep => ({ f, value, ends: "fail" });
export const returns = (f: string, gives: unknown): PreflightStep => ({ f, ends: "ok", gives });

/** A load with operations of these weights. Frequent rotation keeps each key's value small, and its linearization quick to find. */
export function loadOf(
  weights: Readonly<Record<string, number>>,
  { keys: count, ...rotation }: { readonly keys: number; readonly rotateAfterOps?: number },
): ModelEntry["load"] {
  const operations = Object.entries(weights).map(([f, weight]) => ({ f, weight }));
  return { keys: { count, choose: "uniform", ...rotation }, operations };
}

/** The `promises` of a model that has no weaker levels, for this reason. */
export function onlyLinearizable(
  checks: readonly CheckSpec[],
  why: string,
): ModelEntry["promises"] {
  return { linearizable: checks, causal: why, session: why, eventual: why };
}

/** A data model: the operations that clients run, and the checks that apply to the responses. */
export type ModelEntry = {
  /** A short description for `whitewater list models`. Default: that of the checker's model with the same name. */
  readonly summary?: string;
  /** Describes the systems that this model suits. */
  readonly chooseWhen: string;
  readonly operations: Readonly<Record<string, ModelOperation>>;
  /** The operations that a system must have. Default: any subset will do. */
  readonly required?: readonly string[];
  /** Whether each client keeps a consumer between its operations. `tryConsumers` then replaces `preflight`. */
  readonly hasConsumers?: true;
  /** Whether extra clients watch the keys for the whole run. */
  readonly hasWatchers?: true;
  /** Whether a key belongs to the client that acquired it. One client then runs all preflight steps of a key. */
  readonly hasHolders?: true;
  /** The operation that reads a key, which may be a transaction with one read. Absent if there is none. */
  readonly read?: string;
  /** The result of `read` for a key that was never written. */
  readonly absent?: unknown;
  /** For a model without reads: the operation that removes one element at a time, until it fails with `empty`. */
  readonly drain?: string;
  /** Whether most operations fail until another one has created their key. */
  readonly needsCreation?: true;
  /** The operations, or steps of a transaction, that replace everything that a key holds. */
  readonly overwrites?: readonly string[];
  /** Matches the keys that its generator derives from a workload's keys, and that no final read covers. */
  readonly notReadBack?: RegExp;
  /** Whether a client that is replaced after an unknown outcome may block a key forever, as by keeping its lock. */
  readonly blocksKeys?: true;
  /** The default load, used when no workload defines one. */
  readonly load: Pick<Workload, "keys" | "ratePerSecond"> & {
    readonly operations: readonly OperationSpec[];
  };
  /** Adds the arguments to each operation. Default: every write gets a unique value. */
  readonly generator?: (draws: Draws) => ModelGenerator;
  /**
   * The steps that test a system file on an unused key before the load: reads of the missing key, writes and rejections. They
   * end with the read that every node must serve. A step is skipped if the system lacks its operation. `v` makes unique values.
   * For `amount`, see `System.amount`.
   */
  readonly preflight: (
    v: (number: number) => string,
    key: string,
    amount?: number,
  ) => readonly PreflightStep[];
  /** Whether a preflight step returned the expected value. Default: deep equality. */
  readonly matches?: (got: unknown, expected: unknown) => boolean;
  /** The checks for each consistency level, or the reason why the level cannot be checked. */
  readonly promises: Readonly<Record<ConsistencyLevel, readonly CheckSpec[] | string>>;
};
