import { refuse } from "../base/errors.ts";
import { isWholeJson } from "../base/json.ts";
import { int32Max } from "../base/numbers.ts";
import { textOfUtf8 } from "../base/utf8.ts";
import type { HistoryHeader } from "../history/history.ts";
import { parseHeader, parseObject, parseOp } from "../history/op-codec.ts";
import type { HistoryReader, OperationSink, ReadSummary } from "../history/operation-sink.ts";
import { takeApart } from "../history/value-form.ts";
import { Journal, lineTypes } from "./journal.ts";
import { JsonScanner, unusual } from "./json-scanner.ts";
import { refuseInexact } from "./json-values.ts";
import { halfWritten, Lines, nextLine, textEnd } from "./lines.ts";
import { ObjectLines } from "./object-lines.ts";
import type { ObjectOptions } from "./records/records.ts";

/**
 * Reads Whitewater's JSON lines: a header, then one op per line (see `op-codec.ts`). Nemesis lines are events without an
 * operation. A killed recorder may leave a last line that has no line end and is not JSON; that line is ignored.
 *
 * If the first line is not the header, another tool recorded the file (see `ObjectLines`).
 */
export class JsonLinesReader implements HistoryReader {
  header: HistoryHeader | null = null;
  readonly #sink: OperationSink;
  readonly #journal: Journal;
  readonly #scanner: JsonScanner;
  readonly #lines: Lines;
  /** For lines without our header. */
  #foreign: ObjectLines | null = null;
  readonly #options: ObjectOptions;
  #truncatedAtLine: number | null = null;

  constructor(sink: OperationSink, options: ObjectOptions = {}) {
    this.#sink = sink;
    this.#options = options;
    this.#journal = new Journal(sink);
    this.#scanner = new JsonScanner(sink, this.#journal);
    this.#lines = new Lines((bytes, from, to) => this.#take(bytes, from, to));
  }

  get model(): string | null {
    return this.header?.model ?? null;
  }

  get line(): number {
    return this.#foreign?.line ?? this.#lines.line;
  }

  push(chunk: Uint8Array): void {
    this.#lines.push(chunk);
  }

  end(): ReadSummary {
    this.#lines.end((bytes, from, to) => this.#takeLast(bytes, from, to));
    const lines = this.#lines.line;
    if (!this.#hasBegun) {
      refuse(1, `expected a header like {"whitewater":1,"run":...,"model":...}, got nothing`);
    }
    const summary = this.#foreign?.end() ?? { skipped: this.#journal.skipped, nilReads: 0 };
    return { lines, ...summary, truncatedAtLine: this.#truncatedAtLine, integersMax: null };
  }

  get #hasBegun(): boolean {
    return this.header !== null || this.#foreign !== null;
  }

  #take(bytes: Uint8Array, from: number, to: number): void {
    let at = from;
    while (at < to) {
      const line = ++this.#lines.line;
      const next = this.header === null ? unusual : this.#scanner.scan(bytes, at);
      if (next === unusual) at = this.#takeUnusual(bytes, at);
      else {
        this.#add(this.#scanner.type, line);
        at = next;
      }
    }
  }

  #takeLast(bytes: Uint8Array, from: number, to: number): void {
    if (!this.#hasBegun || isWholeJson(bytes.subarray(from, to))) this.#take(bytes, from, to);
    else if (this.#foreign?.hasRecords === true) refuse(this.#lines.line + 1, halfWritten);
    else this.#truncatedAtLine = ++this.#lines.line;
  }

  /** Returns the start of the next line. */
  #takeUnusual(bytes: Uint8Array, from: number): number {
    const next = nextLine(bytes, from);
    const text = textOfUtf8(bytes.subarray(from, textEnd(bytes, from, next)));
    const { line } = this.#lines;
    if (!this.#hasBegun) this.#begin(text, line);
    else if (text.trim() !== "") this.#takeText(text, line);
    return next;
  }

  #begin(text: string, line: number): void {
    if ("whitewater" in parseObject(text, line)) {
      this.header = parseHeader(text, line);
      return;
    }
    this.#foreign = new ObjectLines(this.#sink, this.#options);
    this.#takeText(text, line);
  }

  #takeText(text: string, line: number): void {
    if (this.#foreign !== null) {
      this.#foreign.add(parseObject(text, line), line, text);
      return;
    }
    const { index, time, process, type, f, key, value, error, node } = parseOp(text, line);
    const { event } = this.#journal;
    event.index = index;
    event.time = time;
    if (process === "nemesis") {
      this.#checkIndex(line);
      this.#journal.skip(line);
      return;
    }
    if (process > int32Max) refuse(line, `expected "process" up to ${int32Max}, got ${process}`);
    refuseInexact(value, line);
    event.process = process;
    event.f = this.#sink.functions.intern(f);
    event.key = key === undefined ? -1 : this.#sink.keys.intern(key);
    event.error = error === undefined ? 0 : this.#journal.errorOf(error);
    event.node = node === undefined ? -1 : this.#sink.nodes.intern(node);
    takeApart(value, this.#sink.values, event);
    this.#add(lineTypes[type], line);
  }

  #add(type: number, line: number): void {
    this.#checkIndex(line);
    this.#journal.add(type, line);
  }

  #checkIndex(line: number): void {
    const { index } = this.#journal.event;
    const { count } = this.#journal;
    if (index !== count) refuse(line, `expected index ${count}, got ${index}`);
  }
}
