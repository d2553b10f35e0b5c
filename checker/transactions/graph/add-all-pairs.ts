import type { GraphBuilder } from "./graph.ts";

/**
 * Adds an edge from each of `sources` to each of `targets` other than itself. If that would take many edges, uses junctions
 * (helper vertices that are no transactions) instead: one chain leads to all targets up to a position, and another to all targets
 * from a position on. A source that is also a target can thus skip itself.
 */
export function addAllPairs(
  graph: GraphBuilder,
  sources: readonly number[],
  targets: readonly number[],
  kind: number,
): void {
  if (sources.length * targets.length <= 4 * (sources.length + targets.length)) {
    for (const source of sources) for (const target of targets) graph.add(source, target, kind);
    return;
  }
  const distinct = [...new Set(targets)];
  const upTo = chain(graph, distinct, kind);
  const fromOn = chain(graph, [...distinct].reverse(), kind).reverse();
  const places = new Map(distinct.map((target, place) => [target, place]));
  for (const source of new Set(sources)) {
    const place = places.get(source) ?? distinct.length;
    const before = upTo[place - 1];
    const behind = fromOn[place + 1];
    if (before !== undefined) graph.add(source, before, kind);
    if (behind !== undefined) graph.add(source, behind, kind);
  }
}

/** Builds a chain of junctions, each leading to the target at its position and to all earlier targets. */
function chain(graph: GraphBuilder, targets: readonly number[], kind: number): number[] {
  const junctions: number[] = [];
  for (const target of targets) {
    const junction = graph.addJunction();
    graph.add(junction, target, kind);
    const before = junctions.at(-1);
    if (before !== undefined) graph.add(junction, before, kind);
    junctions.push(junction);
  }
  return junctions;
}
