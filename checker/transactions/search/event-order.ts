import { type Graph, GraphBuilder } from "../graph/graph.ts";

// The events are the begins and commits of transactions, which `find-order.ts` tries to order. An edge's label names the guess of
// that search from which it follows, so that a cycle tells which guesses contradict each other.

/** The label of an edge that depends on no guess. */
export const certain = -1;

/** By event: pairs of another event and a label. */
type Added = (number[] | undefined)[];

/**
 * Keeps events in a topological order while edges are added and removed. Every search visits only the events between two
 * positions, so a history whose first order is nearly right costs little. Removing an edge leaves the order valid.
 */
export class EventOrder {
  /** By event. */
  readonly position: Int32Array;
  /** The work done so far. */
  steps = 0;
  readonly #eventAt: Int32Array;
  readonly #earlier: Graph;
  readonly #later: Graph;
  readonly #addedEarlier: Added;
  readonly #addedLater: Added;
  /** The ends of the added edges, oldest first. */
  readonly #edges: number[] = [];
  readonly #onMove: (event: number) => void;
  /** By event: the search that reached it last, from where, and by which label. */
  readonly #seenBy: Int32Array;
  readonly #cameFrom: Int32Array;
  readonly #cameBy: Int32Array;
  #search = 0;
  #reached: number[] = [];

  constructor(earlier: Graph, position: Int32Array, onMove: (event: number) => void) {
    const { count, offsets, targets } = earlier;
    const later = new GraphBuilder(count);
    this.#eventAt = new Int32Array(count);
    for (let event = 0; event < count; event++) {
      this.#eventAt[position[event] as number] = event;
      for (let edge = offsets[event] as number; edge < (offsets[event + 1] as number); edge++)
        later.add(targets[edge] as number, event, 1);
    }
    this.position = position;
    this.#earlier = earlier;
    this.#later = later.finish();
    this.#addedEarlier = new Array(count).fill(undefined);
    this.#addedLater = new Array(count).fill(undefined);
    this.#onMove = onMove;
    this.#seenBy = new Int32Array(count);
    this.#cameFrom = new Int32Array(count);
    this.#cameBy = new Int32Array(count);
  }

  /** Pass it to `removeSince` to remove the edges that are added from now on. */
  get mark(): number {
    return this.#edges.length;
  }

  removeSince(mark: number): void {
    while (this.#edges.length > mark) {
      const later = this.#addedLater[this.#edges.pop() as number] as number[];
      const earlier = this.#addedEarlier[this.#edges.pop() as number] as number[];
      later.length -= 2;
      earlier.length -= 2;
    }
  }

  /** The labels on a cycle that this edge would close, or null if it closes none. */
  findCycle(from: number, to: number): number[] | null {
    if ((this.position[from] as number) < (this.position[to] as number)) return null;
    if (!this.#reaches(to, from)) return null;
    const labels: number[] = [];
    for (let event = from; event !== to; event = this.#cameFrom[event] as number) {
      if (this.#cameBy[event] !== certain) labels.push(this.#cameBy[event] as number);
    }
    return labels;
  }

  /** Adds an edge, unless it would close a cycle. Returns what `findCycle` does. */
  add(from: number, to: number, label: number): number[] | null {
    const cycle = this.findCycle(from, to);
    if (cycle !== null) return cycle;
    if ((this.position[from] as number) > (this.position[to] as number)) this.#reorder(from, to);
    this.#addedLater[from] ??= [];
    this.#addedLater[from].push(to, label);
    this.#addedEarlier[to] ??= [];
    this.#addedEarlier[to].push(from, label);
    this.#edges.push(to, from);
    return null;
  }

  /** Follows guessed edges last, so that a cycle depends on few guesses. */
  #reaches(start: number, goal: number): boolean {
    const { position } = this;
    const { offsets, targets } = this.#later;
    const seenBy = this.#seenBy;
    const limit = position[goal] as number;
    const search = ++this.#search;
    const reached = [start];
    const postponed: number[] = [];
    const visit = (from: number, to: number, label: number): void => {
      if (seenBy[to] === search || (position[to] as number) > limit) return;
      seenBy[to] = search;
      this.#cameFrom[to] = from;
      this.#cameBy[to] = label;
      reached.push(to);
    };
    seenBy[start] = search;
    let resumed = 0;
    for (let at = 0; seenBy[goal] !== search;) {
      if (at === reached.length) {
        if (resumed === postponed.length) break;
        visit(
          postponed[resumed++] as number,
          postponed[resumed++] as number,
          postponed[resumed++] as number,
        );
        continue;
      }
      const event = reached[at++] as number;
      const end = offsets[event + 1] as number;
      for (let edge = offsets[event] as number; edge < end; edge++)
        visit(event, targets[edge] as number, certain);
      const added = this.#addedLater[event];
      for (let edge = 0; added !== undefined && edge < added.length; edge += 2) {
        if (added[edge + 1] === certain) visit(event, added[edge] as number, certain);
        else postponed.push(event, added[edge] as number, added[edge + 1] as number);
      }
    }
    this.steps += reached.length + resumed;
    this.#reached = reached;
    return seenBy[goal] === search;
  }

  /** Moves the descendants of `to` behind `from`, or the ancestors of `from` in front of `to`, whichever are fewer. */
  #reorder(from: number, to: number): void {
    const { position } = this;
    const [low, high] = [position[to] as number, position[from] as number];
    const descendants = this.#reached;
    const ancestors = this.#ancestors(from, low, descendants.length);
    const moved = ancestors ?? descendants;
    const search = ++this.#search;
    for (const event of moved) this.#seenBy[event] = search;
    // The others close ranks, starting at the end that the moved events leave.
    const [start, end, step] = ancestors === null ? [low, high, 1] : [high, low, -1];
    moved.sort((one, other) => step * ((position[one] as number) - (position[other] as number)));
    let place = start;
    const put = (event: number): void => {
      this.#eventAt[place] = event;
      position[event] = place;
      place += step;
    };
    for (let at = start; at !== end + step; at += step) {
      const event = this.#eventAt[at] as number;
      if (this.#seenBy[event] !== search) put(event);
    }
    for (const event of moved) put(event);
    for (const event of moved) this.#onMove(event);
    this.steps += (high - low) >> 3;
  }

  /** The event and its ancestors behind position `low`; null if there are more than `most`. */
  #ancestors(start: number, low: number, most: number): number[] | null {
    const { offsets, targets } = this.#earlier;
    const search = ++this.#search;
    const found = [start];
    const visit = (event: number): void => {
      if (this.#seenBy[event] === search || (this.position[event] as number) < low) return;
      this.#seenBy[event] = search;
      found.push(event);
    };
    for (const event of found) {
      if (found.length > most) return null;
      for (let edge = offsets[event] as number; edge < (offsets[event + 1] as number); edge++)
        visit(targets[edge] as number);
      const added = this.#addedEarlier[event] ?? [];
      for (let edge = 0; edge < added.length; edge += 2) visit(added[edge] as number);
    }
    return found;
  }
}
