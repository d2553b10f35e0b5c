import type { Op, OperationSink, SinkEvent } from "porcupine-ts";
import { Names, outcomes as readOutcomes, takeApart, ValueTable } from "porcupine-ts/internal";
import { outcomes } from "./operation.ts";
import { allocate, columnsOf, listColumns, type NumberColumns } from "./operation-columns.ts";
import { OperationTable } from "./operation-table.ts";

const namesMax = 2 ** 30;
const codes = { ok: outcomes.indexOf("ok"), fail: outcomes.indexOf("fail") } as const;
const unknownOutcome = outcomes.indexOf("info");

/**
 * Builds a table from the calls and returns of a history.
 *
 * `add` takes ops one at a time and pairs each invocation with the next completion of its process. Unlike the checker, it is
 * tolerant, so that a damaged history can still be viewed. A completion without an invocation is skipped. As an
 * `OperationSink`, it accepts operations that a reader has already paired.
 */
export class TableBuilder implements OperationSink {
  readonly functions: Names = new Names(namesMax);
  readonly keys: Names = new Names(namesMax);
  readonly errors: Names = new Names(namesMax, [""]);
  readonly nodes: Names = new Names(namesMax);
  readonly values: ValueTable = new ValueTable();
  /** The names of the custom operations. */
  readonly custom: Set<string> = new Set();
  readonly rejections: Set<string> = new Set();
  #size = 0;
  #columns = allocate(1024);
  readonly #openByProcess = new Map<number, number>();
  readonly #event: SinkEvent = {
    index: 0,
    position: 0,
    time: 0,
    process: 0,
    f: 0,
    key: -1,
    form: 0,
    a: 0,
    b: 0,
    outcome: 0,
    error: 0,
    node: -1,
  };

  /** Adds a history line, in journal order. Nemesis lines are ignored. */
  add(op: Op): void {
    if (op.process === "nemesis") return;
    const event = this.#event;
    event.time = op.time;
    event.node = op.node === undefined ? -1 : this.nodes.intern(op.node);
    takeApart(op.value, this.values, event);
    if (op.type === "invoke") {
      if (op.custom !== undefined) this.custom.add(op.f);
      event.index = op.index;
      event.process = op.process;
      event.f = this.functions.intern(op.f);
      event.key = op.key === undefined ? -1 : this.keys.intern(op.key);
      this.#openByProcess.set(op.process, this.onCall(event));
      return;
    }
    const row = this.#openByProcess.get(op.process);
    if (row === undefined) return;
    this.#openByProcess.delete(op.process);
    if (op.rejected) this.rejections.add(op.error ?? "");
    event.error = op.error === undefined ? 0 : this.errors.intern(op.error);
    this.#complete(row, event, op.type === "info" ? unknownOutcome : codes[op.type]);
  }

  onCall(event: SinkEvent): number {
    const row = this.#size++;
    if (row === this.#columns.index.length)
      this.#columns = columnsOf(listColumns(this.#columns), 2 * row);
    const columns = this.#columns;
    columns.index[row] = event.index;
    columns.process[row] = event.process;
    columns.f[row] = event.f;
    columns.key[row] = event.key;
    columns.node[row] = event.node;
    columns.call[row] = event.time;
    columns.took[row] = -1;
    columns.outcome[row] = unknownOutcome;
    columns.input.form[row] = event.form;
    columns.input.a[row] = event.a;
    columns.input.b[row] = event.b;
    return row;
  }

  onReturn(row: number, event: SinkEvent): void {
    const { outcome } = event;
    const isUnknown = outcome === readOutcomes.maybe || outcome === readOutcomes.open;
    const known = outcome === readOutcomes.ok ? codes.ok : codes.fail;
    this.#complete(row, event, isUnknown ? unknownOutcome : known);
  }

  #complete(row: number, event: SinkEvent, outcome: number): void {
    const columns = this.#columns;
    columns.outcome[row] = outcome;
    columns.error[row] = event.error;
    columns.took[row] = Math.max(0, event.time - (columns.call[row] as number));
    if (event.node !== -1) columns.node[row] = event.node;
    columns.output.form[row] = event.form;
    columns.output.a[row] = event.a;
    columns.output.b[row] = event.b;
  }

  /** Returns the table. Nothing can be added afterwards. */
  finish(): OperationTable {
    const own = inCallOrder(this.#columns, this.#size);
    const dictionary = new Names(namesMax);
    const translate = (column: Int32Array, names: Names, none: number) => {
      const translated = names.list.map((name) => dictionary.intern(name));
      return column.map((id) => (id === none ? -1 : (translated[id] as number)));
    };
    return new OperationTable({
      ...own,
      f: translate(own.f, this.functions, -1),
      key: translate(own.key, this.keys, -1),
      node: translate(own.node, this.nodes, -1),
      error: translate(own.error, this.errors, 0),
      dictionary: dictionary.list,
      texts: this.values,
      custom: [...this.custom],
      rejections: [...this.rejections],
    });
  }
}

/** The first `size` rows. Journal order is call order, unless time ran backwards in a damaged history. Those rows are sorted. */
function inCallOrder(columns: NumberColumns, size: number): NumberColumns {
  const used = listColumns(columns).map((column) => column.subarray(0, size));
  const call = columns.call.subarray(0, size);
  const isSorted = call.every((time, row) => row === 0 || time >= (call[row - 1] as number));
  if (isSorted) return columnsOf(used, size);
  const order = [...call.keys()].sort((a, b) => (call[a] as number) - (call[b] as number));
  const sorted = used.map((column) => column.map((_, row) => column[order[row] ?? 0] as number));
  return columnsOf(sorted, size);
}

/** The table of a history that is in memory. */
export function tableOf(ops: Iterable<Op>): OperationTable {
  const builder = new TableBuilder();
  for (const op of ops) builder.add(op);
  return builder.finish();
}
