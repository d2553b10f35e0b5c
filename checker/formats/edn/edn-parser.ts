/**
 * Extensible data notation (EDN), what Clojure programs write, read as JSON values.
 *
 * nil is null; keywords are strings with their colon; vectors, lists and sets are arrays; maps are objects
 * whose fields are named by keywords (without colon), strings, or the text of other keys. Symbols, characters,
 * ratios and integers beyond 2^53 are strings. Tags are left out, except that pairs tagged as a tuple of
 * `jepsen.independent` are remembered.
 */

const depthMax = 200;
const code = (char: string): number => char.charCodeAt(0);
/** By character code: 1 for these ASCII characters. */
const tableOf = (chars: string): Uint8Array =>
  Uint8Array.from({ length: 128 }, (_, at) => Number(chars.includes(String.fromCharCode(at))));
const isSpace = tableOf(" \t\r\n,");
const isDelimiter = tableOf(' \t\r\n,()[]{}";');
/** The closing brackets of lists, vectors and sets. */
const closing: Readonly<Record<string, string>> = { "(": ")", "[": "]", "{": "}" };
const escapes: Readonly<Record<string, string>> = {
  n: "\n",
  t: "\t",
  r: "\r",
  b: "\b",
  f: "\f",
  '"': '"',
  "\\": "\\",
};
const characters: Readonly<Record<string, string>> = {
  newline: "\n",
  return: "\r",
  space: " ",
  tab: "\t",
  formfeed: "\f",
  backspace: "\b",
};
/** An object's memory address: `#object[java.net.SocketTimeoutException 0x1ab2 "timeout"]`. */
const addressPattern = /^0x[0-9a-f]+$/i;
const noBreakSpace = "\u00a0";
const digitsMax = 15;
const zero = code("0");
const colon = code(":");
const quote = code('"');
const semicolon = code(";");
const hash = code("#");
const keywordSlots = 1024;
const numberPattern = /^([+-]?)(0|[1-9]\d*)(\.\d*)?([eE][+-]?\d+)?([NM]?)$/;

/** Returned instead of a value at the end of a collection or of the input. */
const none = Symbol("none");

/** A keyword with and without its colon. */
type Keyword = { readonly text: string; readonly name: string };

export class EdnParser {
  /** Arrays that were written as `#jepsen.independent.Tuple [key value]`. */
  readonly tuples: WeakSet<object> = new WeakSet();
  /** Recent keywords by their hash. A history repeats a few, and a string that is reused is much faster as a key. */
  readonly #keywords: (Keyword | undefined)[] = new Array(keywordSlots).fill(undefined);
  #text = "";
  #at = 0;

  /** Parses all values in a string. Throws `SyntaxError` with what was expected. */
  parse(text: string): unknown[] {
    this.#text = text;
    this.#at = 0;
    const values: unknown[] = [];
    for (;;) {
      const value = this.#value(0);
      if (value === none) break;
      values.push(value);
    }
    if (this.#at < text.length) this.#refuse("a value", text[this.#at]);
    return values;
  }

  /** Parses the first value (`undefined` if there is none) and returns where it ends. Throws like `parse`. */
  parseFirst(text: string): { readonly value: unknown; readonly end: number } {
    this.#text = text;
    this.#at = 0;
    const value = this.#value(0);
    return { value: value === none ? undefined : value, end: this.#at };
  }

  #value(depth: number): unknown {
    if (depth > depthMax) this.#refuse(`at most ${depthMax} levels of nesting`, "one more");
    this.#skip(depth);
    const first = this.#peek();
    if (first === colon) return this.#keyword().text;
    if (first >= zero && first <= zero + 9) return this.#number();
    const char = this.#text[this.#at];
    if (char === undefined || char === ")" || char === "]" || char === "}") return none;
    if (char === '"') return this.#string();
    if (char === "\\") return this.#character();
    if (char === "#") return this.#dispatch(depth);
    if (char === "{") return this.#map(depth);
    if (char === "[" || char === "(") return this.#list(depth);
    return this.#atom(this.#token());
  }

  /** The code of the next character, or 0 at the end. */
  #peek(): number {
    return this.#at < this.#text.length ? this.#text.charCodeAt(this.#at) : 0;
  }

  /** White space, commas, comments and discarded values. */
  #skip(depth: number): void {
    for (;;) {
      const char = this.#peek();
      if (isSpace[char] === 1) this.#at++;
      else if (char === semicolon) {
        const end = this.#text.indexOf("\n", this.#at);
        this.#at = end === -1 ? this.#text.length : end;
      } else if (char === hash && this.#text[this.#at + 1] === "_") {
        this.#at += 2;
        if (this.#value(depth + 1) === none) this.#refuse("a value after #_", undefined);
      } else return;
    }
  }

  /** Parses the values up to the matching closing bracket. */
  #list(depth: number): unknown[] {
    const close = closing[this.#text[this.#at] ?? ""] ?? "";
    this.#at++;
    const values: unknown[] = [];
    for (;;) {
      const value = this.#value(depth + 1);
      if (value === none) break;
      values.push(value);
    }
    if (this.#text[this.#at] !== close) this.#refuse(close, this.#text[this.#at]);
    this.#at++;
    return values;
  }

  #map(depth: number): Record<string, unknown> {
    this.#at++;
    const fields: Record<string, unknown> = {};
    for (;;) {
      const name = this.#fieldName(depth);
      if (name === none) break;
      const value = this.#value(depth + 1);
      if (value === none) this.#refuse("a value for each key of a map", this.#text[this.#at]);
      if (Object.hasOwn(fields, name)) this.#refuse(`one ${name} in a map`, "another");
      if (name === "__proto__") {
        const own = { value, enumerable: true, configurable: true, writable: true };
        Object.defineProperty(fields, name, own);
      } else fields[name] = value;
    }
    if (this.#text[this.#at] !== "}") this.#refuse("}", this.#text[this.#at]);
    this.#at++;
    return fields;
  }

  /** Parses the next key of a map. */
  #fieldName(depth: number): string | typeof none {
    this.#skip(depth);
    const first = this.#peek();
    if (first === colon && depth < depthMax) return this.#keyword().name;
    const key = this.#value(depth + 1);
    if (key === none) return none;
    if (typeof key !== "string") return JSON.stringify(key);
    return first === quote ? key : key.replace(/^:/, "");
  }

