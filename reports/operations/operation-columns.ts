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
  /** The errors with which custom operations were rejected. */
  readonly rejections?: readonly string[];
  /** Clients never share a lane. By default, a client takes over the lane of a client that has finished. */
  readonly isLanePerClient?: boolean;
};

/** The columns that hold numbers. */
export type NumberColumns = Omit<
  OperationColumns,
  "dictionary" | "texts" | "custom" | "rejections" | "isLanePerClient"
>;
type Column = Int32Array | Uint8Array | Float64Array;

/** Columns of zeros. */
export function allocate(rows: number): NumberColumns {
  const ints = () => new Int32Array(rows);
  const values = () => ({ form: new Uint8Array(rows), a: ints(), b: ints() });
  return {
    index: ints(),
    process: ints(),
    outcome: new Uint8Array(rows),
    f: ints(),
    key: ints(),
    node: ints(),
    error: ints(),
    call: new Float64Array(rows),
    took: new Float64Array(rows),
    input: values(),
    output: values(),
  };
}

/** Every column, always in the same order. The two ascending columns come first. */
export function listColumns(columns: NumberColumns): Column[] {
  const { index, process, outcome, f, key, node, error, call, took, input, output } = columns;
  const values = [input, output].flatMap(({ form, a, b }) => [form, a, b]);
  return [index, call, took, process, outcome, f, key, node, error, ...values];
}

/** The inverse of `listColumns`, with space for `rows` rows. */
export function columnsOf(list: readonly ArrayLike<number>[], rows: number): NumberColumns {
  const columns = allocate(rows);
  for (const [place, column] of listColumns(columns).entries()) column.set(list[place] ?? []);
  return columns;
}
