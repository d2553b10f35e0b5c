import type { Index, Members, Snapshot, Term } from "./core/persistent-state.ts";

type Place = Omit<Snapshot, "data">;

/**
 * Builds a snapshot from a state machine's output. A function is called at most once, when `data` is read. A simulated disk
 * does not serialize its records, and most snapshots are replaced there before they are ever read.
 */
export function snapshotOf(place: Place, text: string | (() => string)): Snapshot {
  if (typeof text !== "string") return new LazySnapshot(place, text);
  const { lastIncludedIndex, lastIncludedTerm, members } = place;
  return { lastIncludedIndex, lastIncludedTerm, members, data: text };
}

/** A class, because a getter on each object would cost more than serializing. Spreading an instance loses `data`. */
class LazySnapshot implements Snapshot {
  readonly lastIncludedIndex: Index;
  readonly lastIncludedTerm: Term;
  readonly members: Members;
  #text: string | (() => string);

  constructor(place: Place, text: () => string) {
    this.lastIncludedIndex = place.lastIncludedIndex;
    this.lastIncludedTerm = place.lastIncludedTerm;
    this.members = place.members;
    this.#text = text;
  }

  get data(): string {
    if (typeof this.#text !== "string") this.#text = this.#text();
    return this.#text;
  }

  toJSON(): Snapshot {
    return snapshotOf(this, this.data);
  }
}
