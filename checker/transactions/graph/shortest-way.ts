import { partOf } from "./derived-graphs.ts";
import type { Graph } from "./graph.ts";

/** One transaction follows another, and why. */
export type Step = { readonly from: number; readonly kind: number; readonly to: number };

/**
 * Finds shortest paths in a dependency graph, breadth first. The vertices from `junctions` on are helpers and not transactions,
 * so a path through them is one step. `edgesSeen` counts the work done, so that callers can limit it.
 */
export class ShortestWays {
  edgesSeen = 0;
  readonly #graph: Graph;
  /** Steps from the start; -1 if not visited. */
  readonly #distance: Int32Array;
  readonly #cameFrom: Int32Array;
  readonly #cameBy: Uint8Array;
  #met: number[] = [];

  constructor(graph: Graph) {
    this.#graph = graph;
    this.#distance = new Int32Array(graph.count).fill(-1);
    this.#cameFrom = new Int32Array(graph.count);
    this.#cameBy = new Uint8Array(graph.count);
  }

  /** The shortest path of 1 to `most` steps; null if there is none. A path from a vertex to itself is a cycle. */
  find(from: number, to: number, most: number): Step[] | null {
    const distance = this.#distance;
    let level = [from];
    for (let steps = 0; steps <= most && level.length > 0 && distance[to] === -1; steps++) {
      level = this.#expand(level, steps, most);
    }
    const way = distance[to] === -1 ? null : this.#wayTo(from, to);
    for (const vertex of this.#met) distance[vertex] = -1;
    this.#met = [];
    return way;
  }

  /** Visits and returns the vertices one step beyond `level`. `level` itself grows, because a junction adds no distance. */
  #expand(level: number[], steps: number, most: number): number[] {
    const { junctions, offsets, targets, kinds } = this.#graph;
    const next: number[] = [];
    for (let at = 0; at < level.length; at++) {
      const vertex = level[at] as number;
      const isJunction = vertex >= junctions;
      const reached = isJunction ? steps : steps + 1;
      if (reached > most) continue;
      const end = offsets[vertex + 1] as number;
      for (let edge = offsets[vertex] as number; edge < end; edge++) {
        this.edgesSeen++;
        const target = targets[edge] as number;
        const known = this.#distance[target] as number;
        if (known !== -1 && known <= reached) continue;
        if (known === -1) this.#met.push(target);
        this.#distance[target] = reached;
        this.#cameFrom[target] = vertex;
        this.#cameBy[target] = kinds[edge] as number;
        (isJunction ? level : next).push(target);
      }
    }
    return next;
  }

  /** Traces the path backwards. A path through junctions has the kind of the edge that entered it. */
  #wayTo(from: number, to: number): Step[] {
    const { junctions } = this.#graph;
    const way: Step[] = [];
    let end = to;
    let vertex = to;
    do {
      const before = this.#cameFrom[vertex] as number;
      if (before < junctions) {
        way.push({ from: before, kind: this.#cameBy[vertex] as number, to: end });
        end = before;
      }
      vertex = before;
    } while (vertex !== from);
    return way.reverse();
  }
}

/** The limit on edges examined in search of a shorter cycle (a few tenths of a second). */
const edgesMax = 10_000_000;

/** The shortest cycle of a strongly connected graph. For a very large graph, just a short cycle. */
export function shortestCycle(graph: Graph): readonly Step[] {
  const ways = new ShortestWays(graph);
  let shortest: readonly Step[] | null = null;
  for (let vertex = 0; vertex < graph.junctions; vertex++) {
    if (shortest !== null && (shortest.length <= 2 || ways.edgesSeen > edgesMax)) break;
    const most: number = shortest === null ? graph.count : shortest.length - 1;
    shortest = ways.find(vertex, vertex, most) ?? shortest;
  }
  if (shortest === null) throw new Error("a strongly connected graph must have a cycle");
  return shortest;
}

/** Like `shortestCycle`, for one strongly connected component over the edges of the kinds in `mask`. */
export function shortestCycleIn(graph: Graph, component: Int32Array, mask: number): Step[] {
  const { graph: part, vertices } = partOf(graph, component, mask);
  const inGraph = (vertex: number): number => vertices[vertex] as number;
  return shortestCycle(part).map(({ from, kind, to }) => ({
    from: inGraph(from),
    kind,
    to: inGraph(to),
  }));
}
