import { addAllPairs } from "../graph/add-all-pairs.ts";
import { components } from "../graph/components.ts";
import { dependencies, type Graph, GraphBuilder } from "../graph/graph.ts";
import { shortestCycleIn } from "../graph/shortest-way.ts";
import type { Roles } from "../history/roles.ts";
import { access, endings, nothing, type Transactions } from "../history/transactions.ts";
import { type AssumptionName, assumptions } from "./assumptions.ts";

/** A key whose values have no order under what is assumed. */
export type CyclicVersions = {
  readonly key: number;
  /** Versions, or `nothing`: each before the next one, and the last before the first. */
  readonly versions: readonly number[];
  /** The assumptions in force when the cycle appeared. The last one created it. */
  readonly assumed: readonly AssumptionName[];
};

type Pair = { readonly key: number; readonly before: number; readonly after: number };

/**
 * Adds the dependencies between transactions on registers. A key is certainly empty before its first value. The rest of its
 * version order follows from `assumed`, applied one by one. An assumption that makes a key's order cyclic is reported, and
 * then ignored for that key.
 */
export function addRegisterOrder(
  transactions: Transactions,
  roles: Roles,
  graph: GraphBuilder,
  assumed: readonly AssumptionName[],
): CyclicVersions[] {
  const { versions, keyCount, writer, ending } = transactions;
  /** The vertices after the versions represent each key's initial empty state. */
  const vertexOf = (key: number, version: number): number =>
    version === nothing ? versions.count + key : version;
  const isKnown = (version: number): boolean =>
    version === nothing ||
    (writer[version] !== -1 && ending[writer[version] as number] !== endings.aborted);
  const accepted: Pair[] = [];
  for (let version = 0; version < versions.count; version++) {
    if (!isKnown(version) || roles.isFinal[version] === 0) continue;
    accepted.push({ key: versions.first[version] as number, before: nothing, after: version });
  }
  const toGraph = (pairs: readonly Pair[]): Graph => {
    const builder = new GraphBuilder(versions.count + keyCount);
    for (const { key, before, after } of pairs) {
      builder.add(vertexOf(key, before), vertexOf(key, after), 1);
    }
    return builder.finish();
  };
  const cyclic: CyclicVersions[] = [];
  const inOrder = (Object.keys(assumptions) as AssumptionName[]).filter((name) => {
    return assumed.includes(name);
  });
  for (const [place, name] of inOrder.entries()) {
    const pairs: Pair[] = [];
    assumptions[name].emitOrders(transactions, roles, (key, before, after) => {
      if (before !== after && isKnown(before) && isKnown(after)) pairs.push({ key, before, after });
    });
    const bad = new Set<number>();
    const order = toGraph([...accepted, ...pairs]);
    for (const component of components(order, 1)) {
      const [first = 0] = component;
      const key =
        first < versions.count ? (versions.first[first] as number) : first - versions.count;
      if (bad.has(key)) continue;
      bad.add(key);
      const cycle = shortestCycleIn(order, component, 1);
      const own = cycle.map(({ from }) => (from < versions.count ? from : nothing));
      cyclic.push({ key, versions: own, assumed: inOrder.slice(0, place + 1) });
    }
    for (const pair of pairs) if (!bad.has(pair.key)) accepted.push(pair);
  }
  addDependencies(transactions, roles, graph, toGraph(accepted));
  return cyclic;
}

/** Derives, from the version order, the order of the transactions that wrote and read those versions. */
function addDependencies(
  { versions, writer, ...transactions }: Transactions,
  roles: Roles,
  graph: GraphBuilder,
  order: Graph,
): void {
  const { count, ending, from, to, kind, key, value } = transactions;
  /** By vertex of `order`. */
  const readers: (number[] | undefined)[] = [];
  for (let t = 0; t < count; t++) {
    if (ending[t] !== endings.committed) continue;
    for (let at = from[t] as number; at < (to[t] as number); at++) {
      if (kind[at] !== access.read) continue;
      const version = value[at] as number;
      const by = version === nothing ? -1 : (writer[version] as number);
      if (by !== -1 && ending[by] !== endings.aborted) graph.add(by, t, dependencies.wr);
      if (roles.isExternal[at] === 0) continue;
      const vertex = version === nothing ? versions.count + (key[at] as number) : version;
      const known = readers[vertex];
      if (known === undefined) readers[vertex] = [t];
      else known.push(t);
    }
  }
  for (let vertex = 0; vertex < order.count; vertex++) {
    const start = order.offsets[vertex] as number;
    const end = order.offsets[vertex + 1] as number;
    if (start === end) continue;
    const behind = [...new Set(order.targets.subarray(start, end))]
      .filter((version) => version < versions.count)
      .map((version) => writer[version] as number);
    const by = vertex < versions.count ? (writer[vertex] as number) : -1;
    if (by !== -1) for (const next of behind) graph.add(by, next, dependencies.ww);
    const own = readers[vertex];
    if (own !== undefined) addAllPairs(graph, own, behind, dependencies.rw);
  }
}
