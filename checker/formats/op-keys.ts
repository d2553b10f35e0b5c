import { refuse } from "../base/errors.ts";
import { canonicalJson } from "../base/json.ts";
import { keylessLine } from "./log-lines.ts";
import { type OpFields, shown } from "./op-fields.ts";

/** Where the keys are: in a separate field, in `[key value]` pairs, or nowhere. */
export type KeyPlace = "field" | "pair" | "nowhere";

const advice = "Name a key in every operation in the same way, or skip a function with --ignore";

/**
 * Extracts independent keys from operations: either a `key` field, or `[key value]` as the value of every invocation (as
 * `jepsen.independent` writes it, tagged or not). The first invocation decides which, and another form is refused, because
 * ignoring it would merge objects. A cas is `[from to]`, so with a key it is `[key [from to]]`.
 */
export class OpKeys {
  #place: KeyPlace | null;
  readonly #tuples: WeakSet<object>;
  /** Whether the keys of this history are strings: `"1"` and `1` must not become one key. */
  #hasTextKeys: boolean | null = null;

  constructor(place: KeyPlace | null, tuples: WeakSet<object>) {
    this.#place = place;
    this.#tuples = tuples;
  }

  /** A completion may omit the key, and then has the key of its call. `f` is null for an ignored function. */
  split(
    f: string | null,
    fields: OpFields,
    isInvoke: boolean,
    line: number,
  ): { key: string | null; value: unknown } {
    const { key = null, value } = fields;
    if (f === null) return { key: null, value };
    const keyless = keylessLine(f, fields);
    if (keyless !== null) return keyless;
    if (isInvoke) this.#place ??= this.#find(f, fields);
    const isPair = Array.isArray(value) && value.length === 2;
    if (this.#place === "field" || this.#place === null) {
      if (isInvoke && key === null) refuse(line, `expected a :key, got none. ${advice}`);
      return { key: key === null ? null : this.#nameOf(key, line), value };
    }
    if (key !== null && !(this.#place === "pair" && isPair && shown(key) === shown(value[0]))) {
      refuse(line, `expected no :key, like the first operation, got ${shown(key)}. ${advice}`);
    }
    if (this.#place === "nowhere") {
      const asksForKey = isInvoke && f === "read" && isPair && value[1] === null;
      if (asksForKey || (isPair && this.#tuples.has(value))) {
        refuse(line, `expected no key, like the first operation, got ${shown(value)}. ${advice}`);
      }
      return { key: null, value };
    }
    if (isPair) return { key: this.#nameOf(value[0], line), value: value[1] };
    // A nil in place of the pair is no value of the key.
    if (!isInvoke) return { key: null, value: value ?? undefined };
    refuse(line, `expected [key value], like the first operation, got ${shown(value)}`);
  }

  #find(f: string, { key, value }: OpFields): KeyPlace {
    if (key !== undefined && key !== null) return "field";
    if (!Array.isArray(value) || value.length !== 2) return "nowhere";
    if (this.#tuples.has(value)) return "pair";
    const [first, second] = value;
    // A key can be a list, but so can the first of two steps.
    if (Array.isArray(first) && Array.isArray(second)) return "nowhere";
    return f !== "cas" || (Array.isArray(second) && second.length === 2) ? "pair" : "nowhere";
  }

  #nameOf(key: unknown, line: number): string {
    const isText = typeof key === "string";
    this.#hasTextKeys ??= isText;
    if (this.#hasTextKeys !== isText) {
      refuse(line, `expected either all keys or no keys to be strings, got ${shown(key)}`);
    }
    return isText ? key : canonicalJson(key);
  }
}
