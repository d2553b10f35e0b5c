import { grown } from "../../base/grown.ts";

/**
 * Why one transaction precedes another in every order that explains the history (Adya 1999): it wrote the version before the
 * other's (`ww`), wrote what the other read (`wr`), read what the other overwrote (`rw`), ran earlier in the same process
 * (`process`), or ended before the other began (`realtime`). The codes are bits, so that a set of them is a number.
 */
export const dependencies = { ww: 1, wr: 2, rw: 4, process: 8, realtime: 16 } as const;

export type DependencyName = keyof typeof dependencies;

/**
 * Edges in compressed sparse rows. The edges of vertex v lead to `targets[offsets[v]]` up to, but excluding,
 * `targets[offsets[v + 1]]`. `kinds` holds their dependencies.
 *
 * Vertices from `junctions` on are not transactions. A path through them represents one edge between the transactions at its
 * ends, with the kind of the edge that entered it. Connecting every vertex of one set to every vertex of another thus costs
 * the sum of their sizes, not the product.
 */
export type Graph = {
  readonly count: number;
  readonly junctions: number;
  readonly offsets: Int32Array;
  readonly targets: Int32Array;
  readonly kinds: Uint8Array;
};

/** Collects edges as they are found, and drops self-loops. */
export class GraphBuilder {
  /** Vertices, junctions included. */
  count: number;
  edges: number = 0;
  readonly #junctions: number;
  #from = new Int32Array(1024);
  #to = new Int32Array(1024);
  #kind = new Uint8Array(1024);

  constructor(transactions: number) {
    this.count = transactions;
    this.#junctions = transactions;
  }

  addJunction(): number {
    return this.count++;
  }

  add(from: number, to: number, kind: number): void {
    if (from === to) return;
    const edge = this.edges++;
    if (edge === this.#from.length) {
      this.#from = grown(this.#from, this.edges);
      this.#to = grown(this.#to, this.edges);
      this.#kind = grown(this.#kind, this.edges);
    }
    this.#from[edge] = from;
    this.#to[edge] = to;
    this.#kind[edge] = kind;
  }

  finish(): Graph {
    const { count, edges } = this;
    const offsets = new Int32Array(count + 2);
    for (let edge = 0; edge < edges; edge++) {
      const place = (this.#from[edge] as number) + 2;
      offsets[place] = (offsets[place] as number) + 1;
    }
    for (let v = 2; v < offsets.length; v++) {
      offsets[v] = (offsets[v] as number) + (offsets[v - 1] as number);
    }
    const targets = new Int32Array(edges);
    const kinds = new Uint8Array(edges);
    for (let edge = 0; edge < edges; edge++) {
      const row = (this.#from[edge] as number) + 1;
      const place = offsets[row] as number;
      offsets[row] = place + 1;
      targets[place] = this.#to[edge] as number;
      kinds[place] = this.#kind[edge] as number;
    }
    return { count, junctions: this.#junctions, offsets, targets, kinds };
  }
}
