import { dependencies, type Graph, GraphBuilder } from "./graph.ts";

// Graphs in which the `transactions` checker searches for cycles. The vertices below `junctions` are transactions. The others are
// helpers, and a path through them counts as one edge.

/** A subgraph. Its vertex i is `vertices[i]` in the original graph. */
export type Part = { readonly graph: Graph; readonly vertices: Int32Array };

/** The subgraph on these vertices, with the edges of the kinds in `mask`. */
export function partOf(graph: Graph, within: Iterable<number>, mask: number): Part {
  const vertices = Int32Array.from(within).sort();
  const { offsets, targets, kinds, junctions } = graph;
  const places = new Map<number, number>();
  let transactions = 0;
  for (const [place, vertex] of vertices.entries()) {
    places.set(vertex, place);
    if (vertex < junctions) transactions++;
  }
  const builder = new GraphBuilder(transactions);
  builder.count = vertices.length;
  for (const [place, vertex] of vertices.entries()) {
    for (let edge = offsets[vertex] as number; edge < (offsets[vertex + 1] as number); edge++) {
      const target = places.get(targets[edge] as number);
      const kind = kinds[edge] as number;
      if (target !== undefined && (kind & mask) !== 0) builder.add(place, target, kind);
    }
  }
  return { graph: builder.finish(), vertices };
}

/**
 * The graph whose cycles are those without two consecutive `rw` edges. Each vertex v appears twice: as 2v + 1 when reached by
 * an `rw` edge, and as 2v otherwise.
 */
export function withRwApart({ count, junctions, offsets, targets, kinds }: Graph): Graph {
  const builder = new GraphBuilder(2 * junctions);
  builder.count = 2 * count;
  for (let vertex = 0; vertex < count; vertex++) {
    for (let edge = offsets[vertex] as number; edge < (offsets[vertex + 1] as number); edge++) {
      const to = 2 * (targets[edge] as number);
      const kind = kinds[edge] as number;
      if (vertex >= junctions) {
        builder.add(2 * vertex, to, kind);
        builder.add(2 * vertex + 1, to + 1, kind);
      } else if (kind === dependencies.rw) builder.add(2 * vertex, to + 1, kind);
      else {
        builder.add(2 * vertex, to, kind);
        builder.add(2 * vertex + 1, to, kind);
      }
    }
  }
  return builder.finish();
}
