/** Gives the faults of a run their ids, `NAME-N`, which are unique across all its schedules. */
export class FaultIds {
  readonly #counts = new Map<string, number>();
  readonly #taken = new Set<string>();

  /** A timed script chooses its own ids. */
  reserve(id: string): void {
    this.#taken.add(id);
  }

  next(name: string): string {
    const count = (this.#counts.get(name) ?? 0) + 1;
    this.#counts.set(name, count);
    const id = `${name}-${count}`;
    return this.#taken.has(id) ? this.next(name) : id;
  }
}
