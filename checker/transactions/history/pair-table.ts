import { grown } from "../../base/grown.ts";

/** Numbers pairs of integers in order of appearance. This hash table allocates no object per pair. */
export class PairTable {
  count: number = 0;
  /** The pair of each number. */
  first: Int32Array = new Int32Array(64);
  second: Int32Array = new Int32Array(64);
  /** 1 + number, or 0; at most a quarter of the places are taken. */
  #slots = new Int32Array(256);

  intern(first: number, second: number): number {
    const mask = this.#slots.length - 1;
    let slot = hashOf(first, second) & mask;
    for (;;) {
      const id = (this.#slots[slot] as number) - 1;
      if (id < 0) return this.#add(first, second, slot);
      if (this.second[id] === second && this.first[id] === first) return id;
      slot = (slot + 1) & mask;
    }
  }

  #add(first: number, second: number, slot: number): number {
    const id = this.count++;
    if (id === this.first.length) {
      this.first = grown(this.first, this.count);
      this.second = grown(this.second, this.count);
    }
    this.first[id] = first;
    this.second[id] = second;
    this.#slots[slot] = id + 1;
    if (this.count * 4 > this.#slots.length) this.#rehash();
    return id;
  }

  #rehash(): void {
    const slots = new Int32Array(this.#slots.length * 2);
    const mask = slots.length - 1;
    for (let id = 0; id < this.count; id++) {
      let slot = hashOf(this.first[id] as number, this.second[id] as number) & mask;
      while (slots[slot] !== 0) slot = (slot + 1) & mask;
      slots[slot] = id + 1;
    }
    this.#slots = slots;
  }
}

/** Keeps pairs with the same first and a nearby second close together, because a key's values mostly come in sequence. */
function hashOf(first: number, second: number): number {
  const mixed = Math.imul(first, 0x9e3779b1) ^ Math.imul(second >> 4, 0x85ebca6b);
  return ((mixed ^ (mixed >>> 15)) << 4) | (second & 15);
}
