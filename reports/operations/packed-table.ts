import { differences, sums } from "./differences.ts";
import type { OperationColumns } from "./operation-columns.ts";
import { columnsOf, listColumns, type NumberColumns } from "./operation-columns.ts";
import { OperationTable } from "./operation-table.ts";

type Packed = Omit<OperationColumns, keyof NumberColumns | "texts"> & {
  readonly columns: readonly number[][];
  readonly texts: readonly string[];
};

/** `listColumns` starts with this many ascending columns. They are delta-encoded, which deflates much better. */
const ascending = 2;

/** Serializes a table as JSON with one list per column. */
export function packTable(table: OperationColumns): string {
  const { dictionary, custom = [], rejections = [], isLanePerClient = false } = table;
  // Round to whole nanoseconds, because fractional deltas would not sum back exactly.
  const rounded = { ...table, call: table.call.map(Math.round), took: table.took.map(Math.round) };
  const columns = listColumns(rounded).map((column, place) =>
    place < ascending ? differences(column) : [...column],
  );
  const texts = Array.from({ length: table.texts.count }, (_, id) => table.texts.text(id));
  return JSON.stringify({
    columns,
    dictionary,
    texts,
    custom,
    rejections,
    isLanePerClient,
  } satisfies Packed);
}

/** The inverse of `packTable`. */
export function unpackTable(text: string): OperationTable {
  const { columns, texts, ...rest } = JSON.parse(text) as Packed;
  const list = columns.map((column, place) => (place < ascending ? sums(column) : column));
  return new OperationTable({
    ...columnsOf(list, list[0]?.length ?? 0),
    ...rest,
    texts: { count: texts.length, text: (id) => texts[id] ?? "null" },
  });
}
