/** An invocation with its outcome, as the page shows it. */
export type PairedOperation = {
  /** `index` of the invocation: its name in the report (`#op=1234`). */
  readonly index: number;
  readonly process: number;
  readonly f: string;
  readonly key: string | null;
  /** `undefined` when the call had none. */
  readonly input: unknown;
  /** Value of the completion; `undefined` when there was none. */
  readonly output: unknown;
  /** `info` also stands for an invocation without a recorded completion. */
  readonly outcome: Outcome;
  readonly error: string | null;
  /** A custom operation has `Op.rejected`. The errors of the built-in models speak for themselves. */
  readonly isRejected?: true;
  readonly node: string | null;
  /** For explanations: the node that responded, if it only passed the request on. `node` is then null. */
  readonly gateway?: string;
  /** For explanations: a put that Whitewater did not send, because its own read returned another version. */
  readonly isUnsent?: true;
  /** For explanations: the shard of the key at that time. */
  readonly shard?: string;
  /** Nanoseconds since the run began. */
  readonly call: number;
  /** Null when no completion was recorded. */
  readonly return: number | null;
  /** No built-in model has this operation, so its name and arguments may mean anything. */
  readonly isCustom?: true;
};

/** An operation with its timeline lane. */
export type LaidOperation = PairedOperation & { readonly lane: number };

/** Indexed by the codes in the `outcome` column. */
export const outcomes = ["ok", "fail", "info"] as const;
export type Outcome = (typeof outcomes)[number];
