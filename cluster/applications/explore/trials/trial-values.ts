import { placeholder } from "porcupine-ts/internal";
import { redactValue } from "../../../interfaces/secrets/guess-secrets.ts";
import { maskName } from "../../../interfaces/secrets/mask-data.ts";
import { hashed, hideInField, secretLengthMin } from "../../../interfaces/secrets/secrets.ts";

/**
 * All values have seven digits, so that sizes do not vary. An expression may also use the number alone, or pad it with zeros. The
 * proxy recognizes them by the leading 73 (`markPattern`), and calls them marks.
 */
const firstNumber = 7_310_001;
const valuePattern = /user\d+x[\da-f]{6}|[vk]?(?<![\d.])0*(73\d{5})(?!\d)/gi;
const taggedPattern = /user\d+x[\da-f]{6}|[vk]?(?<![\d.])0*(\d{0,4}73\d{5})(?!\d)/gi;
const digits = String(firstNumber).length;
/** A field with such a name is an entry of a map by id, by value or by date. */
const entryPattern = /^\d{2}|\d.*\d.*\d|^\d$/;

type Owner = { readonly trial: number; readonly name: string };
/** Whose values a part of a response has. */
type Mentions = { own: number; foreign: number };

/**
 * Keeps the values of a run apart from those that earlier runs have left in a store. `tag` has up to four digits, which precede
 * each number. The proxy sees only the number, so `offset` moves that too.
 */
export type Distinction = { readonly tag: string; readonly offset: number };

/** Issues the unique values of all trials, and recognizes them in responses. */
export class TrialValues {
  readonly #owners = new Map<string, Owner>();
  /** By trial and name: the keys of `#owners`. */
  readonly #owned = new Map<number, Record<string, string>>();
  /** By trial: the ids of its users, each with the words that replace it. */
  readonly #userIds = new Map<number, [id: string, words: string][]>();
  readonly #tag: string;
  readonly #pattern: RegExp;
  #next: number;

  constructor({ tag, offset }: Distinction = { tag: "", offset: 0 }) {
    this.#tag = tag;
    this.#pattern = tag ? taggedPattern : valuePattern;
    this.#next = firstNumber + offset;
  }

  /** `name` is the same in all trials of a pair, such as `rename.title`. */
  issue(prefix: "v" | "k", owner: Owner): string {
    this.#add(String(this.#next), owner);
    return `${prefix}${this.#tag}${this.#next++}`;
  }

  /** `ids` are named values of the user's login. A short id could be any other value. */
  addUser(name: string, owner: Owner, ids: Readonly<Record<string, string>> = {}): void {
    this.#add(name, owner);
    const all = this.#userIds.get(owner.trial) ?? [];
    for (const [field, id] of Object.entries(ids))
      if (id.length >= secretLengthMin) all.push([id, `(the ${field} of ${owner.name})`]);
    this.#userIds.set(owner.trial, all);
  }

  marksOf(trial: number): string[] {
    return Object.values(this.#owned.get(trial) ?? {}).filter(Number);
  }

  /** Replaces the values of any trial by those with the same names in this one. */
  translate(text: string, trial: number): string {
    return text.replace(this.#pattern, (whole, number: string = whole) => {
      const { name = "" } = this.#ownerOf(number) ?? {};
      const key = Number(number) ? number.slice(-digits) : number;
      return whole.replace(key, this.#owned.get(trial)?.[name] ?? key);
    });
  }

  /** `text` is the name of a user, or a number. An expression may have cut off the start of its tag. */
  #ownerOf(text: string): Owner | undefined {
    if (!/^\d+$/.test(text)) return this.#owners.get(text);
    const isOwn = this.#tag.endsWith(text.slice(0, -digits));
    return isOwn ? this.#owners.get(text.slice(-digits)) : undefined;
  }

  #add(text: string, owner: Owner): void {
    this.#owners.set(text, owner);
    this.#owned.set(owner.trial, { ...this.#owned.get(owner.trial), [owner.name]: text });
  }

  trialsIn(text: string): number[] {
    return [...text.matchAll(this.#pattern)].flatMap(
      ([whole, number]) => this.#ownerOf(number ?? whole.toLowerCase())?.trial ?? [],
    );
  }

  /** Replaces the trial's values by placeholders, removes the list items of other trials, and replaces secrets by hashes. */
  reduce(value: unknown, trial: number): unknown {
    return redactValue(this.#reduce(value, trial, { own: 0, foreign: 0 }), hashedPieces);
  }

  #reduce(value: unknown, trial: number, seen: Mentions): unknown {
    if (Array.isArray(value))
      return Array.from(value).flatMap((item) => {
        const inner = { own: 0, foreign: 0 };
        const reduced = this.#reduce(item, trial, inner);
        seen.own += inner.own;
        seen.foreign += inner.foreign;
        return inner.foreign > 0 && inner.own === 0 ? [] : [reduced];
      });
    if (typeof value === "object" && value !== null)
      return Object.fromEntries(
        fieldsOf(value).map(([name, field]) => [name, this.#reduce(field, trial, seen)]),
      );
    if (typeof value !== "string" && !this.#ownerOf(String(value))) return value;
    const text = String(value).replace(this.#pattern, (whole, number?: string) => {
      const owner = this.#ownerOf(number ?? whole.toLowerCase());
      const isOfEarlierRun = this.#tag !== "" && /^[vk]/i.test(whole);
      if (owner === undefined && number !== undefined && !isOfEarlierRun) return whole;
      seen[owner?.trial === trial ? "own" : "foreign"] += 1;
      return owner?.trial === trial ? placeholder(owner.name) : "(of another trial)";
    });
    const ids = this.#userIds.get(trial) ?? [];
    const named = ids.reduce((rest, [id, words]) => rest.replaceAll(id, words), text);
    return hideInField("", named, hashed);
  }
}

/** A secret must not stay the name of a field: results are named after fields, and its hash holds for only one run. */
function isEntry(key: string): boolean {
  return entryPattern.test(key) || maskName(key) !== key;
}

/** The entries of a map become a list in the field `*`, so that they are reduced like items. */
function fieldsOf(object: object): [string, unknown][] {
  const all = Object.entries(object);
  const entries = all.flatMap(([key, value]) => (isEntry(key) ? { key, value } : []));
  return entries.length === 0 ? all : [...all.filter(([key]) => !isEntry(key)), ["*", entries]];
}

/** The comparison gives these parts of a text a meaning, so a hash must not cover them. */
const meaningful =
  /(‹[^‹›]+›|\(of another trial\)|\*{3}#[\da-f]{16}|\b20\d\d-\d\d-\d\d[\dT:.+Z-]*|\b(?:undefined|NaN|null|None|object Object)\b)/;

function hashedPieces(secret: string): string {
  const pieces = secret.split(meaningful);
  return pieces.map((piece, at) => (piece === "" || at % 2 === 1 ? piece : hashed(piece))).join("");
}
