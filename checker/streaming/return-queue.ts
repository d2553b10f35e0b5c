import { PositionHeap } from "../linearizability/search/position-heap.ts";

const ringMin = 1024;
/** Returns further ahead than this are put into a heap, and all that come after them. */
const ringMax = 2 ** 16;

/**
 * The operations (slots) of a stream whose returns were read early, ordered by return position in a ring with one entry per
 * position. Positions are distinct and mostly a few hundred events ahead, so walking the ring is cheaper than sorting its
 * contents.
 */
export class ReturnQueue {
  /** Slots, each plus one, by the last bits of the position. */
  #ring = new Int32Array(ringMin);
  /** Everything before this position has been taken. */
  #from = 0;
  #size = 0;
  #heap: PositionHeap | null = null;
  /** The position of the slot that was taken last. */
  position: number = -1;

  /** `position` must be later than every position that was taken or queried. */
  push(slot: number, position: number): void {
    if (position - this.#from >= this.#ring.length) this.#extend(position);
    if (this.#heap !== null) {
      this.#heap.push(slot, position);
      return;
    }
    this.#ring[position & (this.#ring.length - 1)] = slot + 1;
    this.#size++;
  }

  /** Takes the slot that returns next, or -1 when none does before `position`. */
  takeBefore(position: number): number {
    if (this.#heap !== null) return this.#takeFromHeap(this.#heap, position);
    if (this.#size === 0) {
      this.#from = position;
      return -1;
    }
    const ring = this.#ring;
    const mask = ring.length - 1;
    for (let at = this.#from; at < position; at++) {
      const slot = (ring[at & mask] as number) - 1;
      if (slot < 0) continue;
      ring[at & mask] = 0;
      this.#size--;
      this.#from = at + 1;
      this.position = at;
      return slot;
    }
    this.#from = position;
    return -1;
  }

  #takeFromHeap(heap: PositionHeap, position: number): number {
    const next = heap.nextPosition;
    if (next >= position) return -1;
    this.position = next;
    return heap.pop();
  }

  #extend(position: number): void {
    if (this.#heap !== null) return;
    const old = this.#ring;
    let length = old.length;
    while (length <= ringMax && position - this.#from >= length) length *= 2;
    if (length > ringMax) this.#heap = new PositionHeap();
    else this.#ring = new Int32Array(length);
    this.#size = 0;
    for (let at = this.#from; at < this.#from + old.length; at++) {
      const slot = (old[at & (old.length - 1)] as number) - 1;
      if (slot >= 0) this.push(slot, at);
    }
  }
}
