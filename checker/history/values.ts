import { canonicalJson } from "../base/json.ts";
import { TextTable } from "./text-table.ts";

/** The distinct values of a history, each identified by a small integer. 0 is JSON `null`. */
export interface Values {
  /** Ids are 0 to `count` - 1. */
  readonly count: number;
  /** Returns canonical JSON. Two values are equal iff these strings are equal, and iff their ids are. */
  text(id: number): string;
  /** Returns `text` as UTF-8, if it is stored that way. Never mutate it. */
  bytes?(id: number): Uint8Array;
  /** Returns the value. This is the same object each time, so never mutate it. */
  value(id: number): unknown;
}

/** Assigns ids to values in order of appearance. */
export interface ValueInterner {
  /** The id of a JSON value; `undefined` is `null`. */
  intern(value: unknown): number;
  /** The id of a value by its text, which must be canonical JSON. */
  internText(text: string): number;
  /** Like `internText`, for the UTF-8 bytes from `from` to `to` (exclusive). */
  internBytes(bytes: Uint8Array, from: number, to: number): number;
}

/** Arbitrary JSON values, interned by their canonical JSON. */
export class ValueTable implements Values, ValueInterner {
  readonly #texts = new TextTable();
  readonly #values: unknown[] = [];

  constructor() {
    this.internText("null");
  }

  get count(): number {
    return this.#texts.count;
  }

  /** The id of a JSON value; `undefined` is `null`. */
  intern(value: unknown): number {
    return this.internText(canonicalJson(value));
  }

  /** The id of a value by its text, which must be canonical JSON. */
  internText(text: string): number {
    return this.#texts.intern(text);
  }

  /** Like `internText`, for the UTF-8 bytes from `from` to `to` (exclusive). */
  internBytes(bytes: Uint8Array, from: number, to: number): number {
    return this.#texts.internBytes(bytes, from, to);
  }

  text(id: number): string {
    return this.#texts.text(id);
  }

  bytes(id: number): Uint8Array {
    return this.#texts.bytes(id);
  }

  value(id: number): unknown {
    let value = this.#values[id];
    if (value === undefined) {
      value = JSON.parse(this.text(id));
      this.#values[id] = value;
    }
    return value;
  }
}

/** The values of the format `hist1`: integers from 1 that serve as their own ids, and 0 for `null`. */
export class IntegerValues implements Values {
  readonly count: number;

  /** Values up to `max`. */
  constructor(max: number) {
    this.count = max + 1;
  }

  text(id: number): string {
    return id === 0 ? "null" : String(id);
  }

  value(id: number): unknown {
    return id === 0 ? null : id;
  }
}
