import { HistoryError } from "../base/errors.ts";
import { type Column, resized } from "../base/grown.ts";
import { SinkNames } from "./names.ts";
import type { OperationSink, SinkEvent } from "./operation-sink.ts";
import { type FailedCalls, forms, never, type Operations, outcomes } from "./operations.ts";
import { takeApart, type ValueForm } from "./value-form.ts";
import { type Values, ValueTable } from "./values.ts";

/** The `outcome` code of a row that will be dropped because the operation did nothing and saw nothing. */
export const leftOut = 255;

/** Each operation has two events, and both need a position below `never`. */
const operationsMax = 2 ** 30 - 1;
const firstCapacity = 64;
const labels = ["index", "process", "f", "key", "error", "outcome", "node"] as const;
const valueParts = ["inputForm", "inputA", "inputB", "outputForm", "outputA", "outputB"] as const;
const columnNames = [...labels, ...valueParts, "call", "return", "callTime", "returnTime"] as const;

/**
 * Columns that grow. Readers add a row at each call, in the order of calls, write its fields, and at the
 * return write `outcome`, `output`, `error`, `return` and `returnTime`. A row that never returns stays
 * `open`. The arrays are replaced when they grow: read them through the builder each time.
 */
export class OperationsBuilder extends SinkNames implements OperationSink {
  count: number = 0;
  index: Int32Array = new Int32Array(firstCapacity);
  process: Int32Array = new Int32Array(firstCapacity);
  f: Uint8Array = new Uint8Array(firstCapacity);
  key: Int32Array = new Int32Array(firstCapacity);
  inputForm: Uint8Array = new Uint8Array(firstCapacity);
  inputA: Int32Array = new Int32Array(firstCapacity);
  inputB: Int32Array = new Int32Array(firstCapacity);
  outputForm: Uint8Array = new Uint8Array(firstCapacity);
  outputA: Int32Array = new Int32Array(firstCapacity);
  outputB: Int32Array = new Int32Array(firstCapacity);
  error: Uint8Array = new Uint8Array(firstCapacity);
  outcome: Uint8Array = new Uint8Array(firstCapacity);
  call: Int32Array = new Int32Array(firstCapacity);
  return: Int32Array = new Int32Array(firstCapacity);
  callTime: Float64Array = new Float64Array(firstCapacity);
  returnTime: Float64Array = new Float64Array(firstCapacity);
  node: Int16Array = new Int16Array(firstCapacity);

  readonly values: ValueTable = new ValueTable();
  readonly partial: Map<number, unknown> = new Map();
  readonly #taken: ValueForm = { form: 0, a: 0, b: 0 };

  /** Adds an open row without key, argument, times or node, and returns its number. */
  addRow(): number {
    const row = this.count;
    if (row === operationsMax) {
      throw new HistoryError(`expected at most ${operationsMax} operations, got one more`);
    }
    if (row === this.index.length) this.#resize(row * 2);
    this.count = row + 1;
    this.key[row] = -1;
    this.outcome[row] = outcomes.open;
    this.return[row] = never;
    this.callTime[row] = NaN;
    this.returnTime[row] = NaN;
    this.node[row] = -1;
    return row;
  }

  /** Allocates space for `rows` rows in total. Growing a column copies it, which briefly doubles its memory. */
  reserve(rows: number): void {
    const length = Math.min(rows, operationsMax);
    if (length > this.index.length) this.#resize(length);
  }

  onCall(event: SinkEvent): number {
    const row = this.addRow();
    this.index[row] = event.index;
    this.process[row] = event.process;
    this.f[row] = event.f;
    this.key[row] = event.key;
    this.inputForm[row] = event.form;
    this.inputA[row] = event.a;
    this.inputB[row] = event.b;
    this.call[row] = event.position;
    this.callTime[row] = event.time;
    return row;
  }

