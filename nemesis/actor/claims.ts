/**
 * Tracks which fault instances hold a resource (a node or a link) and the setting that each one wants. Claims are stored by
 * instance id instead of counted, so claiming and releasing are idempotent.
 */
export class Claims<Wish = true> {
  readonly #wishesByThing = new Map<string, Map<string, Wish>>();

  /** The current wishes for this resource, by holder. */
  of(thing: string): Map<string, Wish> {
    const wishes = this.#wishesByThing.get(thing) ?? new Map<string, Wish>();
    this.#wishesByThing.set(thing, wishes);
    return wishes;
  }

  /** A null wish releases the claim. */
  want(thing: string, id: string, wish: Wish | null): void {
    if (wish === null) this.of(thing).delete(id);
    else this.of(thing).set(id, wish);
  }

  /** Releases the claim. Returns true if no other holder remains. */
  letGo(thing: string, id: string): boolean {
    this.want(thing, id, null);
    return this.of(thing).size === 0;
  }
}
