import { grown } from "../../base/grown.ts";
import { canonicalJson } from "../../base/json.ts";
import { TextTable } from "../../history/text-table.ts";
import type { ValueInterner } from "../../history/values.ts";
import { PairTable } from "./pair-table.ts";
import { Trunk } from "./trunk.ts";

// A version is the number of one value of one key. A key's trunk is the longest list that was read from it so far.

/** The kinds of micro-operation, as `MicroOperations` encodes them. */
export const words = { append: 0, write: 1, readNothing: 2, readValue: 3, readList: 4 } as const;

/** Stored instead of the number of micro-operations if the value is not a transaction. */
export const malformed = -1;

/** Smaller integers serve as their own ids. Other values are identified by their JSON. */
const integersMax = 2 ** 30;
const digitsMax = 9;
/** Smaller integer keys are looked up without their JSON. */
const integerKeysMax = 2 ** 20;

const quote = 0x22;
const comma = 0x2c;
const zero = 0x30;
const colon = 0x3a;
const openBracket = 0x5b;
const backslash = 0x5c;
const closeBracket = 0x5d;
const openBrace = 0x7b;
const closeBrace = 0x7d;
const letter = { a: 0x61, n: 0x6e, r: 0x72, w: 0x77 } as const;

/**
 * Decodes transaction values such as `[["append",3,1],["r",3,[1]]]` into integers while they are read, without creating
 * strings or objects. Instead of a value id, it returns the start of the value's record in `record`. A record is the number of
 * micro-operations, followed by `word key value` for each. The value of `readList` is `length known rest...`, where the first
 * `known` elements are those of the key's trunk. Records stay valid until `clear`.
 */
export class MicroOperations implements ValueInterner {
  record: Int32Array = new Int32Array(1024);
  readonly versions: PairTable = new PairTable();
  readonly trunks: Trunk[] = [];
  /** The keys that `moveTo` has replaced. */
  readonly replaced: Set<number> = new Set();
  /** The last malformed value, as it was received. */
  refused: string = "";
  readonly #keys = new TextTable();
  readonly #texts = new TextTable();
  readonly #encoder = new TextEncoder();
  #end = 0;
  #bytes: Uint8Array = new Uint8Array(0);
  /** The position after the last parsed item. */
  #at = 0;
  /** The ids of keys that are small integers; -1 if not seen yet. */
  #integerKeys = new Int32Array(64).fill(-1);

  get keyCount(): number {
    return this.#keys.count;
  }

  keyText(key: number): string {
    return this.#keys.text(key);
  }

  valueText(version: number): string {
    const value = this.versions.second[version] ?? 0;
    return value < integersMax ? String(value) : this.#texts.text(value - integersMax);
  }

  clear(): void {
    this.#end = 0;
  }

  /** Renames each key of a record to `[group, key]`. The trunk of the old key is empty, so its lists are complete. */
  moveTo(group: string, start: number): void {
    const { record, versions } = this;
    for (let left = record[start] as number, at = start + 1; left > 0; left--) {
      const [word, old = 0, length = 0] = record.subarray(at, at + 3);
      const name = this.#encoder.encode(`[${JSON.stringify(group)},${this.keyText(old)}]`);
      const key = this.#keyOf(name, 0, name.length);
      record[at + 1] = key;
      this.replaced.add(old);
      const isList = word === words.readList;
      const end = at + (isList ? 4 + length : 3);
      if (word !== words.readNothing)
        for (let one = at + (isList ? 4 : 2); one < end; one++)
          record[one] = versions.intern(key, versions.second[record[one] as number] as number);
      at = end;
    }
  }

  intern(value: unknown): number {
    // Only objects have more than one JSON form.
    const text = JSON.stringify(value) ?? "null";
    return this.internText(text.includes("{") ? canonicalJson(value) : text);
  }

  internText(text: string): number {
    const bytes = this.#encoder.encode(text);
    return this.internBytes(bytes, 0, bytes.length);
  }

  /** A whole transaction, or one micro-operation of it. */
  internBytes(bytes: Uint8Array, from: number, to: number): number {
    const start = this.#end;
    this.#bytes = bytes;
    this.record = grown(this.record, start + 1);
    this.#end++;
    const isWhole = bytes[from] === openBracket && bytes[from + 1] !== quote;
    let count = 0;
    let at = isWhole ? from + 1 : from;
    while (at < to && !(isWhole && bytes[at] === closeBracket)) {
      at = this.#microOperation(at, to);
      if (at === malformed) {
        this.refused = new TextDecoder().decode(bytes.subarray(from, Math.min(to, from + 80)));
        count = malformed;
        break;
      }
      count++;
      if (bytes[at] === comma) at++;
    }
    this.record[start] = count;
    return start;
  }

