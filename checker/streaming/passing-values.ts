import { canonicalJson } from "../base/json.ts";
import type { ValueInterner } from "../history/values.ts";

const decoder = new TextDecoder("utf-8", { ignoreBOM: true });

/** A power of two: no event has more values. */
const places = 8;
const cached = 2 ** 14;
const cachedLengthMax = 32;

/**
 * Holds the JSON of values only while their event is processed: an id stays valid until a few more have been assigned. Values
 * that recur soon are found in a fixed-size cache and compared byte by byte.
 */
export class PassingValues implements ValueInterner {
  readonly #texts: string[] = new Array<string>(places).fill("null");
  readonly #cache: string[] = new Array<string>(cached).fill("");
  #next = 0;

  text(id: number): string {
    return this.#texts[id] as string;
  }

  intern(value: unknown): number {
    return this.internText(canonicalJson(value));
  }

  internText(text: string): number {
    const id = this.#next;
    this.#next = (id + 1) & (places - 1);
    this.#texts[id] = text;
    return id;
  }

  internBytes(bytes: Uint8Array, from: number, to: number): number {
    if (to - from > cachedLengthMax) {
      return this.internText(decoder.decode(bytes.subarray(from, to)));
    }
    let hash = to - from;
    for (let at = from; at < to; at++) hash = Math.imul(hash ^ (bytes[at] as number), 0x01000193);
    const place = (hash ^ (hash >>> 15)) & (cached - 1);
    let text = this.#cache[place] as string;
    if (!isText(text, bytes, from, to)) {
      text = decoder.decode(bytes.subarray(from, to));
      this.#cache[place] = text;
    }
    return this.internText(text);
  }
}

/** Only ASCII ever compares equal, because only there are bytes and characters the same. */
function isText(text: string, bytes: Uint8Array, from: number, to: number): boolean {
  if (text.length !== to - from) return false;
  for (let at = from, place = 0; at < to; at++, place++) {
    const byte = bytes[at] as number;
    if (byte >= 0x80 || text.charCodeAt(place) !== byte) return false;
  }
  return true;
}
