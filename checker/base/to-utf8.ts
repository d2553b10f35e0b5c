import { HistoryError } from "./errors.ts";
import { textOfUtf8 } from "./utf8.ts";

const utf8Mark = [0xef, 0xbb, 0xbf];
/** The number of bytes needed to detect the encoding. */
const startBytes = 4;
const nothing = new Uint8Array(0);

/** Converts chunks of text to UTF-8 without a byte order mark; Notepad and PowerShell write UTF-16. UTF-8 is unchanged. */
export class ToUtf8 {
  /** Bytes buffered until the encoding is known. */
  #start: Uint8Array | null = nothing;
  #decoder: InstanceType<typeof TextDecoder> | null = null;
  readonly #encoder = new TextEncoder();

  /** Returns the bytes that can be converted so far. Throws `HistoryError` for input that is invalid in its encoding. */
  push(chunk: Uint8Array): Uint8Array {
    if (this.#start === null) return this.#convert(chunk, true);
    const start = this.#start.length === 0 ? chunk : joined(this.#start, chunk);
    if (start.length < startBytes) {
      this.#start = Uint8Array.from(start);
      return nothing;
    }
    return this.#begin(start, true);
  }

  /** Returns the bytes that remain after the last chunk. */
  end(): Uint8Array {
    return this.#start === null ? this.#convert(nothing, false) : this.#begin(this.#start, false);
  }

  #begin(start: Uint8Array, hasMore: boolean): Uint8Array {
    this.#start = null;
    const encoding = encodingOf(start);
    if (encoding !== null) this.#decoder = new TextDecoder(encoding, { fatal: true });
    const hasMark = utf8Mark.every((byte, place) => start[place] === byte);
    return this.#convert(hasMark ? start.subarray(utf8Mark.length) : start, hasMore);
  }

  #convert(chunk: Uint8Array, hasMore: boolean): Uint8Array {
    if (this.#decoder === null) return chunk;
    try {
      return this.#encoder.encode(this.#decoder.decode(chunk, { stream: hasMore }));
    } catch (cause) {
      const name = this.#decoder.encoding.toUpperCase();
      const message = `the file starts as ${name} and then changes its encoding: save it as UTF-8`;
      throw new HistoryError(message, {}, { cause });
    }
  }
}

/** Decodes a whole file (see `ToUtf8`). Throws `HistoryError` with the line if the encoding is invalid. */
export function decodeText(bytes: Uint8Array): string {
  const converter = new ToUtf8();
  return textOfUtf8(joined(converter.push(bytes), converter.end()), true);
}

/** Null for UTF-8. Without a byte order mark, a zero byte reveals UTF-16, because all our formats start with ASCII. */
function encodingOf([a, b]: Uint8Array): "utf-16le" | "utf-16be" | null {
  if ((a === 0xff && b === 0xfe) || (a !== 0 && b === 0)) return "utf-16le";
  return (a === 0xfe && b === 0xff) || (a === 0 && b !== 0 && b !== undefined) ? "utf-16be" : null;
}

function joined(first: Uint8Array, second: Uint8Array): Uint8Array {
  if (second.length === 0) return first;
  const both = new Uint8Array(first.length + second.length);
  both.set(first);
  both.set(second, first.length);
  return both;
}
