import { HistoryError } from "../base/errors.ts";
import { int32Max } from "../base/numbers.ts";
import { textOfUtf8 } from "../base/utf8.ts";
import { observations } from "./served.ts";
import { TextTable } from "./text-table.ts";

/** Names of functions, keys, errors or nodes, numbered in order of appearance. */
export class Names {
  readonly list: string[];
  readonly #ids = new Map<string, number>();
  readonly #max: number;
  /** Names that arrived as bytes, so that looking up a known name allocates no string. */
  readonly #texts = new TextTable();
  readonly #idByText: number[] = [];

  /** Holds at most `max` names, including those in `first`. */
  constructor(max: number, first: readonly string[] = []) {
    this.#max = max;
    this.list = [];
    for (const name of first) this.intern(name);
  }

  /** Throws `HistoryError` if the name would exceed the limit. */
  intern(name: string): number {
    let id = this.#ids.get(name);
    if (id === undefined) {
      id = this.list.length;
      if (id === this.#max)
        throw new HistoryError(`too many distinct names (limit ${this.#max}) at "${name}"`);
      this.#ids.set(name, id);
      this.list.push(name);
    }
    return id;
  }

  /** Like `intern`, for the bytes from `from` to `to` (exclusive). Rejects invalid UTF-8. */
  internBytes(bytes: Uint8Array, from: number, to: number): number {
    const text = this.#texts.internBytes(bytes, from, to);
    let id = this.#idByText[text];
    if (id === undefined) {
      id = this.intern(textOfUtf8(bytes.subarray(from, to)));
      this.#idByText[text] = id;
    }
    return id;
  }
}

/** Beyond this many distinct errors, purely informational ones are merged so that they fit the column. */
export const errorsMax = 240;

/** The id of an error in a sink's table of errors. */
export function internError(errors: Names, text: string): number {
  const isFull = errors.list.length >= errorsMax && !observations.has(text) && text !== "ErrMaybe";
  return errors.intern(isFull ? "(another error)" : text);
}

/** The name tables of a sink. Each is limited to the ids that its column can hold. */
export class SinkNames {
  readonly functions: Names = new Names(255);
  readonly keys: Names = new Names(int32Max);
  readonly errors: Names = new Names(255, [""]);
  readonly nodes: Names = new Names(2 ** 15 - 1);
}
