import { grown } from "../../../base/grown.ts";
import { countWhile } from "../../../base/numbers.ts";

/** The state for every string that is not a prefix of an observed string. No operation can distinguish these. */
export const unseen = 0;

/**
 * Represents the prefixes of some strings as integers, so that a growing string is never built.
 *
 * Stores, sorted, the strings that are not a prefix of another. A prefix is identified by its length and by the first stored
 * string that has it. Adding and finding take a binary search. Appending examines the strings that share the prefix, which is
 * just one if they were observed in sequence without a put.
 */
export class Prefixes {
  readonly #texts: string[] = [];
  /** By place: the string's branch, and the number of its empty prefix. */
  readonly #branches: number[] = [];
  #starts = new Int32Array(16);
  /** The place of a branch. */
  readonly #places: number[] = [];
  /** The place of the last added string. A string observed next usually extends it. */
  #latest = 0;

  clear(): void {
    this.#texts.length = 0;
    this.#branches.length = 0;
  }

  /** Returns the string's branch. Add all strings before calling any other method. */
  add(text: string): number {
    const place = this.#makePlace(text);
    this.#latest = place;
    return this.#branches[place] ?? 0;
  }

  /** Assigns the prefix numbers. */
  number(): void {
    const texts = this.#texts;
    if (texts.length > this.#starts.length) this.#starts = grown(this.#starts, texts.length);
    let start = unseen + 1;
    for (let place = 0; place < texts.length; place++) {
      this.#starts[place] = start;
      this.#places[this.#branches[place] ?? 0] = place;
      start += (texts[place] as string).length + 1;
    }
  }

  /** The number of a string that was added. */
  ofAdded(text: string, branch: number): number {
    const texts = this.#texts;
    const place = this.#places[branch] ?? 0;
    if (texts[place - 1]?.startsWith(text) === true) return this.of(text);
    return (this.#starts[place] ?? 0) + text.length;
  }

  /** The number of a prefix, or `unseen`. */
  of(text: string): number {
    const place = this.#placeOf(text);
    if (this.#texts[place]?.startsWith(text) !== true) return unseen;
    return (this.#starts[place] ?? 0) + text.length;
  }

  /** The number of `prefix` with `text` appended. */
  after(prefix: number, text: string): number {
    if (prefix === unseen) return unseen;
    const texts = this.#texts;
    const place = this.textOf(prefix);
    const first = texts[place] as string;
    const length = this.lengthOf(prefix);
    if (first.startsWith(text, length)) return prefix + text.length;
    if (texts.length === 1) return unseen;
    if (length === 0) return this.of(text);
    const shared = first.slice(0, length);
    for (let next = place + 1; next < texts.length; next++) {
      const other = texts[next] as string;
      if (!other.startsWith(shared)) break;
      if (other.startsWith(text, length)) return (this.#starts[next] ?? 0) + length + text.length;
    }
    return unseen;
  }

  lengthOf(prefix: number): number {
    return prefix - (this.#starts[this.textOf(prefix)] ?? 0);
  }

  /** The place of the first string with this prefix, which must not be `unseen`. */
  textOf(prefix: number): number {
    let low = 0;
    let high = this.#texts.length - 1;
    while (low < high) {
      const middle = (low + high + 1) >>> 1;
      if ((this.#starts[middle] ?? 0) <= prefix) low = middle;
      else high = middle - 1;
    }
    return low;
  }

  /** All strings joined by a separator. */
  joined(): string {
    return this.#texts.join("\n");
  }

  /** The string at a place. */
  at(place: number): string {
    return this.#texts[place] ?? "";
  }

  #makePlace(text: string): number {
    const texts = this.#texts;
    const latest = texts[this.#latest];
    if (latest !== undefined) {
      if (latest.startsWith(text)) return this.#latest;
      if (text.startsWith(latest)) return this.#replace(this.#latest, text);
    }
    const place = this.#placeOf(text);
    if (texts[place]?.startsWith(text) === true) return place;
    // A stored prefix of `text` sorts directly before it, because it would be a prefix of any string in between.
    const before = texts[place - 1];
    if (before !== undefined && text.startsWith(before)) return this.#replace(place - 1, text);
    texts.splice(place, 0, text);
    this.#branches.splice(place, 0, this.#branches.length);
    return place;
  }

  #replace(place: number, text: string): number {
    this.#texts[place] = text;
    return place;
  }

  /** The place of the first string that is not less than `text`. */
  #placeOf(text: string): number {
    const texts = this.#texts;
    return countWhile(texts.length, (place) => (texts[place] as string) < text);
  }
}
