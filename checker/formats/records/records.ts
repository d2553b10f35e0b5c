import { refuse } from "../../base/errors.ts";
import { canonicalJson } from "../../base/json.ts";
import { plural } from "../../base/plural.ts";
import { transactionFunction } from "../../contracts/refuse-foreign.ts";
import type { OperationSink } from "../../history/operation-sink.ts";
import { refuseInexact } from "../json-values.ts";
import { isTransaction } from "../loose-transactions.ts";
import { nameOf, type OpFields } from "../op-fields.ts";
import { type LinesSummary, type NilReading, OpLines } from "../op-lines.ts";
import {
  type ColumnNames,
  cellOf,
  findColumns,
  namesOf,
  type RecordField,
  refuseMissing,
} from "./columns.ts";
import { type Lane, Lanes } from "./lanes.ts";
import { type Outcome, outcomeOf, outcomeOfWord } from "./outcomes.ts";
import { clockOf, type Interval, isNoReturn, parseTime, unitOfColumn } from "./times.ts";

export type ObjectOptions = {
  readonly nil?: NilReading | undefined;
  readonly columns?: ColumnNames | undefined;
};

/** How a format turns its cells into values. */
export type CellReader = (cell: unknown, field: RecordField, line: number) => unknown;

type Row = { readonly fields: OpFields; readonly line: number };
type Call = Interval & {
  readonly line: number;
  readonly client: unknown;
  readonly common: OpFields;
  readonly input: unknown;
  readonly ending: OpFields & { readonly type: Outcome };
  lane?: Lane;
};

/** The functions whose `value` is a result. For all others, it is the argument. */
const reads: ReadonlySet<unknown> = new Set(["read", "get", "dequeue", "drain", "generate"]);

/**
 * Converts records of whole operations, in any order, to invocations and completions in time order. As in Porcupine,
 * operations whose times touch are concurrent. Nothing reaches the sink before `end`.
 */
export class Records {
  /** The line of the current record. */
  line = 0;
  readonly #sink: OperationSink;
  readonly #options: ObjectOptions;
  readonly #readCell: CellReader;
  readonly #rows: Row[] = [];
  readonly #names = new Set<string>();
  #kv: boolean | undefined;
  #arguments: ReadonlySet<unknown> | undefined;

  constructor(sink: OperationSink, options: ObjectOptions, readCell: CellReader = (cell) => cell) {
    this.#sink = sink;
    this.#options = options;
    this.#readCell = readCell;
  }

  add(fields: OpFields, line: number): void {
    this.line = line;
    this.#rows.push({ fields, line });
    for (const name of namesOf(fields)) this.#names.add(name);
  }

  /** `headerLine` is blamed for a missing column. `onCellsRead` may reject the cells as a whole. Throws `HistoryError`. */
  end(headerLine: number = this.#rows[0]?.line ?? 1, onCellsRead?: () => void): LinesSummary {
    if (this.#rows.length === 0) return { skipped: 0 };
    const names = [...this.#names];
    const holdsOutcomes = (name: string): boolean =>
      this.#rows.every(({ fields, line }) => {
        const cell = this.#readCell(cellOf(fields, name), "status", line) ?? "ok";
        return typeof cell === "string" && outcomeOfWord(cell) !== undefined;
      }) && this.#rows.some(({ fields }) => (cellOf(fields, name) ?? null) !== null);
    const given = this.#options.columns ?? {};
    const columns = findColumns(names, given, { line: headerLine, holdsOutcomes });
    const calls = this.#rows.map((row) => this.#callOf(row, columns, headerLine));
    onCellsRead?.();
    const { notes = [], ...summary } = this.#replay(calls);
    return { ...summary, notes: [describeColumns(columns, names), ...notes] };
  }