  onReturn(row: number, event: SinkEvent): void {
    this.outcome[row] = event.outcome;
    this.error[row] = event.error;
    this.return[row] = event.position;
    if (event.position !== never) {
      this.returnTime[row] = event.time;
      this.node[row] = event.node;
    }
    if (event.outcome !== outcomes.ok) {
      this.#keepPartial(row, event);
      return;
    }
    this.outputForm[row] = event.form;
    this.outputA[row] = event.a;
    this.outputB[row] = event.b;
  }

  #keepPartial(row: number, { form, a, b }: ValueForm): void {
    const isEcho = a === this.inputA[row] && b === this.inputB[row];
    // A reader with a table of its own has only integers.
    if (form === forms.none || isEcho || Math.max(a, b) >= this.values.count) return;
    const first = this.values.value(a);
    const result = form === forms.pair ? [first, this.values.value(b)] : first;
    if (Array.isArray(result)) this.partial.set(this.index[row] ?? 0, result);
  }

  setInput(row: number, value: unknown): void {
    takeApart(value, this.values, this.#taken);
    this.inputForm[row] = this.#taken.form;
    this.inputA[row] = this.#taken.a;
    this.inputB[row] = this.#taken.b;
  }

  setOutput(row: number, value: unknown): void {
    takeApart(value, this.values, this.#taken);
    this.outputForm[row] = this.#taken.form;
    this.outputA[row] = this.#taken.a;
    this.outputB[row] = this.#taken.b;
  }

  /** Returns the finished columns without the dropped rows. Pass `values` if the reader has its own table. */
  finish(values: Values = this.values): Operations {
    const failed = this.#failedCalls();
    this.#resize(this.#compact());
    return {
      ...this.#rows(this.count, (column) => column),
      functions: this.functions.list,
      keys: this.keys.list,
      errors: this.errors.list,
      nodes: this.nodes.list,
      values,
      ...(failed === null ? {} : { failed }),
      ...(this.partial.size > 0 && { partial: this.partial }),
    };
  }

  /** Copies the dropped rows. Returns null if no rows were dropped. */
  #failedCalls(): FailedCalls | null {
    const endings = this.outcome.subarray(0, this.count);
    let count = 0;
    for (const outcome of endings) if (outcome === leftOut) count++;
    if (count === 0) return null;
    const rows = new Int32Array(count);
    for (let row = 0, next = 0; next < count; row++)
      if (endings[row] === leftOut) rows[next++] = row;
    const copy = <C extends Column>(column: C): C => {
      const copied = new (column.constructor as new (length: number) => C)(count);
      for (let i = 0; i < count; i++) copied[i] = column[rows[i] ?? 0] ?? 0;
      return copied;
    };
    return { ...this.#rows(count, copy), outcome: new Uint8Array(count).fill(outcomes.refused) };
  }

  #rows(count: number, copy: <C extends Column>(column: C) => C): FailedCalls {
    return {
      count,
      index: copy(this.index),
      process: copy(this.process),
      f: copy(this.f),
      key: copy(this.key),
      input: { form: copy(this.inputForm), a: copy(this.inputA), b: copy(this.inputB) },
      output: { form: copy(this.outputForm), a: copy(this.outputA), b: copy(this.outputB) },
      error: copy(this.error),
      outcome: copy(this.outcome),
      call: copy(this.call),
      return: copy(this.return),
      callTime: copy(this.callTime),
      returnTime: copy(this.returnTime),
      node: copy(this.node),
    };
  }

  /** Moves the remaining rows together and returns their number. */
  #compact(): number {
    let kept = 0;
    const columns = columnNames.map((name) => this[name]);
    for (let row = 0; row < this.count; row++) {
      if (this.outcome[row] === leftOut) continue;
      if (kept !== row) for (const column of columns) column[kept] = column[row] ?? 0;
      kept++;
    }
    this.count = kept;
    return kept;
  }

  #resize(length: number): void {
    const columns = this as Record<(typeof columnNames)[number], Column>;
    for (const name of columnNames) columns[name] = resized(columns[name], length);
  }
}
