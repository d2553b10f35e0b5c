/** A paired invocation and completion, as the search sees it. */
export type Operation = {
  /** `index` of the invocation in the history. */
  readonly index: number;
  readonly process: number;
  readonly f: string;
  readonly key?: string;
  /** Argument, from the invocation. */
  readonly input: unknown;
  /**
   * The result, from an `ok` completion. An `open` operation has one only if a certificate relaxed it. In that case `step`
   * lets it have either the effect that it had with this result, or no effect.
   */
  readonly output?: unknown;
  /** `error` of the completion: for `fail`, an observation (`ErrVersion`, `ErrNoKey`). */
  readonly error?: string;
  /**
   * `ok`: took effect between call and return. `refused`: a `fail` that observed the state. `maybe`: took effect before its
   * return or never (ErrMaybe). `open`: may take effect at any time after its call, or never. Operations that certainly did
   * nothing and saw nothing are dropped.
   */
  readonly outcome: "ok" | "refused" | "maybe" | "open";
  /** Position of the invocation and of the completion in the history; `return` is Infinity if open. */
  readonly call: number;
  readonly return: number;
};
