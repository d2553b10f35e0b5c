import { HistoryError, refuse } from "../base/errors.ts";
import { grown } from "../base/grown.ts";
import { textOfUtf8 } from "../base/utf8.ts";

/** No client operation is longer than this. */
const lineBytesMax = 64 * 2 ** 20;

const newline = 0x0a;
const carriageReturn = 0x0d;

/** Receives whole LF-terminated lines from `from` to `to` (exclusive). The bytes are valid only during the call. */
export type TakeLines = (bytes: Uint8Array, from: number, to: number) => void;

/** Cuts chunks of bytes after their last line end. */
export class Lines {
  readonly #take: TakeLines;
  /** The current line, from 1. The callback that receives lines updates it. */
  line = 0;
  #rest = new Uint8Array(0);
  #restLength = 0;

  constructor(take: TakeLines) {
    this.#take = take;
  }

  /** Throws `HistoryError` with the line, also for a table that is full or a value nested too deeply. */
  push(chunk: Uint8Array): void {
    this.#guard(() => {
      const last = chunk.lastIndexOf(newline) + 1;
      let from = 0;
      if (this.#restLength > 0 && last > 0) {
        from = chunk.indexOf(newline) + 1;
        this.#keep(chunk.subarray(0, from));
        this.#giveRest();
      }
      if (from < last) this.#take(chunk, from, last);
      if (last < chunk.length) this.#keep(chunk.subarray(last));
    });
  }

  /** Passes any bytes after the last line end to `take` as one more line, with LF added. */
  end(take: TakeLines = this.#take): void {
    if (this.#restLength === 0) return;
    this.#guard(() => {
      this.#keep(Uint8Array.of(newline));
      this.#giveRest(take);
    });
  }

  /** Counts each of these lines, and passes its bytes without the line end to `take`. */
  split(bytes: Uint8Array, from: number, to: number, take: (text: Uint8Array) => void): void {
    for (let at = from; at < to;) {
      this.line++;
      const next = nextLine(bytes, at);
      take(bytes.subarray(at, textEnd(bytes, at, next)));
      at = next;
    }
  }

  #giveRest(take: TakeLines = this.#take): void {
    const length = this.#restLength;
    this.#restLength = 0;
    take(this.#rest, 0, length);
  }

  #keep(part: Uint8Array): void {
    const length = this.#restLength + part.length;
    if (length > lineBytesMax) {
      const line = this.line + 1;
      const message = `line ${line} has more than ${lineBytesMax} bytes: expected one operation`;
      throw new HistoryError(message, { line });
    }
    this.#rest = grown(this.#rest, length);
    this.#rest.set(part, this.#restLength);
    this.#restLength = length;
  }

  #guard(step: () => void): void {
    try {
      step();
    } catch (cause) {
      const isFull = cause instanceof HistoryError && cause.details.line === undefined;
      if (!isFull && !(cause instanceof RangeError)) throw cause;
      refuse(this.line, cause.message, cause);
    }
  }
}

/** The position after the line that begins at `from`. The bytes must end with LF. */
export function nextLine(bytes: Uint8Array, from: number): number {
  return bytes.indexOf(newline, from) + 1;
}

/** The end of a line's text, given that its LF or CRLF ends just before `next`. */
export function textEnd(bytes: Uint8Array, from: number, next: number): number {
  const end = next - 1;
  return end > from && bytes[end - 1] === carriageReturn ? end - 1 : end;
}

/** The error for a cut-off file whose operations are not in time order, so that its first part proves nothing. */
export const halfWritten: string =
  "the file ends in the middle of this operation. Restore the complete file, or delete the operation " +
  "to check the others. A write that is missing can make a correct history invalid.";

/** Passes each line to a callback as a string. `isEnded` is false for a last line without a line end. */
export class TextLines {
  readonly #lines = new Lines((bytes, from, to) => this.#split(bytes, from, to, true));
  readonly #take: (text: string, line: number, isEnded: boolean) => void;

  constructor(take: (text: string, line: number, isEnded: boolean) => void) {
    this.#take = take;
  }

  get line(): number {
    return this.#lines.line;
  }

  push(chunk: Uint8Array): void {
    this.#lines.push(chunk);
  }

  end(): void {
    this.#lines.end((bytes, from, to) => this.#split(bytes, from, to, false));
  }

  #split(bytes: Uint8Array, from: number, to: number, isEnded: boolean): void {
    this.#lines.split(bytes, from, to, (text) => this.#take(textOfUtf8(text), this.line, isEnded));
  }
}
