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
  type RecordField,
  refuseMissing,
} from "./columns.ts";
import { type Lane, Lanes } from "./lanes.ts";
import { type Outcome, outcomeOf, outcomeOfWord } from "./outcomes.ts";
import { clockOf, isNoReturn, parseTime, unitOfColumn } from "./times.ts";

export type ObjectOptions = {
  readonly nil?: NilReading | undefined;
  readonly columns?: ColumnNames | undefined;
};

/** How a format turns its cells into values. */
export type CellReader = (cell: unknown, field: RecordField, line: number) => unknown;

/** How a format turns the text of a record into its fields, and these into values. */
type Syntax = { readonly parse: (text: string) => OpFields; readonly readCell?: CellReader };

type Row = { readonly fields: OpFields; readonly line: number };
/** The call of record i is event i, and its return is event `count + i`. An event that never happened has the time NaN. */
type Schedule = {
  readonly times: Float64Array;
  readonly description: string;
  readonly hasKeys: boolean;
};
type Call = {
  readonly client: unknown;
  readonly f: string;
  readonly key: string | null;
  readonly input: unknown;
  readonly type: Outcome;
  readonly output: unknown;
  readonly error: unknown;
  readonly node: unknown;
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
  readonly #parse: Syntax["parse"];
  /** Records stay text until they are needed, because their objects take several times as much memory. */
  readonly #texts: string[] = [];
  readonly #lines: number[] = [];
  readonly #names = new Set<string>();
  #kv: boolean | undefined;
  #arguments: ReadonlySet<unknown> | undefined;

  constructor(
    sink: OperationSink,
    options: ObjectOptions,
    { parse, readCell = (cell) => cell }: Syntax,
  ) {
    this.#parse = parse;
    this.#sink = sink;
    this.#options = options;
    this.#readCell = readCell;
  }

  /** `names` are those of the record's fields. */
  add(text: string, names: readonly string[], line: number): void {
    this.line = line;
    this.#texts.push(text);
    this.#lines.push(line);
    for (const name of names) if (name !== "") this.#names.add(name);
  }

  #rowAt(place: number): Row {
    return { fields: this.#parse(this.#texts[place] ?? ""), line: this.#lines[place] ?? 0 };
  }

  #someRow(holds: (row: Row) => boolean): boolean {
    return this.#lines.some((_, place) => holds(this.#rowAt(place)));
  }

  /** `headerLine` is blamed for a missing column. `onCellsRead` may reject the cells as a whole. Throws `HistoryError`. */
  end(headerLine: number = this.#lines[0] ?? 1, onCellsRead?: () => void): LinesSummary {
    if (this.#lines.length === 0) return { skipped: 0 };
    const names = [...this.#names];
    const holdsOutcomes = (name: string): boolean =>
      !this.#someRow(({ fields, line }) => {
        const cell = this.#readCell(cellOf(fields, name), "status", line) ?? "ok";
        return typeof cell !== "string" || outcomeOfWord(cell) === undefined;
      }) && this.#someRow(({ fields }) => (cellOf(fields, name) ?? null) !== null);
    const given = this.#options.columns ?? {};
    const columns = findColumns(names, given, { line: headerLine, holdsOutcomes });
    const callOf = (row: Row): Call => this.#callOf(row, columns, headerLine);
    const schedule = this.#schedule(columns, callOf, onCellsRead);
    const { notes = [], ...summary } = this.#replay(schedule, callOf);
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
    // An empty cell clears a register, as an empty read finds it cleared.
    const argument = valueIn("input") ?? valueIn("value") ?? (known === "write" ? null : undefined);
    const hasPair = known === "cas" && columns.from !== undefined;
    const input = hasPair ? [valueIn("from") ?? null, valueIn("to") ?? argument ?? null] : argument;
    const result = isRead ? (valueIn("value") ?? (isText ? "" : null)) : input;
    const isData = (output: unknown): boolean => this.#isData(output, columns);
    const type = outcomeOf(cell, { f: known, isRead, line, isData });
    const output = valueIn("output");
    // A read whose result only says ok has its value in the other column.
    const isAck = isRead && columns.value !== undefined && isOkWord(output);
    const key = cell("key") ?? null;
    const written = cellOf(fields, columns.key);
    // As numbers, the cells `1.1` and `1.10` would be one key.
    const name = typeof key === "number" && typeof written === "string" ? written.trim() : key;
    return {
      client: clientOf(cell("process") ?? null),
      f,
      key: typeof name === "string" || name === null ? name : canonicalJson(name),
      input: isRead ? undefined : input,
      type,
      output: type === "ok" ? ((isAck && !isData(output) ? null : output) ?? result) : undefined,
      error: type === "ok" ? undefined : cell("error"),
      node: cell("node"),
    };
  }

  /** A result is a value if its column says so (`Output.Value`), or if some record has it as an argument. */
  #isData(result: unknown, columns: ColumnNames): boolean {
    if (/value$/i.test(columns.output ?? "") && columns.output?.includes(".")) return true;
    this.#arguments ??= new Set(
      this.#lines.flatMap((line, place) => {
        const { fields } = this.#rowAt(place);
        return (["input", "value", "to"] as const).flatMap((field) =>
          this.#readCell(cellOf(fields, columns[field]), field, line),
        );
      }),
    );
    return this.#arguments.has(result);
  }

  /** Whether `append` extends a string, not a list. */
  #isKv({ f }: ColumnNames): boolean {
    this.#kv ??= this.#someRow(({ fields, line }) => {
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

  /** Validates every record, in the order of the file, and keeps only the times. */
  #schedule(columns: ColumnNames, callOf: (row: Row) => Call, onCellsRead?: () => void): Schedule {
    const callUnit = unitOfColumn(columns.call ?? "");
    const returnUnit = unitOfColumn(columns.return ?? "");
    let hasKeys = false;
    const intervals = this.#lines.map((line, place) => {
      const row = this.#rowAt(place);
      const { key, type } = callOf(row);
      hasKeys ||= key !== null;
      const cell = (field: RecordField) =>
        this.#readCell(cellOf(row.fields, columns[field]), field, line);
      const [call, end] = [parseTime(cell("call"), callUnit, line), cell("return")];
      return { call, return: isNoReturn(end) ? null : parseTime(end, returnUnit, line), type };
    });
    onCellsRead?.();
    const { nsOf, description } = clockOf(intervals);
    const times = new Float64Array(2 * intervals.length);
    for (const [place, { call, return: returned, type }] of intervals.entries()) {
      // A failure without a return time had no effect, so any time will do.
      const end = returned ?? (type === "fail" ? call : null);
      times[place] = nsOf(call);
      times[intervals.length + place] = end === null ? NaN : nsOf(end);
    }
    return { times, description, hasKeys };
  }

  #replay({ times, description, hasKeys }: Schedule, callOf: (row: Row) => Call): LinesSummary {
    const count = this.#lines.length;
    const events = new Int32Array(2 * count)
      .map((_, event) => event)
      .filter((event) => !Number.isNaN(times[event]));
    // At equal times, calls stay before returns.
    events.sort((a, b) => (times[a] as number) - (times[b] as number));
    const { nil = "absent" } = this.#options;
    const lines = new OpLines(this.#sink, { keyPlace: hasKeys ? "field" : "nowhere", nil });
    const lanes = new Lanes();
    const inFlight: ({ readonly call: Call; readonly lane: Lane } | undefined)[] = new Array(count);
    let [unknown, hasClients] = [0, false];
    for (const event of events) {
      const place = event % count;
      this.line = this.#lines[place] as number;
      const call = inFlight[place]?.call ?? callOf(this.#rowAt(place));
      const { client, f, key, type, input, output, error, node } = call;
      const lane = inFlight[place]?.lane ?? lanes.take(client);
      const [time, process] = [times[event], lane.process];
      if (event < count)
        lines.add({ f, key, time, process, type: "invoke", value: input }, this.line);
      else lines.add({ f, key, time, process, type, value: output, error, node }, this.line);
      const isOver = event >= count || Number.isNaN(times[count + place]);
      inFlight[place] = isOver ? undefined : { call, lane };
      if (!isOver) continue;
      // Reusing a process for transactions of unknown clients would invent a session.
      lanes.release(lane, type !== "info" && (client !== null || f !== transactionFunction));
      if (type === "info") unknown++;
      hasClients ||= client !== null;
    }
    const notes = [
      description,
      unknown > 0 && `${plural(unknown, "operation")} may or may not have taken effect`,
      lanes.overlaps > 0 &&
        `${plural(lanes.overlaps, "operation")} did not start after the same client's previous return; such operations count as concurrent`,
      !hasClients && "no column names the client, so the client numbers are arbitrary",
    ].filter((note) => note !== false);
    const sourceLines = Array.from(events, (event) => this.#lines[event % count] as number);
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
