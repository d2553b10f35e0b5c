import { messageOf, refuse } from "../base/errors.ts";
import { textOfUtf8 } from "../base/utf8.ts";
import { parseHeader } from "../history/op-codec.ts";
import type { HistoryReader, OperationSink, ReadSummary } from "../history/operation-sink.ts";
import { EdnForms, type Words } from "./edn/edn-forms.ts";
import { ObjectLines } from "./object-lines.ts";
import type { OpFields } from "./op-fields.ts";
import type { ObjectOptions } from "./records/records.ts";

export const jsonWords: Words = {
  form: "object",
  list: "array",
  example: 'an object like {"type":"invoke",...}',
};

/** Reads JSON objects with any layout, in one array or in sequence (see `ObjectLines`). */
export class JsonReader implements HistoryReader {
  model: string | null = null;
  #objects: ObjectLines;
  /** JSON has the brackets and strings of EDN, where commas are white space. */
  readonly #forms: EdnForms;

  constructor(sink: OperationSink, options: ObjectOptions = {}) {
    this.#objects = new ObjectLines(sink, options);
    this.#forms = new EdnForms((bytes, from, to, line) => {
      const text = textOfUtf8(bytes.subarray(from, to));
      const fields = parse(text, line);
      if (this.#objects.line === 0 && "whitewater" in fields) {
        this.model = parseHeader(text, line).model;
        this.#objects = new ObjectLines(sink, { ...options, nil: "absent" });
      } else this.#objects.add(fields, line, text);
    }, jsonWords);
  }

  get line(): number {
    return this.#objects.line;
  }

  push(chunk: Uint8Array): void {
    this.#forms.push(chunk);
  }

  end(): ReadSummary {
    this.#forms.end();
    const { lines } = this.#forms;
    return { ...this.#objects.end(), lines, truncatedAtLine: null, integersMax: null };
  }
}

function parse(text: string, line: number): OpFields {
  try {
    return JSON.parse(text);
  } catch (cause) {
    refuse(line, `the object that starts here is not JSON: ${messageOf(cause)}`, cause);
  }
}
