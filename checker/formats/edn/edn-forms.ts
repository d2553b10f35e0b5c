import { HistoryError, refuse } from "../../base/errors.ts";
import { grown } from "../../base/grown.ts";
import { excerpt } from "../excerpt.ts";

/** No client operation is longer than this. */
const formBytesMax = 64 * 2 ** 20;

const code = (char: string): number => char.charCodeAt(0);
const newline = code("\n");
const quote = code('"');
const backslash = code("\\");
const semicolon = code(";");
const hash = code("#");
const underscore = code("_");
const openMap = code("{");
const opening = new Set([..."([{"].map(code));
const closing = new Set([...")]}"].map(code));
const space = new Set([..." \t\r,"].map(code));

/** Receives the text of one map and the line on which it begins. */
export type TakeForm = (bytes: Uint8Array, from: number, to: number, line: number) => void;

/** By byte: 1 for bytes that are part of a word or of inline white space anywhere inside a map. */
const isPlain = Uint8Array.from({ length: 256 }, (_, byte) => {
  const isSpecial = [newline, quote, backslash, semicolon].includes(byte);
  return isSpecial || opening.has(byte) || closing.has(byte) ? 0 : 1;
});

/** What errors call the parts of a file. */
export type Words = { readonly form: string; readonly list: string; readonly example: string };
const ednWords: Words = {
  form: "map",
  list: "vector",
  example: "a map like {:type :invoke, :f :read, :process 0}",
};

const tags = { none: 0, afterHash: 1, afterDiscard: 2 };
const states = { plain: 0, string: 1, stringEscape: 2, comment: 3, character: 4, tag: 5 };

/**
 * Splits chunks of bytes into maps, which either follow each other or are inside one big vector or list. Drops tags before a
 * map, and a map or word after `#_`. It only counts brackets; the parser validates each map.
 */
export class EdnForms {
  /** The current line, from 1. */
  line = 1;
  /** Where the last map begins. */
  formLine = 0;
  readonly #take: TakeForm;
  #state = states.plain;
  /** The number of open brackets, including the one around all maps. */
  #depth = 0;
  #isInVector = false;
  #hadVector = false;
  /** The number of upcoming maps to discard, and the scanner's state within a tag. */
  #discards = 0;
  #tag = tags.none;
  #rest = new Uint8Array(0);
  #restLength = 0;
  #endsLine = true;

  readonly #words: Words;