  #callOf({ fields, line }: Row, columns: ColumnNames, headerLine: number): Call {
    const cell = (field: RecordField): unknown =>
      this.#readCell(cellOf(fields, columns[field]), field, line);
    const isSteps = columns.f === undefined && isTransaction(cell("input") ?? cell("value"));
    if (columns.f === undefined && !isSteps) refuseMissing("f", [...this.#names], headerLine);
    const f = isSteps ? transactionFunction : this.#functionOf(cell("f"), line);
    const known = this.#sink.knownAs === undefined ? f : this.#sink.knownAs(f);
    const isRead = reads.has(known);
    // Otherwise every read would seem to return null, or every write to store it.
    const own = isRead ? columns.output : known === "write" || known === "put" ? columns.input : "";
    if ((own ?? columns.value) === undefined) {
      refuseMissing("value", [...this.#names], headerLine);
    }
    // The values of the `kv` model are strings, whatever they look like.
    const isText =
      known === "get" || known === "put" || (known === "append" && this.#isKv(columns));
    const valueIn = (field: RecordField): unknown => {
      const value = cell(field) ?? undefined;
      refuseInexact(value, line);
      if (!isText || typeof value === "object" || value === undefined) return value;
      return String(cellOf(fields, columns[field]));
    };
    const argument = valueIn("input") ?? valueIn("value");
    const hasPair = known === "cas" && columns.from !== undefined;
    const input = hasPair ? [valueIn("from") ?? null, valueIn("to") ?? argument ?? null] : argument;
    const result = isRead ? (valueIn("value") ?? (isText ? "" : null)) : input;
    const isData = (output: unknown): boolean => this.#isData(output, columns);
    const type = outcomeOf(cell, { f: known, isRead, line, isData });
    const output = valueIn("output");
    // A read whose result only says ok has its value in the other column.
    const isAck = isRead && columns.value !== undefined && isOkWord(output);
    const time = (field: "call" | "return") =>
      parseTime(cell(field), unitOfColumn(columns[field] ?? ""), line);
    const key = cell("key") ?? null;
    const keyText = typeof key === "string" || key === null ? key : canonicalJson(key);
    return {
      line,
      call: time("call"),
      return: isNoReturn(cell("return")) ? null : time("return"),
      client: clientOf(cell("process") ?? null),
      common: { f, key: isSteps ? null : keyText },
      input: isRead ? undefined : input,
      ending: {
        type,
        value: type === "ok" ? ((isAck && !isData(output) ? null : output) ?? result) : undefined,
        error: type === "ok" ? undefined : cell("error"),
        node: cell("node"),
      },
    };
  }

  /** A result is a value if its column says so (`Output.Value`), or if some record has it as an argument. */
  #isData(result: unknown, columns: ColumnNames): boolean {
    if (/value$/i.test(columns.output ?? "") && columns.output?.includes(".")) return true;
    this.#arguments ??= new Set(
      this.#rows.flatMap(({ fields, line }) =>
        (["input", "value", "to"] as const).flatMap((field) =>
          this.#readCell(cellOf(fields, columns[field]), field, line),
        ),
      ),
    );
    return this.#arguments.has(result);
  }

  /** Whether `append` extends a string, not a list. */
  #isKv({ f }: ColumnNames): boolean {
    this.#kv ??= this.#rows.some(({ fields, line }) => {
      const name = this.#functionOf(cellOf(fields, f), line);
      return (this.#sink.knownAs?.(name) ?? name) === "get";
    });
    return this.#kv;
  }

  /** `Put` is `put`, unless the user has mapped that spelling. A number is a name too, for Go's constants. */
  #functionOf(cell: unknown, line: number): string {
    const name =
      typeof cell === "number" || typeof cell === "boolean" ? `${cell}` : nameOf(cell).trim();
    if (name === "") refuse(line, "expected the name of a function, such as read, got none");
    return this.#sink.knownAs === undefined || this.#sink.knownAs(name) === name
      ? name.toLowerCase()
      : name;
  }

  #replay(calls: readonly Call[]): LinesSummary {
    const clock = clockOf(calls);
    const events = calls.flatMap((call) => {
      const start = { call, isReturn: 0, time: clock.nsOf(call.call) };
      // A failure without a return time had no effect, so any time will do.
      const end = call.return ?? (call.ending.type === "fail" ? call.call : null);
      return end === null ? [start] : [start, { call, isReturn: 1, time: clock.nsOf(end) }];
    });
    events.sort((a, b) => a.time - b.time || a.isReturn - b.isReturn);
    const hasKeys = calls.some(({ common }) => common["key"] !== null);
    const { nil = "absent" } = this.#options;
    const lines = new OpLines(this.#sink, { keyPlace: hasKeys ? "field" : "nowhere", nil });
    const lanes = new Lanes();
    for (const { call, isReturn, time } of events) {
      const { line, common, client, ending } = call;
      this.line = line;
      call.lane ??= lanes.take(client);
      const own = isReturn ? ending : { type: "invoke", value: call.input };
      lines.add({ ...common, ...own, time, process: call.lane.process }, line);
      // Reusing a process for transactions of unknown clients would invent a session.
      const isOwn = client !== null || common["f"] !== transactionFunction;
      if (isReturn || (call.return === null && ending.type === "info")) {
        lanes.release(call.lane, isOwn && ending.type !== "info");
      }
    }
    const unknown = calls.filter(({ ending }) => ending.type === "info").length;
    const hasClients = calls.some(({ client }) => client !== null);
    const notes = [
      clock.description,
      unknown > 0 && `${plural(unknown, "operation")} may or may not have taken effect`,
      lanes.overlaps > 0 &&
        `${plural(lanes.overlaps, "call")} did not start after the same client's previous return; such operations count as concurrent`,
      !hasClients && "no column names the client, so the client numbers are arbitrary",
    ].filter((note) => note !== false);
    const sourceLines = events.map(({ call }) => call.line);
    return { ...lines.summary, notes, sourceLines, hasClients };
  }
}

function isOkWord(cell: unknown): boolean {
  return typeof cell === "string" && outcomeOfWord(cell) === "ok";
}

/** `"3"` is client 3. */
function clientOf(cell: unknown): unknown {
  if (typeof cell === "string" && /^(?:0|[1-9]\d{0,8})$/.test(cell)) return Number(cell);
  return typeof cell === "object" && cell !== null ? canonicalJson(cell) : cell;
}

function describeColumns(columns: ColumnNames, names: readonly string[]): string {
  const used = Object.values(columns);
  const isUsed = (name: string): boolean =>
    used.some((one) => one === name || one.startsWith(`${name}.`) || name.startsWith(`${one}.`));
  const unused = names.filter((name) => !isUsed(name));
  const pairs = Object.entries(columns).map(([field, name]) => `${field}=${name}`);
  const rest = unused.length === 0 ? "" : `; ignored ${unused.join(", ").slice(0, 200)}`;
  return `each record is one operation, with the columns ${pairs.join(", ")}${rest}`;
}
