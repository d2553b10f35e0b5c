import type { Index, Members, Snapshot, Term } from "./core/persistent-state.ts";

type Place = Omit<Snapshot, "data">;

/**
 * A snapshot of what a state machine gave. A function is called once at most, when `data` is read: a simulated disk
 * keeps records as they are, and most snapshots are replaced there before anybody has read them.
 */
export function snapshotOf(place: Place, text: string | (() => string)): Snapshot {
  if (typeof text !== "string") return new LazySnapshot(place, text);
  const { lastIncludedIndex, lastIncludedTerm, members } = place;
  return { lastIncludedIndex, lastIncludedTerm, members, data: text };
}

/** A class, because a getter on each object would cost more than the text. So `data` is lost where it is spread. */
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
