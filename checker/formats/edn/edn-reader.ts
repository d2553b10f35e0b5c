import { refuse } from "../../base/errors.ts";
import { isObject } from "../../base/json.ts";
import { textOfUtf8 } from "../../base/utf8.ts";
import type { HistoryReader, OperationSink, ReadSummary } from "../../history/operation-sink.ts";
import { excerpt } from "../excerpt.ts";
import type { OpFields } from "../op-fields.ts";
import { OpLines, type OpLinesOptions } from "../op-lines.ts";
import { EdnForms } from "./edn-forms.ts";
import { EdnParser } from "./edn-parser.ts";
import { absentMark } from "./to-edn.ts";

/**
 * Reads Jepsen's history.edn: one map per operation, in sequence or in one big vector (see `OpLines`). In Whitewater's
 * exports, the first line declares that a nil read means the key was absent.
 */
export class EdnReader implements HistoryReader {
  readonly model: string | null = null;
  readonly #lines: OpLines;
  readonly #forms: EdnForms;
  readonly #parser = new EdnParser();
  /** How much of that first line (`absentMark`) has matched; -1 once it has matched fully, or the file begins otherwise. */
  #marked = 0;

  constructor(sink: OperationSink, options: OpLinesOptions = {}) {
    this.#lines = new OpLines(sink, { ...options, tuples: this.#parser.tuples });
    this.#forms = new EdnForms((bytes, from, to, line) => {
      this.#lines.add(this.#parse(bytes, from, to, line), line);
    });
  }

  get line(): number {
    return this.#forms.formLine;
  }

  push(chunk: Uint8Array): void {
    for (let at = 0; at < chunk.length && this.#marked !== -1; at++) {
      const isSame = chunk[at] === absentMark.charCodeAt(this.#marked);
      this.#marked = isSame ? this.#marked + 1 : -1;
      if (this.#marked !== absentMark.length) continue;
      this.#lines.nil = "absent";
      this.#marked = -1;
    }
    this.#forms.push(chunk);
  }

  end(): ReadSummary {
    this.#forms.end();
    const { lines } = this.#forms;
    return { lines, ...this.#lines.summary, truncatedAtLine: null, integersMax: null };
  }

  #parse(bytes: Uint8Array, from: number, to: number, line: number): OpFields {
    try {
      const [fields] = this.#parser.parse(textOfUtf8(bytes.subarray(from, to)));
      if (isObject(fields)) return fields;
    } catch (cause) {
      if (!(cause instanceof SyntaxError)) throw cause;
      refuse(line, `invalid EDN: ${cause.message}, in ${excerpt(bytes, from, to)}`, cause);
    }
    refuse(line, `expected a map, got ${excerpt(bytes, from, to)}`);
  }
}
