import { refuse } from "../../base/errors.ts";
import { textOfUtf8 } from "../../base/utf8.ts";
import type { HistoryReader, OperationSink, ReadSummary } from "../../history/operation-sink.ts";
import { excerpt } from "../excerpt.ts";
import { Lines } from "../lines.ts";
import type { OpFields } from "../op-fields.ts";
import { OpLines, type OpLinesOptions } from "../op-lines.ts";
import { EdnParser } from "./edn-parser.ts";

/**
 * Process, type, f and the rest, after the logger's prefix. A client's name must start the line, follow the logger's `- ` or
 * `: `, or end with a tab, because the analysis at the end of a log prints maps such as `{:type :ok :f :read}`.
 */
const pattern =
  /(?:(?:^|\s)(\d+|:nemesis)|(?:^|[-:]\s|\s(?=\S+\t))(?!:type\s)"?(:?\w[\w.:@/-]*)"?)\s+:(invoke|ok|fail|info)\s+:([^\s:]\S*)(?:\s(.*))?$/s;
/** An operation appears near the start of its line. */
const searchedMax = 4096;

/** Whether a line is an operation line of a Jepsen log. */
export function isJepsenLogLine(text: string): boolean {
  return pattern.test(text.slice(0, searchedMax));
}

/**
 * Reads Jepsen's log, which has no times: `INFO  jepsen.util - PROCESS :TYPE :F VALUE [ERROR]`, separated by tabs. The value
 * is EDN, and the error is unquoted text.
 *
 * If a completion's value is a keyword (`:timed-out`), that keyword is its error. All other lines are skipped and counted. A
 * file without any operation line is not a log.
 */
export class JepsenLogReader implements HistoryReader {
  readonly model: string | null = null;
  readonly #operations: OpLines;
  readonly #lines: Lines;
  readonly #parser = new EdnParser();
  readonly #decoder = new TextDecoder();
  #skipped = 0;

  constructor(sink: OperationSink, options: OpLinesOptions = {}) {
    this.#operations = new OpLines(sink, { ...options, tuples: this.#parser.tuples });
    this.#lines = new Lines((bytes, from, to) => {
      this.#lines.split(bytes, from, to, (line) => this.#take(line));
    });
  }

  get line(): number {
    return this.#lines.line;
  }

  push(chunk: Uint8Array): void {
    this.#lines.push(chunk);
  }

  end(): ReadSummary {
    const before = this.#skipped;
    this.#lines.end();
    const { line: lines } = this.#lines;
    // A last line without a line end may be the start of an operation.
    const truncatedAtLine = this.#skipped > before ? lines : null;
    if (lines > 0 && this.#skipped === lines) {
      refuse(lines, "reached the end of the log without finding an operation");
    }
    const { summary } = this.#operations;
    const skipped = this.#skipped + summary.skipped;
    return { ...summary, lines, skipped, truncatedAtLine, integersMax: null };
  }

  #take(bytes: Uint8Array): void {
    const text = this.#decoder.decode(bytes);
    if (!isJepsenLogLine(text)) {
      this.#skipped++;
      return;
    }
    const [, number, name, type = "", f, rest = ""] = pattern.exec(text) ?? [];
    const written = number ?? name ?? "";
    const process = /^\d+$/.test(written) ? Number(written) : written;
    // Nemesis lines need not be EDN.
    const fields: OpFields = this.#operations.isClient(process, type, this.#lines.line)
      ? this.#valueAndError(type, rest, excerpt(bytes, 0, bytes.length))
      : {};
    // Replacing invalid UTF-8 could make two values equal. In an error message that does not matter.
    if (JSON.stringify(fields["value"])?.includes("\ufffd")) textOfUtf8(bytes);
    this.#operations.add({ process, type, f, ...fields }, this.#lines.line);
  }

  #valueAndError(type: string | undefined, rest: string, line: string): OpFields {
    const { value, end } = this.#parse(rest, line);
    const error = rest.slice(end).trim();
    const isReason = type === "fail" || type === "info";
    if (error !== "") return { value, error: this.#errorIn(error) };
    return isReason && typeof value === "string" && value.startsWith(":")
      ? { error: value }
      : { value };
  }

  /** Some loggers write the error as EDN, which then means the same as `:error` in a history.edn. */
  #errorIn(text: string): unknown {
    try {
      const values = this.#parser.parse(text);
      return values.length === 1 ? values[0] : text;
    } catch (cause) {
      if (!(cause instanceof SyntaxError)) throw cause;
      return text;
    }
  }

  #parse(rest: string, line: string): { readonly value: unknown; readonly end: number } {
    try {
      return this.#parser.parseFirst(rest);
    } catch (cause) {
      if (!(cause instanceof SyntaxError)) throw cause;
      const advice = "If the line is half-written, complete or delete it.";
      refuse(this.#lines.line, `${cause.message} in the value of ${line}. ${advice}`, cause);
    }
  }
}