  constructor(take: TakeForm, words: Words = ednWords) {
    this.#words = words;
    this.#take = (bytes, from, to, line) => {
      try {
        take(bytes, from, to, line);
      } catch (cause) {
        if (!(cause instanceof RangeError || cause instanceof HistoryError)) throw cause;
        if (cause instanceof HistoryError && cause.details.line !== undefined) throw cause;
        refuse(line, cause.message, cause);
      }
    };
  }

  push(chunk: Uint8Array): void {
    let start = this.#isInForm() ? 0 : -1;
    for (let at = 0; at < chunk.length; at++) {
      const wasInForm = this.#isInForm();
      // Most bytes of a map change nothing.
      if (wasInForm && this.#state === states.plain)
        while (at < chunk.length - 1 && isPlain[chunk[at] as number] === 1) at++;
      const byte = chunk[at] as number;
      if (byte === newline) this.line++;
      this.#step(byte, chunk, at);
      if (this.#isInForm() === wasInForm) continue;
      if (!wasInForm) {
        start = at;
        this.formLine = this.line;
      } else {
        this.#give(chunk, start, at + 1);
        start = -1;
      }
    }
    if (chunk.length > 0) this.#endsLine = chunk.at(-1) === newline;
    if (start !== -1) this.#keep(chunk.subarray(start));
  }

  /** The number of lines so far. A trailing line end does not start a new line. */
  get lines(): number {
    return this.#endsLine ? this.line - 1 : this.line;
  }

  /** Throws `HistoryError` where a bracket is still open. */
  end(): void {
    if (this.#depth === 0) return;
    const line = this.#isInForm() ? this.formLine : this.line;
    const { form, list } = this.#words;
    const open = this.#isInForm() ? `the ${form} that starts here` : `the ${list} of operations`;
    const repairs = [
      ...(this.#isInForm() ? [`delete this ${form}`] : []),
      ...(this.#isInVector ? [`close the ${list}`] : []),
    ];
    const advice = `Restore the complete file, or ${repairs.join(" and ")} to check the rest.`;
    refuse(line, `expected the end of ${open}, got the end of the file. ${advice}`);
  }

  #isInForm(): boolean {
    return this.#depth > (this.#isInVector ? 1 : 0);
  }

  #step(byte: number, chunk: Uint8Array, at: number): void {
    switch (this.#state) {
      case states.string:
        if (byte === quote) this.#state = states.plain;
        else if (byte === backslash) this.#state = states.stringEscape;
        return;
      case states.stringEscape:
        this.#state = states.string;
        return;
      case states.comment:
        if (byte === newline) this.#state = states.plain;
        return;
      case states.character:
        this.#state = states.plain;
        return;
      default:
        this.#stepPlain(byte, chunk, at);
    }
  }

  #stepPlain(byte: number, chunk: Uint8Array, at: number): void {
    const isInForm = this.#isInForm();
    if (byte === semicolon) this.#state = states.comment;
    else if (isInForm && byte === quote) this.#state = states.string;
    else if (isInForm && byte === backslash) this.#state = states.character;
    else if (opening.has(byte)) {
      this.#state = states.plain;
      this.#tag = tags.none;
      if (!isInForm && byte !== openMap) {
        if (this.#hadVector) this.#refuse(chunk, at);
        this.#isInVector = true;
        this.#hadVector = true;
      }
      this.#depth++;
    } else if (closing.has(byte)) {
      if (this.#depth === 0) this.#refuse(chunk, at);
      if (!isInForm) this.#isInVector = false;
      this.#depth--;
    } else if (!isInForm && !this.#mayStandOutside(byte)) this.#refuse(chunk, at);
  }

  /** White space, and the letters of a tag. */
  #mayStandOutside(byte: number): boolean {
    if (byte === newline || space.has(byte)) {
      this.#state = states.plain;
      this.#tag = tags.none;
      return true;
    }
    if (byte === hash) this.#state = states.tag;
    this.#tag = this.#tagAfter(byte);
    return this.#state === states.tag && byte !== quote;
  }

  #tagAfter(byte: number): number {
    if (byte === hash) return tags.afterHash;
    if (byte === underscore && this.#tag === tags.afterHash) {
      this.#discards++;
      return tags.afterDiscard;
    }
    // The discarded form was a word, not a map.
    if (this.#tag === tags.afterDiscard) this.#discards--;
    return tags.none;
  }

  #refuse(chunk: Uint8Array, at: number): never {
    const end = chunk.indexOf(newline, at);
    const got = excerpt(chunk, at, end === -1 ? chunk.length : end);
    refuse(this.line, `expected ${this.#words.example}, got ${got}`);
  }

  #give(chunk: Uint8Array, from: number, to: number): void {
    if (this.#discards > 0) {
      this.#discards--;
      this.#restLength = 0;
      return;
    }
    if (this.#restLength === 0) {
      this.#take(chunk, from, to, this.formLine);
      return;
    }
    this.#keep(chunk.subarray(0, to));
    const length = this.#restLength;
    this.#restLength = 0;
    this.#take(this.#rest, 0, length, this.formLine);
  }

  #keep(part: Uint8Array): void {
    const length = this.#restLength + part.length;
    if (length > formBytesMax) {
      refuse(this.formLine, `expected one operation, got a map of more than ${formBytesMax} bytes`);
    }
    this.#rest = grown(this.#rest, length);
    this.#rest.set(part, this.#restLength);
    this.#restLength = length;
  }
}
