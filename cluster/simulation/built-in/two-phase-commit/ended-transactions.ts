/** At least this many transactions are remembered, and at most twice as many. */
const keptMin = 100;

/** The delta-encoded IDs, and the highest ID that was forgotten. */
export type SavedEnded = readonly [gaps: readonly number[], forgottenUpTo: number];

/** The transactions that recently ended at a site. A late PREPARE must not start one of them again. */
export class EndedTransactions {
  /** The highest ID that was forgotten. */
  forgottenUpTo: number;
  /** In order of ending. The array is only appended to or replaced, so a snapshot does not need to copy it. */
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

  /** Captures the current state for later serialization. */
  copy(): () => SavedEnded {
    const { forgottenUpTo } = this;
    const ids = this.#ids;
    const { length } = ids;
    return () => [ids.slice(0, length).map((id, at) => id - (ids[at - 1] ?? 0)), forgottenUpTo];
  }
}
