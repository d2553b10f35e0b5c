/** So many are remembered at least, and twice as many at most. */
const keptMin = 100;

/** How far each id is from the one before it, and the highest that was forgotten. */
export type SavedEnded = readonly [gaps: readonly number[], forgottenUpTo: number];

/** The transactions that ended last at a site: a PREPARE of theirs that comes late must not begin them again. */
export class EndedTransactions {
  /** The highest that was forgotten. */
  forgottenUpTo: number;
  /** In the order in which they ended. It only grows, or is replaced: a snapshot needs no copy of it. */
  #ids: number[] = [];
  #highest = 0;

  constructor([gaps, forgottenUpTo]: SavedEnded = [[], 0]) {
    for (const gap of gaps) this.add((this.#ids.at(-1) ?? 0) + gap);
    this.forgottenUpTo = forgottenUpTo;
  }

  has(id: number): boolean {
    return id <= this.#highest && this.#ids.includes(id);
  }

  add(id: number): void {
    if (this.#ids.length === 2 * keptMin) {
      this.forgottenUpTo = Math.max(this.forgottenUpTo, ...this.#ids.slice(0, keptMin));
      this.#ids = this.#ids.slice(keptMin);
    }
    this.#ids.push(id);
    this.#highest = Math.max(this.#highest, id);
  }

  /** As they are now, for later. */
  copy(): () => SavedEnded {
    const { forgottenUpTo } = this;
    const ids = this.#ids;
    const { length } = ids;
    return () => [ids.slice(0, length).map((id, at) => id - (ids[at - 1] ?? 0)), forgottenUpTo];
  }
}
