import { resized } from "../base/grown.ts";

/** Interns strings as small integers. The bytes live in one arena, and no JavaScript strings are created. */

const textsMax = 2 ** 30;
const bytesMax = 2 ** 31 - 1;

const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", { ignoreBOM: true });

/** Assigns ids 0 to `count` - 1 to strings in order of appearance. Uses open addressing over their UTF-8 bytes. */
export class TextTable {
  count = 0;
  // V8 allocates arrays of up to 64 bytes far faster than larger ones, and many tables stay empty.
  #bytes = new Uint8Array(64);
  /** Text i is `#bytes[#ends[i]]` to `#bytes[#ends[i + 1]]`. */
  #ends = new Int32Array(9);
  #hashes = new Int32Array(8);
  /** Each slot holds an id plus one; 0 marks an empty slot. */
  #slots = new Int32Array(16);
  #scratch = new Uint8Array(64);

  /** Returns the id of a string. A lone surrogate becomes U+FFFD, so do not pass strings that may contain one. */
  intern(text: string): number {
    if (this.#scratch.length < text.length * 3) this.#scratch = new Uint8Array(text.length * 6);
    const { written } = encoder.encodeInto(text, this.#scratch);
    return this.internBytes(this.#scratch, 0, written);
  }

  /** Returns the id of the UTF-8 bytes from `from` to `to` (exclusive). Throws `RangeError` if the table is full. */
  internBytes(bytes: Uint8Array, from: number, to: number): number {
    let hash = to - from;
    for (let at = from; at < to; at++) hash = Math.imul(hash ^ (bytes[at] as number), 0x01000193);
    // The low bits of a product do not depend on the high bits, so mix those in.
    hash ^= hash >>> 15;
    const mask = this.#slots.length - 1;
    let slot = hash & mask;
    for (;;) {
      const id = (this.#slots[slot] as number) - 1;
      if (id < 0) return this.#add(bytes, from, to, hash, slot);
      if (this.#hashes[id] === hash && this.#is(id, bytes, from, to)) return id;
      slot = (slot + 1) & mask;
    }
  }

  text(id: number): string {
    const [from, to] = [this.#ends[id] as number, this.#ends[id + 1] as number];
    // A call of the decoder costs more than copying a short ASCII text.
    let text = "";
    for (let at = from; to - from <= 12 && at < to && (this.#bytes[at] as number) < 128; at++) {
      text += String.fromCharCode(this.#bytes[at] as number);
    }
    return text !== "" && text.length === to - from ? text : decoder.decode(this.bytes(id));
  }

  /** A view of the arena, so never mutate it. */
  bytes(id: number): Uint8Array {
    if (!(id >= 0 && id < this.count)) {
      throw new RangeError(`unknown string id ${id}, expected 0..${this.count - 1}`);
    }
    return this.#bytes.subarray(this.#ends[id], this.#ends[id + 1]);
  }

  /** Where the text `id` ends in `bytes` if it starts at `from`; -1 if it does not. */
  endIn(id: number, bytes: Uint8Array, from: number): number {
    const to = from + (this.#ends[id + 1] as number) - (this.#ends[id] as number);
    return to <= bytes.length && this.#is(id, bytes, from, to) ? to : -1;
  }

  #is(id: number, bytes: Uint8Array, from: number, to: number): boolean {
    const start = this.#ends[id] as number;
    if ((this.#ends[id + 1] as number) - start !== to - from) return false;
    const own = this.#bytes;
    for (let at = from, place = start; at < to; at++, place++) {
      if (own[place] !== bytes[at]) return false;
    }
    return true;
  }

  #add(bytes: Uint8Array, from: number, to: number, hash: number, slot: number): number {
    const id = this.count;
    const start = this.#ends[id] as number;
    const end = start + to - from;
    if (id === textsMax || end > bytesMax) {
      throw new RangeError(
        `too many distinct values (limit ${textsMax} values or ${bytesMax} bytes)`,
      );
    }
    if (end > this.#bytes.length) {
      const wanted = Math.min(bytesMax, Math.max(end, this.#bytes.length * 2));
      this.#bytes = resized(this.#bytes, wanted);
    }
    // A short text is copied faster than a view of it is created.
    if (to - from > 32) this.#bytes.set(bytes.subarray(from, to), start);
    else for (let at = from; at < to; at++) this.#bytes[start + at - from] = bytes[at] as number;
    if (id === this.#hashes.length) {
      this.#hashes = resized(this.#hashes, id * 2);
      this.#ends = resized(this.#ends, id * 2 + 1);
    }
    this.#ends[id + 1] = end;
    this.#hashes[id] = hash;
    this.#slots[slot] = id + 1;
    this.count = id + 1;
    if (this.count * 2 > this.#slots.length) this.#rehash();
    return id;
  }

  #rehash(): void {
    const slots = new Int32Array(this.#slots.length * 2);
    const mask = slots.length - 1;
    for (let id = 0; id < this.count; id++) {
      let slot = (this.#hashes[id] as number) & mask;
      while (slots[slot] !== 0) slot = (slot + 1) & mask;
      slots[slot] = id + 1;
    }
    this.#slots = slots;
  }
}