  #keyword(): Keyword {
    const text = this.#text;
    const start = this.#at;
    let at = start;
    let slot = 0;
    for (; at < text.length && isDelimiter[text.charCodeAt(at)] !== 1; at++)
      slot = (slot * 31 + text.charCodeAt(at)) & (keywordSlots - 1);
    this.#at = at;
    const known = this.#keywords[slot];
    if (known?.text.length === at - start && text.startsWith(known.text, start)) return known;
    const token = text.slice(start, at);
    this.#refuseNoBreakSpace(token);
    const keyword = { text: token, name: token.slice(1) };
    this.#keywords[slot] = keyword;
    return keyword;
  }

  /** Parses a token that begins with a digit. Most are short integers, which need no string and no regex. */
  #number(): unknown {
    const start = this.#at;
    let number = 0;
    for (let digit = this.#peek() - zero; digit >= 0 && digit <= 9; digit = this.#peek() - zero) {
      number = number * 10 + digit;
      this.#at++;
    }
    const digits = this.#at - start;
    const isPlain = digits <= (this.#text.charCodeAt(start) === zero ? 1 : digitsMax);
    if (isPlain && isDelimiter[this.#peek()] === 1) return number;
    this.#at = start;
    return this.#atom(this.#token());
  }

  #string(): string {
    const start = ++this.#at;
    const text = this.#text;
    let result = "";
    let from = start;
    for (;;) {
      const char = text[this.#at];
      if (char === undefined) this.#refuse('a closing "', undefined);
      if (char === '"') break;
      this.#at++;
      if (char !== "\\") continue;
      result += text.slice(from, this.#at - 1) + this.#escape();
      from = this.#at;
    }
    result += text.slice(from, this.#at);
    this.#at++;
    return result;
  }

  #escape(): string {
    const char = this.#text[this.#at++] ?? "";
    const plain = escapes[char];
    if (plain !== undefined) return plain;
    const digits = this.#text.slice(this.#at, this.#at + 4);
    if (char !== "u" || !/^[0-9a-fA-F]{4}$/.test(digits)) this.#refuse("an escape", `\\${char}`);
    this.#at += 4;
    return String.fromCharCode(Number.parseInt(digits, 16));
  }

  #character(): string {
    this.#at++;
    const first = this.#text[this.#at++] ?? "";
    const rest = this.#token();
    const name = first + rest;
    return characters[name] ?? name;
  }

  /** Parses a set, a symbolic number such as `##NaN`, or a tagged value. */
  #dispatch(depth: number): unknown {
    this.#at++;
    const next = this.#text[this.#at];
    if (next === "{") return this.#list(depth);
    if (next === '"') return this.#until(/(?<!\\)(?:\\\\)*"/g, 1);
    if (next === "<") return this.#until(/>/g, 0);
    const tag = this.#token();
    if (tag.startsWith("#")) return `#${tag}`;
    if (tag.startsWith("'")) return `#${tag}`;
    if (tag === "") this.#refuse("a tag after #", this.#text[this.#at]);
    const value = this.#value(depth + 1);
    if (value === none) this.#refuse(`a value after #${tag}`, this.#text[this.#at]);
    if (/^jepsen\.independent[./]Tuple$/i.test(tag) && Array.isArray(value)) this.tuples.add(value);
    return value;
  }

  /** Returns, verbatim, a form that Clojure prints but EDN cannot read: a regex, or an old-style `#<Foo ...>` object. */
  #until(end: RegExp, skipped: number): string {
    const start = this.#at;
    end.lastIndex = start + skipped;
    if (end.exec(this.#text) === null)
      this.#refuse("a closing delimiter for the form after #", this.#text.slice(start));
    this.#at = end.lastIndex;
    return `#${this.#text.slice(start, this.#at)}`;
  }

  #token(): string {
    const start = this.#at;
    while (this.#at < this.#text.length && isDelimiter[this.#peek()] !== 1) this.#at++;
    return this.#text.slice(start, this.#at);
  }

  #atom(token: string): unknown {
    if (token === "nil") return null;
    if (token === "true") return true;
    if (token === "false") return false;
    const [, sign, digits, fraction, exponent] = numberPattern.exec(token) ?? [];
    if (digits === undefined) {
      this.#refuseNoBreakSpace(token);
      const isOdd = /^[+-]?\d/.test(token) && !token.includes("/") && !addressPattern.test(token);
      if (isOdd) this.#refuse("a number", token);
      return token;
    }
    const number = Number(`${sign}${digits}${fraction ?? ""}${exponent ?? ""}`);
    const isInteger = fraction === undefined && exponent === undefined;
    const isExact = isInteger ? Number.isSafeInteger(number) : Number.isFinite(number);
    return isExact ? number : token;
  }

  #refuseNoBreakSpace(token: string): void {
    if (token.includes(noBreakSpace)) this.#refuse("a space", "a no-break space (U+00A0)");
  }

  #refuse(expected: string, got: string | undefined): never {
    const seen = got === undefined ? "the end of the input" : JSON.stringify(got.slice(0, 40));
    throw new SyntaxError(`expected ${expected}, got ${seen}`);
  }
}
