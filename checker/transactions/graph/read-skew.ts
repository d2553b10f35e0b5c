import { dependencies, type Graph, GraphBuilder } from "./graph.ts";
import { ShortestWays, type Step } from "./shortest-way.ts";

/** The number of edges followed at once, one bit each. */
const batchSize = 32;

/**
 * Finds a cycle with exactly one `rw` edge in a graph whose other edges are acyclic; null if there is none. Components do not
 * reveal such a cycle: each `rw` edge a -> b needs a path from b to a over the other edges. These paths are searched 32 at a
 * time, in the topological order of the other edges, and only between the two ends.
 */
export function readSkew(graph: Graph): readonly Step[] | null {
  const { count, junctions, offsets, targets, kinds } = graph;
  const others = withoutRw(graph);
  const order = topologicalOrder(others);
  const places = new Int32Array(count);
  for (const [place, vertex] of order.entries()) places[vertex] = place;
  /** Only an edge that leads backwards in the order can close a cycle. */
  const back: { source: number; target: number }[] = [];
  for (let source = 0; source < junctions; source++) {
    for (let edge = offsets[source] as number; edge < (offsets[source + 1] as number); edge++) {
      const target = targets[edge] as number;
      const leadsBack = (places[target] as number) < (places[source] as number);
      if (kinds[edge] === dependencies.rw && leadsBack) back.push({ source, target });
    }
  }
  back.sort((a, b) => (places[a.target] as number) - (places[b.target] as number));
  const bits = new Int32Array(count);
  for (let first = 0; first < back.length; first += batchSize) {
    const batch = back.slice(first, first + batchSize);
    const closed = closedOf(batch, { others, order, places, bits });
    if (closed.length === 0) continue;
    const ways = new ShortestWays(others);
    const cycles = closed.map(({ source, target }) => close(ways, source, target));
    return cycles.reduce((a, b) => (b.length < a.length ? b : a));
  }
  return null;
}

/**
 * The edges of all other kinds. Junctions (helper vertices after the transactions) keep their edges, because only `rw` edges lead
 * into them.
 */
function withoutRw({ count, junctions, offsets, targets, kinds }: Graph): Graph {
  const builder = new GraphBuilder(junctions);
  builder.count = count;
  for (let vertex = 0; vertex < count; vertex++) {
    for (let edge = offsets[vertex] as number; edge < (offsets[vertex + 1] as number); edge++) {
      const kind = kinds[edge] as number;
      if (vertex < junctions && kind === dependencies.rw) continue;
      builder.add(vertex, targets[edge] as number, kind);
    }
  }
  return builder.finish();
}

/** An order in which every edge leads to a later vertex (Kahn 1962). */
function topologicalOrder({ count, offsets, targets }: Graph): Int32Array {
  const before = new Int32Array(count);
  for (const target of targets) before[target] = (before[target] as number) + 1;
  const order = new Int32Array(count);
  let length = 0;
  for (let vertex = 0; vertex < count; vertex++) if (before[vertex] === 0) order[length++] = vertex;
  for (let at = 0; at < length; at++) {
    const vertex = order[at] as number;
    for (let edge = offsets[vertex] as number; edge < (offsets[vertex + 1] as number); edge++) {
      const target = targets[edge] as number;
      before[target] = (before[target] as number) - 1;
      if (before[target] === 0) order[length++] = target;
    }
  }
  return order;
}

type Edge = { readonly source: number; readonly target: number };
type Ordered = {
  readonly others: Graph;
  readonly order: Int32Array;
  readonly places: Int32Array;
  /** Scratch space that is all 0 before and after each use. */
  readonly bits: Int32Array;
};

/** The edges in a batch of at most 32 whose target has a path to their source. */
function closedOf(batch: readonly Edge[], { others, order, places, bits }: Ordered): Edge[] {
  const { offsets, targets } = others;
  let last = 0;
  for (const [bit, { source, target }] of batch.entries()) {
    bits[target] = (bits[target] as number) | (1 << bit);
    last = Math.max(last, places[source] as number);
  }
  const first = places[batch[0]?.target ?? 0] as number;
  const touched: number[] = [];
  for (let at = first; at <= last; at++) {
    const vertex = order[at] as number;
    const here = bits[vertex] as number;
    if (here === 0) continue;
    touched.push(vertex);
    for (let edge = offsets[vertex] as number; edge < (offsets[vertex + 1] as number); edge++) {
      const target = targets[edge] as number;
      if ((places[target] as number) > last) continue;
      bits[target] = (bits[target] as number) | here;
    }
  }
  const closed = batch.filter(({ source }, bit) => ((bits[source] as number) & (1 << bit)) !== 0);
  for (const vertex of touched) bits[vertex] = 0;
  return closed;
}

function close(ways: ShortestWays, source: number, target: number): Step[] {
  const way = ways.find(target, source, Number.MAX_SAFE_INTEGER) ?? [];
  const [first] = way;
  // If the target is a junction, the path begins after it.
  const to = first === undefined ? target : first.from;
  return [{ from: source, kind: dependencies.rw, to }, ...way];
}
