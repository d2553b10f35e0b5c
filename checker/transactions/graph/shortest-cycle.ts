import type { Graph } from "./graph.ts";
import { ShortestWays, type Step } from "./shortest-way.ts";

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
