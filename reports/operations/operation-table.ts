import { firstPlace } from "../first-place.ts";
import { compareNodes } from "../nodes/node-order.ts";
import { layLanes } from "./client-lanes.ts";
import { type LaidOperation, outcomes } from "./operation.ts";
import type { OperationColumns } from "./operation-columns.ts";
import { type Texts, type ValueColumns, valueAt } from "./value-columns.ts";

/** A run's operations, stored in columns with rows in call order. Objects are created only on request. Immutable. */
export class OperationTable implements OperationColumns {
  readonly size: number;
  readonly index: Int32Array;
  readonly process: Int32Array;
  readonly outcome: Uint8Array;
  readonly f: Int32Array;
  readonly key: Int32Array;
  readonly node: Int32Array;
  readonly error: Int32Array;
  readonly call: Float64Array;
  readonly took: Float64Array;
  readonly input: ValueColumns;
  readonly output: ValueColumns;
  readonly dictionary: readonly string[];
  readonly texts: Texts;
  readonly custom: readonly string[];
  readonly rejections: readonly string[];
  readonly isLanePerClient: boolean;
  /** The timeline lane of each row. Operations in one lane never overlap. */
  readonly lane: Int32Array;
  readonly laneCount: number;
  #laneRows: readonly Int32Array[] | undefined;
  /** Null if the column itself is sorted and can be searched. */
  #rowByIndex: ReadonlyMap<number, number> | null | undefined;
  #codes: ReadonlyMap<string, number> | undefined;

  constructor(columns: OperationColumns) {
    this.size = columns.index.length;
    this.index = columns.index;
    this.process = columns.process;
    this.outcome = columns.outcome;
    this.f = columns.f;
    this.key = columns.key;
    this.node = columns.node;
    this.error = columns.error;
    this.call = columns.call;
    this.took = columns.took;
    this.input = columns.input;
    this.output = columns.output;
    this.dictionary = columns.dictionary;
    this.texts = columns.texts;
    this.custom = columns.custom ?? [];
    this.rejections = columns.rejections ?? [];
    this.isLanePerClient = columns.isLanePerClient ?? false;
    const { lane, laneCount } = layLanes(columns);
    this.lane = lane;
    this.laneCount = laneCount;
  }

  /** Returns a new object for a row from 0 to `size` - 1. Throws `RangeError` for other rows. */
  at(row: number): LaidOperation {
    const call = this.call[row];
    const took = this.took[row];
    if (call === undefined || took === undefined) {
      throw new RangeError(`no row ${row}, expected 0..${this.size - 1}`);
    }
    const f = this.word(this.f[row]) ?? "";
    return {
      index: this.index[row] ?? 0,
      process: this.process[row] ?? 0,
      lane: this.lane[row] ?? 0,
      f,
      key: this.word(this.key[row]),
      input: valueAt(this.input, this.texts, row),
      output: valueAt(this.output, this.texts, row),
      ...this.outcomeAt(row),
      node: this.word(this.node[row]),
      call,
      return: took < 0 ? null : call + took,
      ...(this.custom.includes(f) && { isCustom: true }),
    };
  }

  /** How a row ended, without the cost of reading its values. */
  outcomeAt(row: number): Pick<LaidOperation, "outcome" | "error" | "isRejected"> {
    const outcome = outcomes[this.outcome[row] ?? 2] ?? "info";
    const error = this.word(this.error[row]);
    const isRejected = outcome === "fail" && this.rejections.includes(error ?? "");
    return { outcome, error, ...(isRejected && { isRejected }) };
  }

  /** The row of the invocation with this `index`, or -1. */
  rowOf(index: number): number {
    // Compute only once, because null is a valid cached result.
    if (this.#rowByIndex === undefined) {
      this.#rowByIndex = isAscending(this.index) ? null : placesOf(this.index);
    }
    if (this.#rowByIndex !== null) return this.#rowByIndex.get(index) ?? -1;
    const row = firstPlace(this.size, (place) => (this.index[place] as number) >= index);
    return this.index[row] === index ? row : -1;
  }

  /** The operation whose invocation has this `index`. */
  find(index: number): LaidOperation | undefined {
    const row = this.rowOf(index);
    return row === -1 ? undefined : this.at(row);
  }

  /** When a row ends: its return, or `Infinity` when no completion was recorded. */
  endOf(row: number): number {
    const took = this.took[row] as number;
    return took < 0 ? Infinity : (this.call[row] as number) + took;
  }

  /** The first row called at `ns` or later; `size` when there is none. */
  firstCallAt(ns: number): number {
    return firstPlace(this.size, (row) => (this.call[row] as number) >= ns);
  }

  /** The rows of a lane in ascending order. Empty for a lane that does not exist. */
  laneRows(lane: number): Int32Array {
    this.#laneRows ??= groupByLane(this.lane, this.laneCount);
    return this.#laneRows[lane] ?? new Int32Array(0);
  }

  /** The position of a string in `dictionary`, or -1 if no operation has it. */
  codeOf(text: string): number {
    this.#codes ??= placesOf(this.dictionary);
    return this.#codes.get(text) ?? -1;
  }

  /** The distinct strings of a coded column, in natural order (k2 before k10). */
  words(column: Int32Array): string[] {
    return [...new Set(column)].flatMap((code) => this.word(code) ?? []).sort(compareNodes);
  }

  /** The text of a code; null for -1. */
  word(code: number | undefined): string | null {
    return this.dictionary[code ?? -1] ?? null;
  }
}

function groupByLane(lane: Int32Array, laneCount: number): Int32Array[] {
  const counts = new Int32Array(laneCount);
  for (const one of lane) counts[one] = (counts[one] as number) + 1;
  const rows = Array.from(counts, (count) => new Int32Array(count));
  const filled = new Int32Array(laneCount);
  for (let row = 0; row < lane.length; row++) {
    const one = lane[row] as number;
    const place = filled[one] as number;
    (rows[one] as Int32Array)[place] = row;
    filled[one] = place + 1;
  }
  return rows;
}

/** Only a damaged history has indices that are not ascending. */
function isAscending(column: Int32Array): boolean {
  return column.every((index, row) => row === 0 || index > (column[row - 1] as number));
}

/** Maps each item to the position of its first occurrence. */
function placesOf<T>(items: Iterable<T>): ReadonlyMap<T, number> {
  const places = new Map<T, number>();
  let place = 0;
  for (const item of items) {
    if (!places.has(item)) places.set(item, place);
    place++;
  }
  return places;
}
