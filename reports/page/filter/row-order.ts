import type { OperationTable } from "../../operations/operation-table.ts";

/** What the table of operations can be sorted by; `op` and `time` are the order of the calls. */
const sortColumns = [
  "op",
  "time",
  "client",
  "f",
  "key",
  "node",
  "outcome",
  "error",
  "took",
] as const;
export type SortColumn = (typeof sortColumns)[number];

export function isSortColumn(text: string): text is SortColumn {
  return (sortColumns as readonly string[]).includes(text);
}

/** The table columns that sorting uses. */
export type OrderSource = Pick<
  OperationTable,
  "size" | "process" | "outcome" | "f" | "key" | "node" | "error" | "took" | "dictionary"
>;

/**
 * Radix-sorts rows that are in call order, in place. Equal rows stay in call order, even if `isDescending`. Rows without a
 * key, node, error or completion come last.
 */
export function sortRows(
  rows: Int32Array,
  table: OrderSource,
  by: SortColumn,
  isDescending: boolean,
): void {
  if (by === "op" || by === "time") {
    if (isDescending) rows.reverse();
    return;
  }
  const key = keyOf(table, by);
  let max = 0;
  for (const row of rows) max = Math.max(max, key(row));
  const keys = Float64Array.from(rows, (row) => {
    const found = key(row);
    // Missing values sort last in both directions.
    if (found < 0) return max + 1;
    return isDescending ? max - found : found;
  });
  sortByDigits(rows, keys, max + 1);
}

/** Returns an integer sort key for each row. A negative key means that the value is missing. */
function keyOf(
  table: OrderSource,
  by: Exclude<SortColumn, "op" | "time">,
): (row: number) => number {
  switch (by) {
    case "client":
      return (row) => table.process[row] as number;
    case "outcome":
      return (row) => table.outcome[row] as number;
    case "took":
      return (row) => Math.floor(table.took[row] as number);
    default: {
      const ranks = ranksOf(table.dictionary);
      const column = table[by];
      return (row) => ranks[column[row] as number] ?? -1;
    }
  }
}

/** The rank of each string in natural order (k2 before k10). */
function ranksOf(dictionary: readonly string[]): Int32Array {
  const { compare } = new Intl.Collator("en", { numeric: true });
  const order = dictionary.map((_, code) => code);
  order.sort((a, b) => compare(dictionary[a] ?? "", dictionary[b] ?? ""));
  const ranks = new Int32Array(dictionary.length);
  for (const [rank, code] of order.entries()) ranks[code] = rank;
  return ranks;
}

const radix = 1 << 11;

function sortByDigits(rows: Int32Array, keys: Float64Array, max: number): void {
  let fromRows = rows;
  let fromKeys = keys;
  let toRows: Int32Array = new Int32Array(rows.length);
  let toKeys: Float64Array = new Float64Array(rows.length);
  for (let scale = 1; scale <= max; scale *= radix) {
    const digit = (key: number) => Math.floor(key / scale) % radix;
    const places = new Int32Array(radix + 1);
    for (const key of fromKeys) {
      const next = digit(key) + 1;
      places[next] = (places[next] as number) + 1;
    }
    for (let at = 1; at <= radix; at++)
      places[at] = (places[at] as number) + (places[at - 1] as number);
    for (let at = 0; at < fromKeys.length; at++) {
      const key = fromKeys[at] as number;
      const place = places[digit(key)] as number;
      places[digit(key)] = place + 1;
      toKeys[place] = key;
      toRows[place] = fromRows[at] as number;
    }
    [fromRows, toRows] = [toRows, fromRows];
    [fromKeys, toKeys] = [toKeys, fromKeys];
  }
  if (fromRows !== rows) rows.set(fromRows);
}
