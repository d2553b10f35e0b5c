import { toStoredName } from "../stored-names.ts";

/** Gives the faults of a run their ids, `NAME-N`, which are unique across all its schedules. */
export class FaultIds {
  /** What asked for each fault: its entry or step, and whose turn it was. Origins are compared by value. */
  readonly origins: Map<string, unknown> = new Map();
  readonly #counts = new Map<string, number>();
  readonly #taken = new Set<string>();

  /** A timed script chooses its own ids. */
  reserve(id: string): void {
    this.#taken.add(id);
  }

  next(name: string, origin?: unknown): string {
    const count = (this.#counts.get(name) ?? 0) + 1;
    this.#counts.set(name, count);
    const id = `${toStoredName(name)}-${count}`;
    if (this.#taken.has(id)) return this.next(name, origin);
    this.origins.set(id, origin);
    return id;
  }
}
