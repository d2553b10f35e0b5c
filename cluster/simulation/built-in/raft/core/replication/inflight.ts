import type { Index } from "../persistent-state.ts";

/** The last index of each batch in flight to a follower, in the order of sending. */
export class Inflight {
  count = 0;
  /** The list is reused, so only the first `count` items are in flight. */
  readonly #lasts: Index[] = [];

  add(last: Index): void {
    this.#lasts[this.count++] = last;
  }

  clear(): void {
    this.count = 0;
  }

  /** The follower has everything up to `index`. Usually that covers all batches, or none are in flight. */
  forgetUpTo(index: Index): void {
    const { count } = this;
    let kept = 0;
    for (let at = 0; at < count; at++) {
      const last = this.#lasts[at] as Index;
      if (last > index) this.#lasts[kept++] = last;
    }
    this.count = kept;
  }
}