  /** The position after the micro-operation at `from`, or `malformed`. */
  #microOperation(from: number, to: number): number {
    const bytes = this.#bytes;
    if (bytes[from] !== openBracket || bytes[from + 1] !== quote) return malformed;
    // Keywords have their colon.
    const name = bytes[from + 2] === colon ? from + 3 : from + 2;
    const first = bytes[name];
    const nameEnd = first === letter.a ? name + "append".length : name + 1;
    const isKnown = first === letter.a || first === letter.r || first === letter.w;
    if (!isKnown || bytes[nameEnd] !== quote || bytes[nameEnd + 1] !== comma) return malformed;
    const key = this.#keyAt(nameEnd + 2, to);
    if (bytes[this.#at] !== comma) return malformed;
    const at = this.#at + 1;
    const isNull = bytes[at] === letter.n;
    if (first === letter.r && bytes[at] === openBracket) this.#list(key, at, to);
    else if (first === letter.r && isNull) {
      this.#at = at + "null".length;
      this.#put(words.readNothing, key, 0);
    } else {
      // A written null would be indistinguishable from an absent value.
      if (isNull) return malformed;
      const word = first === letter.a ? words.append : words.write;
      const version = this.versions.intern(key, this.#valueAt(at, to));
      this.#put(first === letter.r ? words.readValue : word, key, version);
    }
    return bytes[this.#at] === closeBracket ? this.#at + 1 : malformed;
  }

  /** Returns the id of the key at `from`, and moves `#at` past it. */
  #keyAt(from: number, to: number): number {
    const integer = this.#integerAt(from);
    if (integer >= 0 && integer < this.#integerKeys.length) {
      const known = this.#integerKeys[integer] as number;
      if (known !== -1) return known;
    }
    if (integer < 0) this.#at = this.#valueEnd(from, to);
    const key = this.#keyOf(this.#bytes, from, this.#at);
    if (integer >= 0 && integer < integerKeysMax) {
      this.#integerKeys = grown(this.#integerKeys, integer + 1, -1);
      this.#integerKeys[integer] = key;
    }
    return key;
  }

  #keyOf(bytes: Uint8Array, from: number, to: number): number {
    const key = this.#keys.internBytes(bytes, from, to);
    if (key === this.trunks.length) this.trunks.push(new Trunk());
    return key;
  }

  #list(key: number, from: number, to: number): void {
    const bytes = this.#bytes;
    const { versions } = this;
    const { elements, length: trunkLength } = this.trunks[key] as Trunk;
    const lengthAt = this.#end + 2;
    this.#put(words.readList, key, 0);
    this.record = grown(this.record, this.#end + 1);
    this.#end++;
    let length = 0;
    let known = 0;
    let at = from + 1;
    while (at < to && bytes[at] !== closeBracket) {
      const value = this.#valueAt(at, to);
      const isKnown = known === length && length < trunkLength;
      if (isKnown && versions.second[elements[length] as number] === value) known++;
      else {
        const version = versions.intern(key, value);
        if (this.#end === this.record.length) this.record = grown(this.record, this.#end + 1);
        this.record[this.#end++] = version;
      }
      length++;
      at = bytes[this.#at] === comma ? this.#at + 1 : this.#at;
    }
    this.record[lengthAt] = length;
    this.record[lengthAt + 1] = known;
    this.#at = at + 1;
  }

  /** Returns the id of the value at `from`, and moves `#at` past it. */
  #valueAt(from: number, to: number): number {
    const integer = this.#integerAt(from);
    if (integer >= 0) return integer;
    this.#at = this.#valueEnd(from, to);
    return integersMax + this.#texts.internBytes(this.#bytes, from, this.#at);
  }

  /** Returns the non-negative integer at `from`, and moves `#at` past it. Returns -1 for long integers and other values. */
  #integerAt(from: number): number {
    const bytes = this.#bytes;
    let at = from;
    let integer = 0;
    for (let digit = 0; ; integer = integer * 10 + digit, at++) {
      digit = (bytes[at] as number) - zero;
      if (!(digit >= 0 && digit <= 9)) break;
    }
    const isWhole = bytes[at] === comma || bytes[at] === closeBracket;
    if (!isWhole || at === from || at - from > digitsMax) return -1;
    this.#at = at;
    return integer;
  }

  /** Where the JSON value at `from` ends. */
  #valueEnd(from: number, to: number): number {
    const bytes = this.#bytes;
    let depth = 0;
    for (let at = from; at < to; at++) {
      const byte = bytes[at];
      if (byte === quote) at = this.#stringEnd(at + 1, to);
      else if (byte === openBracket || byte === openBrace) depth++;
      else if (byte === closeBracket || byte === closeBrace) {
        if (depth === 0) return at;
        depth--;
      } else if (byte === comma && depth === 0) return at;
    }
    return to;
  }

  /** The position of the closing quote. */
  #stringEnd(from: number, to: number): number {
    let at = from;
    while (at < to && this.#bytes[at] !== quote) at += this.#bytes[at] === backslash ? 2 : 1;
    return at;
  }

  #put(word: number, key: number, value: number): void {
    const at = this.#end;
    if (at + 3 > this.record.length) this.record = grown(this.record, at + 3);
    this.record[at] = word;
    this.record[at + 1] = key;
    this.record[at + 2] = value;
    this.#end = at + 3;
  }
}
