import { refuse } from "../../base/errors.ts";
import { parseJsonOr } from "../../base/json.ts";
import { plural } from "../../base/plural.ts";
import type { HistoryReader, OperationSink, ReadSummary } from "../../history/operation-sink.ts";
import { quoteLongIntegers } from "../json-values.ts";
import { halfWritten, TextLines } from "../lines.ts";
import type { OpFields } from "../op-fields.ts";
import { type ColumnNames, hasCallTime, type RecordField, refuseMissing } from "./columns.ts";
import { type ObjectOptions, Records } from "./records.ts";
import { SpreadsheetTimes } from "./spreadsheet-times.ts";

const delimiters = [",", ";", "\t", "|"];
/** The header is among this many first lines. */
const titleLinesMax = 50;

/** Splits a row as in RFC 4180, and trims the cells. Returns null if a quote is still open. */
function cellsOf(text: string, delimiter: string): string[] | null {
  const cells: string[] = [];
  for (let at = 0; at <= text.length;) {
    while (text[at] === " ") at++;
    let quoted = "";
    for (let isFirst = true; text[at] === '"'; isFirst = false) {
      const close = text.indexOf('"', at + 1);
      if (close === -1) return null;
      quoted += text.slice(isFirst ? at + 1 : at, close);
      at = close + 1;
    }
    const next = text.indexOf(delimiter, at);
    const end = next === -1 ? text.length : next;
    cells.push(quoted + text.slice(at, end).trim());
    at = end + 1;
  }
  return cells;
}

type Header = { readonly names: readonly string[]; readonly delimiter: string };

/** Reads a line as a header: at least three names and nothing else. */
function headerIn(text: string): Header | undefined {
  const isName = (cell: string): boolean => /^[#_\s]*\p{L}[^{}]{0,60}$/u.test(cell) || cell === "#";
  return delimiters
    .map((delimiter) => ({ delimiter, names: cellsOf(text, delimiter) ?? [] }))
    .sort((a, b) => b.names.length - a.names.length)
    .find(({ names }) => {
      const filled = names.filter((name) => name !== "");
      return filled.length >= 3 && filled.every(isName);
    });
}

export function isLikeCsv(lines: readonly string[]): boolean {
  return lines.slice(0, titleLinesMax).some((line) => headerIn(line) !== undefined);
}

/** Reads a table with a header and one operation in each row (see `Records`). Lines above the header are a title. */
export class CsvReader implements HistoryReader {
  readonly model: string | null = null;
  readonly #records: Records;
  readonly #columns: ColumnNames;
  readonly #lines = new TextLines((text, line, isEnded) => this.#take(text, line, isEnded));
  #header: (Header & { readonly line: number }) | null = null;
  /** For the error if no line is a usable header. */
  #likeliest = { names: [] as readonly string[], line: 1 };
  /** A row whose quoted cell continues on the next line. */
  #open: { readonly text: string; readonly line: number } | null = null;
  #skipped = 0;
  readonly #times = new SpreadsheetTimes();
  readonly #notes: string[] = [];

  constructor(sink: OperationSink, options: ObjectOptions = {}) {
    this.#columns = options.columns ?? {};
    this.#records = new Records(sink, options, {
      parse: (text) => this.#parse(text),
      readCell: (cell, field, line) => this.#read(cell, field, line),
    });
  }

  get line(): number {
    return this.#records.line;
  }

  push(chunk: Uint8Array): void {
    this.#lines.push(chunk);
  }

  end(): ReadSummary {
    this.#lines.end();
    if (this.#header === null) this.#refuseHeader();
    if (this.#open?.line === this.#lines.line) refuse(this.#open.line, halfWritten);
    if (this.#open !== null) refuse(this.#open.line, "a quote in this row is never closed");
    const {
      notes = [],
      skipped,
      ...summary
    } = this.#records.end(this.#header.line, () => this.#times.end());
    return {
      ...summary,
      notes: [...notes, ...this.#notes],
      skipped: skipped + this.#skipped,
      lines: this.#lines.line,
      truncatedAtLine: null,
      integersMax: null,
    };
  }

  #take(part: string, at: number, isEnded: boolean): void {
    if (this.#header === null) {
      this.#findHeader(part, at);
      return;
    }
    const { names, delimiter } = this.#header;
    const line = this.#open?.line ?? at;
    const text = this.#open === null ? part : `${this.#open.text}\n${part}`;
    // Only a quote can close the open cell.
    const cells = this.#open !== null && !part.includes('"') ? null : cellsOf(text, delimiter);
    this.#open = cells === null ? { text, line } : null;
    if (cells === null || cells.every((cell) => cell === "")) return;
    const width = names.findLastIndex((name) => name !== "") + 1;
    const isComment = text.startsWith("#") && cells.length < width;
    // Concatenated files repeat the header.
    if (isComment || names.every((name, place) => name === (cells[place] ?? ""))) {
      this.#skipped++;
      return;
    }
    if (cells.length < width && !isEnded) refuse(line, halfWritten);
    if (cells.length < width || cells.slice(names.length).some((cell) => cell !== "")) {
      const advice =
        cells.length < width
          ? "Complete the row, or delete it if it is half-written or not an operation."
          : "Put double quotes around a cell that contains the delimiter.";
      refuse(line, `expected ${width} cells like the header, got ${cells.length}. ${advice}`);
    }
    if (!isEnded) {
      this.#notes.push(`line ${line} has no line end; make sure that its last cell is complete`);
    }
    this.#records.add(text, names, line);
  }

  #parse(text: string): OpFields {
    const { names, delimiter } = this.#header as Header;
    const cells = cellsOf(text, delimiter);
    const fields: Record<string, unknown> = {};
    for (const [place, name] of names.entries()) fields[name] = cells?.[place] || null;
    return fields;
  }

  #findHeader(text: string, line: number): void {
    const header = headerIn(text);
    const { names = [] } = header ?? {};
    if (header !== undefined && hasCallTime(names, this.#columns)) {
      const twice = names.find((name, place) => name !== "" && names.indexOf(name) < place);
      if (twice !== undefined) refuse(line, `two columns are named "${twice}". Rename one.`);
      this.#header = { ...header, line };
      if (this.#skipped === 0) return;
      this.#notes.push(`skipped ${plural(this.#skipped, "line")} above the header on line ${line}`);
      return;
    }
    if (names.length > this.#likeliest.names.length) this.#likeliest = { names, line };
    if (text.trim() !== "") this.#skipped++;
    if (line >= titleLinesMax) this.#refuseHeader();
  }

  #refuseHeader(): never {
    const { names, line } = this.#likeliest;
    if (names.length === 0) refuse(line, "expected a header such as client,op,value,call,return");
    refuseMissing("call", names, line);
  }

  /** A cell is JSON if it can be, and otherwise a string. Quotes around the cell make no difference. */
  #read(cell: unknown, field: RecordField, line: number): unknown {
    if (typeof cell !== "string" || field === "key" || field === "f" || field === "node")
      return cell;
    if (field === "call" || field === "return") return this.#times.plain(cell, line);
    if (/^(?:true|false|null)$/i.test(cell)) return JSON.parse(cell.toLowerCase());
    if (cell === "nil" || cell === "<nil>" || cell === "None") return null;
    if (!/^[-\d[{"]/.test(cell)) return cell;
    return parseJsonOr(quoteLongIntegers(cell), cell);
  }
}
