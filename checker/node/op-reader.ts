import { HistoryError, refuse } from "../base/errors.ts";
import { isWholeJson } from "../base/json.ts";
import { textOfUtf8 } from "../base/utf8.ts";
import { EdnForms } from "../formats/edn/edn-forms.ts";
import { ForeignOps, isForeign } from "../formats/foreign-ops.ts";
import { jsonWords } from "../formats/json-reader.ts";
import { Lines } from "../formats/lines.ts";
import type { ClientNames } from "../formats/processes.ts";
import type { HistoryHeader, Op } from "../history/history.ts";
import type { FunctionMap } from "../history/mapped-sink.ts";
import { parseHeader, parseObject, parseOp } from "../history/op-codec.ts";
import type { Reading } from "./read-operations.ts";
import { uncompressed } from "./refuse-file.ts";

/**
 * Reads the ops of a JSON lines file, with or without our header, for callers that need every field.
 *
 * A killed recorder may leave a last line that has no line end and is not JSON. That line is ignored.
 */
export class OpReader {
  /** Null before the first line, and for third-party files. */
  header: HistoryHeader | null = null;
  truncatedAtLine: number | null = null;
  #foreign: ForeignOps | null = null;
  #ops: Op[] = [];
  readonly #lines = new Lines((bytes, from, to) => this.#take(bytes, from, to));
  /** Set if the objects have any layout, such as an array. */
  readonly #forms: EdnForms | undefined;
  readonly #functions: FunctionMap | undefined;

  constructor({ format, functions }: Partial<Reading> = {}) {
    this.#functions = functions;
    if (format !== "json") return;
    this.#forms = new EdnForms((bytes, from, to, line) => {
      this.#takeText(textOfUtf8(bytes.subarray(from, to)), line);
    }, jsonWords);
  }

  get clientNames(): ClientNames {
    return this.#foreign?.processes.names ?? {};
  }

  get untimedLine(): number | undefined {
    return this.#foreign?.untimedLine;
  }

  /** Lines so far, header and empty ones included. */
  get lines(): number {
    return this.#forms?.lines ?? this.#lines.line;
  }

  /** Yields the ops in chunks. Throws `HistoryError` for a bad line or a compressed file, and file system errors. */
  async *read(file: string): AsyncGenerator<readonly Op[]> {
    for await (const chunk of uncompressed(file)) {
      (this.#forms ?? this.#lines).push(chunk);
      yield this.#ops;
      this.#ops = [];
    }
    this.#forms?.end();
    this.#lines.end((bytes, from, to) => {
      if (!this.#hasBegun || isWholeJson(bytes.subarray(from, to))) this.#take(bytes, from, to);
      else this.truncatedAtLine = ++this.#lines.line;
    });
    if (!this.#hasBegun) {
      throw new HistoryError(`${file} is empty: expected a header line`, { line: 1 });
    }
    yield this.#ops;
  }

  get #hasBegun(): boolean {
    return this.header !== null || this.#foreign !== null;
  }

  #take(bytes: Uint8Array, from: number, to: number): void {
    this.#lines.split(bytes, from, to, (line) => this.#takeText(textOfUtf8(line), this.lines));
  }

  #takeText(text: string, line: number): void {
    if (!this.#hasBegun) this.#begin(text, line);
    else if (text.trim() !== "") this.#add(text, line);
  }

  #begin(text: string, line: number): void {
    const fields = parseObject(text, line);
    if (!("whitewater" in fields || "type" in fields)) {
      const example = '{"type":"invoke","f":"read","process":0}';
      refuse(
        line,
        `this checker or export needs one line for each invocation and completion, like ${example}`,
      );
    }
    if (isForeign(fields)) {
      this.#foreign = new ForeignOps(this.#functions);
      this.#add(text, line);
    } else this.header = parseHeader(text, line);
  }

  #add(text: string, line: number): void {
    const foreign = this.#foreign;
    this.#ops.push(
      foreign === null ? parseOp(text, line) : foreign.take(parseObject(text, line), line),
    );
  }
}
