import { grown } from "../../base/grown.ts";
import { never } from "../../history/operations.ts";

/** A binary heap of slots, earliest position first. Each slot is in it at most once. */
export class PositionHeap {
  #heap = new Int32Array(64);
  /** The position of each slot. */
  #positions = new Int32Array(64);
  #size = 0;

  /** `never` when it is empty. */
  get nextPosition(): number {
    return this.#size === 0 ? never : (this.#positions[this.#heap[0] as number] as number);
  }

  push(slot: number, position: number): void {
    if (slot >= this.#positions.length) this.#positions = grown(this.#positions, slot + 1);
    if (this.#size === this.#heap.length) this.#heap = grown(this.#heap, this.#size + 1);
    const heap = this.#heap;
    const positions = this.#positions;
    positions[slot] = position;
    let place = this.#size++;
    while (place > 0) {
      const parent = (place - 1) >> 1;
      const above = heap[parent] as number;
      if ((positions[above] as number) <= position) break;
      heap[place] = above;
      place = parent;
    }
    heap[place] = slot;
  }

  /** The slot with the earliest position. Throws `RangeError` when it is empty. */
  pop(): number {
    if (this.#size === 0) throw new RangeError("the heap is empty");
    const heap = this.#heap;
    const positions = this.#positions;
    const first = heap[0] as number;
    const size = --this.#size;
    const last = heap[size] as number;
    const position = positions[last] as number;
    let place = 0;
    for (;;) {
      let child = 2 * place + 1;
      if (child >= size) break;
      const right = child + 1;
      if (right < size && at(positions, heap, right) < at(positions, heap, child)) child = right;
      if (at(positions, heap, child) >= position) break;
      heap[place] = heap[child] as number;
      place = child;
    }
    heap[place] = last;
    return first;
  }
}

function at(positions: Int32Array, heap: Int32Array, place: number): number {
  return positions[heap[place] as number] as number;
}
