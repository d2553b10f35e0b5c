import type { Texts, ValueColumns } from "./value-columns.ts";

/** The columns of a table, each with one entry per row. Rows are in call order. */
export type OperationColumns = {
  /** `index` of the invocation. */
  readonly index: Int32Array;
  readonly process: Int32Array;
  /** Position in `outcomes`. */
  readonly outcome: Uint8Array;
  /** Position in `dictionary`. */
  readonly f: Int32Array;
  /** Positions in `dictionary`, -1 for none. */
  readonly key: Int32Array;
  readonly node: Int32Array;
  readonly error: Int32Array;
  /** Nanoseconds since the run began, ascending. */
  readonly call: Float64Array;
  /** Nanoseconds from call to return; -1 when no completion was recorded. */
  readonly took: Float64Array;
  readonly input: ValueColumns;
  readonly output: ValueColumns;
  /** Distinct strings. */
  readonly dictionary: readonly string[];
  readonly texts: Texts;
  /** The names of the custom operations. */
  readonly custom?: readonly string[];
  /** Clients never share a lane. By default, a client takes over the lane of a client that has finished. */
  readonly isLanePerClient?: boolean;
};
