import { HistoryError, refuse } from "../base/errors.ts";
import { ToUtf8 } from "../base/utf8.ts";
import type { HistoryHeader } from "../history/history.ts";
import type { HistoryReader, ReadSummary } from "../history/operation-sink.ts";

/** Adapts a UTF-8 reader to files in any encoding that `ToUtf8` supports. */
export class DecodedReader implements HistoryReader {
  readonly #reader: HistoryReader;
  readonly #text = new ToUtf8();

  constructor(reader: HistoryReader) {
    this.#reader = reader;
  }

  get line(): number {
    return this.#reader.line;
  }

  get header(): HistoryHeader | null {
    return this.#reader.header ?? null;
  }

  get model(): string | null {
    return this.#reader.model;
  }

  push(chunk: Uint8Array): void {
    this.#give(() => this.#text.push(chunk));
  }

  end(): ReadSummary {
    this.#give(() => this.#text.end());
    return this.#reader.end();
  }

  #give(convert: () => Uint8Array): void {
    let text: Uint8Array;
    try {
      text = convert();
    } catch (cause) {
      if (!(cause instanceof HistoryError)) throw cause;
      refuse(this.line + 1, cause.message, cause);
    }
    if (text.length > 0) this.#reader.push(text);
  }
}
