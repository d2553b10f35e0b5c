/** Splits strings into known parts, each of which is unique. */
export class TextParts {
  readonly #ids = new Map<string, number>();
  readonly #lengths: number[] = [];

  /** How often each character of a string is examined. */
  get cost(): number {
    return this.#lengths.length;
  }

  /** Returns false if the part is empty or was already added. */
  add(part: string, id: number): boolean {
    if (part === "" || this.#ids.has(part)) return false;
    this.#ids.set(part, id);
    if (!this.#lengths.includes(part.length)) this.#lengths.push(part.length);
    return true;
  }

  /** The ids of the parts that make up `text`; null unless there is exactly one way to split it. */
  idsOf(text: string): number[] | null {
    const { length } = text;
    // By position: the number of ways to reach it (2 for many), and the length of the part that ends there.
    const ways = new Uint8Array(length + 1);
    const ends = new Int32Array(length + 1);
    ways[0] = 1;
    for (let place = 0; place < length; place++) {
      if (ways[place] === 0) continue;
      for (const size of this.#lengths) {
        const to = place + size;
        const id = to > length ? undefined : this.#ids.get(text.slice(place, to));
        if (id === undefined) continue;
        ways[to] = Math.min(2, (ways[to] ?? 0) + (ways[place] ?? 0));
        ends[to] = size;
      }
    }
    if (ways[length] !== 1) return null;
    const ids: number[] = [];
    for (let place = length; place > 0; place -= ends[place] ?? 1) {
      const size = ends[place] ?? 1;
      ids.push(this.#ids.get(text.slice(place - size, place)) ?? -1);
    }
    return ids.reverse();
  }
}
