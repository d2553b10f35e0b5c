import type { OperationTable } from "../../operations/operation-table.ts";

// Lets a link such as `#op=1234` name either line of an operation. The table stores only the index of each call.

/**
 * Maps a history line to the `index` of its operation. The line is either a call or a completion, and completions between two
 * calls appear in time order. Returns `index` unchanged if the owner is ambiguous, as with nemesis lines or simultaneous
 * completions.
 */
export function ownerOfLine(table: OperationTable, index: number): number {
  if (table.rowOf(index) !== -1) return index;
  const { before, after } = callsAround(table, index);
  if (before === -1) return index;
  const from = table.call[before] as number;
  const to = after === -1 ? Number.POSITIVE_INFINITY : (table.call[after] as number);
  const rows: number[] = [];
  for (let row = 0; row < table.size; row++) {
    const end = table.endOf(row);
    if (end >= from && end <= to && end !== Number.POSITIVE_INFINITY) rows.push(row);
  }
  const first = (table.index[before] as number) + 1;
  const isCertain = after === -1 || rows.length === (table.index[after] as number) - first;
  rows.sort((a, b) => table.endOf(a) - table.endOf(b));
  const place = index - first;
  const end = endAt(table, rows[place]);
  const isAlone = end !== endAt(table, rows[place - 1]) && end !== endAt(table, rows[place + 1]);
  return isCertain && isAlone && end !== null
    ? (table.index[rows[place] as number] as number)
    : index;
}

function endAt(table: OperationTable, row: number | undefined): number | null {
  return row === undefined ? null : table.endOf(row);
}

/** The rows of the last call before a line and of the first one after it; -1 where there is none. */
function callsAround(table: OperationTable, index: number): { before: number; after: number } {
  let before = -1;
  let after = -1;
  for (let row = 0; row < table.size; row++) {
    const one = table.index[row] as number;
    if (one < index && (before === -1 || one > (table.index[before] as number))) before = row;
    if (one > index && (after === -1 || one < (table.index[after] as number))) after = row;
  }
  return { before, after };
}
