import { differences, sums } from "./differences.ts";
import type { OperationColumns } from "./operation-columns.ts";
import { OperationTable } from "./operation-table.ts";
import type { ValueColumns } from "./value-columns.ts";

type NumberColumn = Exclude<
  keyof OperationColumns,
  "input" | "output" | "dictionary" | "texts" | "custom" | "isLanePerClient"
>;

type Packed = Readonly<Record<NumberColumn, number[]>> & {
  readonly input: PackedValues;
  readonly output: PackedValues;
  readonly dictionary: readonly string[];
  readonly texts: readonly string[];
  readonly custom: readonly string[];
  readonly isLanePerClient: boolean;
};

type PackedValues = { readonly [Name in keyof ValueColumns]: number[] };

/** Serializes a table as JSON with one list per column. Ascending columns are delta-encoded, which deflates much better. */
export function packTable(table: OperationColumns): string {
  const { index, process, outcome, f, key, node, error, call, took, dictionary, texts } = table;
  const packed: Packed = {
    index: differences(index),
    // Round to whole nanoseconds, because fractional deltas would not sum back exactly.
    call: differences(call.map(Math.round)),
    took: Array.from(took.map(Math.round)),
    process: [...process],
    outcome: [...outcome],
    f: [...f],
    key: [...key],
    node: [...node],
    error: [...error],
    input: packValues(table.input),
    output: packValues(table.output),
    dictionary,
    texts: Array.from({ length: texts.count }, (_, id) => texts.text(id)),
    custom: table.custom ?? [],
    isLanePerClient: table.isLanePerClient ?? false,
  };
  return JSON.stringify(packed);
}

/** The inverse of `packTable`. */
export function unpackTable(text: string): OperationTable {
  const packed = JSON.parse(text) as Packed;
  const { texts } = packed;
  return new OperationTable({
    index: Int32Array.from(sums(packed.index)),
    call: Float64Array.from(sums(packed.call)),
    took: Float64Array.from(packed.took),
    process: Int32Array.from(packed.process),
    outcome: Uint8Array.from(packed.outcome),
    f: Int32Array.from(packed.f),
    key: Int32Array.from(packed.key),
    node: Int32Array.from(packed.node),
    error: Int32Array.from(packed.error),
    input: unpackValues(packed.input),
    output: unpackValues(packed.output),
    dictionary: packed.dictionary,
    texts: { count: texts.length, text: (id) => texts[id] ?? "null" },
    custom: packed.custom,
    isLanePerClient: packed.isLanePerClient,
  });
}

function packValues({ form, a, b }: ValueColumns): PackedValues {
  return { form: [...form], a: [...a], b: [...b] };
}

function unpackValues({ form, a, b }: PackedValues): ValueColumns {
  return { form: Uint8Array.from(form), a: Int32Array.from(a), b: Int32Array.from(b) };
}
