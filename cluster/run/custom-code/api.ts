import {
  defineModel as define,
  type Model,
  type ModelSpec,
  type Op,
  type Verdict,
} from "porcupine-ts";

/** What custom models, checkers and faults import from `whitewater`. */

export { defineNondeterministic, type Op, type Operation } from "porcupine-ts";

/** An invocation together with its completion. */
export type ClientOperation = {
  /** The `index` of the invocation's line. */
  readonly index: number;
  readonly process: number;
  readonly f: string;
  readonly key?: string | undefined;
  /** `ok`: it happened. `fail`: it certainly did not. `info`: it may have happened, or may still happen. */
  readonly type: "ok" | "fail" | "info";
  readonly input: unknown;
  /** For an idempotent operation: a number that all copies of the call share. */
  readonly callId?: number;
  /** With `users`: the client whose account the operation used. */
  readonly user?: number;
  /** For a step: the `id` that all steps of one pass share, and the results of the earlier steps. */
  readonly journey?: {
    readonly name: string;
    readonly id: number;
    readonly results: Readonly<Record<string, unknown>>;
  };
  /** The result of an `ok`. */
  readonly output?: unknown;
  readonly error?: string | undefined;
  readonly node?: string | undefined;
  /** Nanoseconds since the load began. For `info`, `end` is Infinity. */
  readonly start: number;
  readonly end: number;
};

export type CheckerInput<Options = Record<string, unknown>> = {
  /** All operations of the clients, in the order of their invocations. */
  readonly operations: readonly ClientOperation[];
  /** Every line of the history, including those of the nemesis. */
  readonly lines: readonly Op[];
  /** The check's `options` mapping. */
  readonly options: Options;
};

export type CustomResult = {
  readonly verdict: Verdict;
  /** One sentence. Required unless the verdict is `valid`. */
  readonly reason?: string;
  /** Operations, lines or their indexes. The first one shows the violation, and the others are its evidence. */
  readonly operations?: readonly (number | { readonly index: number })[];
};

export type CustomChecker<Options = Record<string, unknown>> = (
  history: CheckerInput<Options>,
) => CustomResult | Promise<CustomResult>;

/** Gives a checker its types. */
export function defineChecker<Options = Record<string, unknown>>(
  checker: CustomChecker<Options>,
): CustomChecker<Options> {
  return checker;
}

export type Rejections = {
  /** More errors of a `fail` that depend on the state. `step` gets such an operation with the outcome `refused`. */
  readonly rejections?: readonly string[];
};

/** Defines a sequential model. Only `init` and `step` are required. */
export const defineModel: <State>(spec: ModelSpec<State> & Rejections) => Model<State> = define;

export type FaultInput<Options = Record<string, unknown>, State = unknown> = {
  /** The selected nodes. */
  readonly nodes: readonly string[];
  readonly options: Options;
  /** What `inject` returned, as JSON. Undefined before that, and if it failed. */
  readonly state?: State;
  /** Runs a program in a node. Resolves with its trimmed standard output and error. Rejects unless it exits with code 0. */
  exec(node: string, argv: readonly (string | number)[]): Promise<string>;
};

/** The exports of a custom fault's module. Each call runs in a new process. */
export type CustomFault<Options = Record<string, unknown>, State = unknown> = {
  inject(input: FaultInput<Options, State>): State | Promise<State>;
  /** Whether the fault is in effect. Called before, during and after it. */
  verify(input: FaultInput<Options, State>): boolean | Promise<boolean>;
  /** Undoes `inject`, even a failed one. May be called more than once. */
  heal(input: FaultInput<Options, State>): unknown;
};
