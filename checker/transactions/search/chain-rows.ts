import { type Graph, GraphBuilder } from "../graph/graph.ts";
import { emitOverwrite, type Footprint } from "./footprint.ts";

// Part of the search for a valid order of transactions. A member is a transaction, and its events are its commit `m` and its
// begin `m + beginOffset`. A chain is a run of writes to one key whose order is known. Two chains overlap if the current
// `position` of the events puts neither of them, with the reads of its last write, before the other.

/**
 * Keeps each key's chains in the order of their events, and finds neighbors that overlap. If no neighbors overlap, no two chains
 * do, so the pairs are never listed.
 */
export class ChainRows {
  /** The work done so far. */
  steps = 0;
  readonly #footprint: Footprint;
  readonly #beginOffset: number;
  readonly #position: Int32Array;
  /** By chain: its neighbors, or -1. */
  readonly #previous: Int32Array;
  readonly #next: Int32Array;
  /** The chains that may overlap their predecessor. */
  readonly #work: number[] = [];
  readonly #isQueued: Uint8Array;
  /** From each event to the chains whose extent depends on it. Built when the first event moves. */
  #touched: Graph | null = null;

  constructor(footprint: Footprint, beginOffset: number, position: Int32Array) {
    this.#footprint = footprint;
    this.#beginOffset = beginOffset;
    this.#position = position;
    const count = footprint.first.length;
    this.#previous = new Int32Array(count).fill(-1);
    this.#next = new Int32Array(count).fill(-1);
    this.#isQueued = new Uint8Array(count);
    const start = Int32Array.from(
      footprint.first,
      (_, chain) => position[this.headOf(chain)] ?? -1,
    );
    const byStart = (one: number, other: number): number =>
      (start[one] as number) - (start[other] as number);
    for (const chains of footprint.chainsOf) {
      const row = [...chains].sort(byStart);
      for (let at = 1; at < row.length; at++) this.#join(row[at - 1] as number, row[at] as number);
    }
    const suspects = [...start.keys()].filter((chain) => {
      const before = this.#previous[chain] as number;
      return before !== -1 && !this.#isBefore(before, chain);
    });
    // The earliest is taken first.
    for (const chain of suspects.sort(byStart).reverse()) this.requeue(chain);
  }

  /** The member that writes first in a chain; -1 for the initial state. */
  headOf(chain: number): number {
    return this.#footprint.writer[this.#footprint.first[chain] as number] as number;
  }

  /** The edges that put one chain before another, as pairs of events. */
  edgesOf(before: number, after: number): number[] {
    const { first, last } = this.#footprint;
    const edges: number[] = [];
    emitOverwrite(
      this.#footprint,
      last[before] as number,
      first[after] as number,
      (kind, from, to) => {
        if (kind === "rw") edges.push(from + this.#beginOffset, to);
        else edges.push(from, to + this.#beginOffset);
      },
    );
    return edges;
  }

  /** Two neighbors that are in neither order; null if there are none. Call `requeue` with the second one. */
  takeOverlap(): readonly [before: number, after: number] | null {
    for (let chain = this.#work.pop(); chain !== undefined; chain = this.#work.pop()) {
      this.#isQueued[chain] = 0;
      const before = this.#previous[chain] as number;
      if (this.#isBefore(before, chain)) continue;
      if (!this.#isBefore(chain, before)) return [before, chain];
      const after = this.#next[chain] as number;
      this.#join(this.#previous[before] as number, chain);
      this.#join(chain, before);
      this.#join(before, after);
      this.requeue(after);
      this.requeue(chain);
    }
    return null;
  }

  requeue(chain: number): void {
    if (chain === -1 || this.#previous[chain] === -1 || this.#isQueued[chain] === 1) return;
    this.#isQueued[chain] = 1;
    this.#work.push(chain);
  }

  onMove(event: number): void {
    this.#touched ??= this.#findTouched();
    const { offsets, targets } = this.#touched;
    for (let edge = offsets[event] as number; edge < (offsets[event + 1] as number); edge++) {
      const chain = ~(targets[edge] as number);
      this.requeue(this.#next[chain] as number);
      this.requeue(chain);
    }
  }

  #join(before: number, after: number): void {
    this.#next[before] = after;
    if (after !== -1) this.#previous[after] = before;
  }

  #isBefore(before: number, after: number): boolean {
    const { writer, last, readStart, reader } = this.#footprint;
    const position = this.#position;
    const head = this.headOf(after);
    if (head === -1) return false;
    const write = last[before] as number;
    const tail = writer[write] as number;
    this.steps++;
    if (tail !== -1 && (position[tail] as number) > (position[head + this.#beginOffset] as number))
      return false;
    for (let read = readStart[write] as number; read < (readStart[write + 1] as number); read++) {
      const begin = (reader[read] as number) + this.#beginOffset;
      if ((position[begin] as number) > (position[head] as number)) return false;
    }
    return true;
  }

  /** Chains are stored as their complement, because the graph would drop an edge between equal numbers. */
  #findTouched(): Graph {
    const { writer, last, readStart, reader } = this.#footprint;
    const builder = new GraphBuilder(this.#position.length);
    for (const [chain, write] of last.entries()) {
      const head = this.headOf(chain);
      for (const event of new Set([head, head + this.#beginOffset, writer[write] as number]))
        if (event !== -1 && (head !== -1 || event === writer[write])) builder.add(event, ~chain, 1);
      for (let read = readStart[write] as number; read < (readStart[write + 1] as number); read++)
        builder.add((reader[read] as number) + this.#beginOffset, ~chain, 1);
    }
    return builder.finish();
  }
}
