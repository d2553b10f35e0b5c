// A file has the encoding that its byte order mark names, or else UTF-8. Invalid bytes are refused, because a replacement
// character could make different keys or values equal.
import { HistoryError } from "./errors.ts";

type Decoder = InstanceType<typeof TextDecoder>;

const utf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
const utf8Mark = [0xef, 0xbb, 0xbf];

/** Decodes a whole file. Throws `HistoryError` for invalid bytes. */
export function decodeText(bytes: Uint8Array): string {
  const text = decode(decoderOf(bytes), bytes);
  // Such a file can be valid UTF-8, but no parser and no mask for secrets would understand it.
  if (text.includes("\0"))
    throw new HistoryError(
      "the file is binary, or UTF-16 without a byte order mark: save it as UTF-8",
    );
  return text;
}

/** Decodes a part of a file in UTF-8. Throws `HistoryError` for invalid bytes. */
export function textOfUtf8(bytes: Uint8Array): string {
  return decode(utf8, bytes);
}

/** Converts the chunks of a file to UTF-8 without a byte order mark, because the readers of histories work on bytes. */
export class ToUtf8 {
  /** The first bytes, until they are enough for a byte order mark. */
  #start: Uint8Array = new Uint8Array(0);
  #decoder: Decoder | undefined;

  /** Returns the bytes that can be converted so far. Throws `HistoryError` for invalid UTF-16. */
  push(chunk: Uint8Array, hasMore = true): Uint8Array {
    let bytes = chunk;
    if (this.#decoder === undefined) {
      bytes = this.#start.length === 0 ? chunk : Uint8Array.from([...this.#start, ...chunk]);
      if (hasMore && bytes.length < utf8Mark.length) {
        this.#start = Uint8Array.from(bytes);
        return new Uint8Array(0);
      }
      this.#decoder = decoderOf(bytes);
      if (utf8Mark.every((byte, at) => bytes[at] === byte)) bytes = bytes.subarray(utf8Mark.length);
    }
    // The readers check UTF-8 themselves, and know the line.
    if (this.#decoder.encoding === "utf-8") return bytes;
    return new TextEncoder().encode(decode(this.#decoder, bytes, hasMore));
  }

  /** Returns the bytes that remain after the last chunk. */
  end(): Uint8Array {
    return this.push(new Uint8Array(0), false);
  }
}

function decoderOf([first, second]: Uint8Array): Decoder {
  if (first === 0xff && second === 0xfe) return new TextDecoder("utf-16le", { fatal: true });
  if (first === 0xfe && second === 0xff) return new TextDecoder("utf-16be", { fatal: true });
  return new TextDecoder("utf-8", { fatal: true });
}

function decode(decoder: Decoder, bytes: Uint8Array, hasMore = false): string {
  try {
    // Options would make Node leave its fast path for UTF-8.
    return hasMore ? decoder.decode(bytes, { stream: true }) : decoder.decode(bytes);
  } catch (cause) {
    const message = `the text is not valid ${decoder.encoding.toUpperCase()}: save the file as UTF-8`;
    throw new HistoryError(message, {}, { cause });
  }
}
