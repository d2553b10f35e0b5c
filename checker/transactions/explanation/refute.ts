import type { DependencyName } from "../graph/graph.ts";
import { endings, type Transactions } from "../history/transactions.ts";
import {
  emitFixed,
  emitOverwrite,
  type Footprint,
  type OnDependency,
} from "../search/footprint.ts";
import type { Rules } from "../search/rules.ts";

/** A dependency between two rows. */
export type Edge = {
  readonly kind: DependencyName;
  readonly from: number;
  readonly to: number;
  /** The accesses that create it; absent for `process` and `realtime`. */
  readonly accesses?: { readonly from: number; readonly to: number };
  /** The order of two writes from which it follows; absent if it always holds. */
  readonly premise?: Order;
};

/** One chain of writes before another. `edges` start with the `ww` edge. */
export type Order = { readonly edges: Edge[]; otherwise?: readonly Edge[] };

/** Why no order exists: after the forced orders, either a cycle or two cases that both fail. */
export type Refutation = {
  readonly forced: readonly Order[];
  readonly cycle: readonly Edge[];
  readonly cases: readonly (Refutation & { readonly assumed: Order })[];
};

/** The limit on edges examined (about a second). */
const workMax = 50_000_000;

/**
 * Finds a proof that a person can follow for a few transactions (rows) that have no valid order. Their footprint has each key's
 * writes in chains, which are runs of writes with a known order. The proof tries both orders of two chains. Unlike the search, it
 * prefers simple steps to speed. Null if that takes too long.
 */
export function refute(
  transactions: Transactions,
  footprint: Footprint,
  rules: Rules,
): Refutation | null {
  const { rows, chainsOf, first, last } = footprint;
  const collect =
    (edges: Edge[], premise?: Order): OnDependency =>
    (kind, from, to, fromAccess, toAccess) => {
      const accesses = { from: fromAccess, to: toAccess };
      edges.push({
        kind,
        from: rows[from] as number,
        to: rows[to] as number,
        accesses,
        ...(premise && { premise }),
      });
    };
  const orderOf = (before: number, after: number): Order => {
    const order: Order = { edges: [] };
    emitOverwrite(
      footprint,
      last[before] as number,
      first[after] as number,
      collect(order.edges, order),
    );
    return order;
  };
  const fixed: Edge[] = [];
  const pairs: (readonly [Order, Order])[] = [];
  emitFixed(footprint, collect(fixed));
  for (const [initial = 0, ...chains] of chainsOf) {
    for (const [at, chain] of chains.entries()) {
      emitOverwrite(footprint, last[initial] as number, first[chain] as number, collect(fixed));
      for (const other of chains.slice(0, at))
        pairs.push([orderOf(other, chain), orderOf(chain, other)]);
    }
  }
  fixed.push(...timeEdges(transactions, rows, rules));
  return new Prover(rules).prove(fixed, fixed, pairs);
}

function* timeEdges(
  { ending, process, call, return: returns }: Transactions,
  rows: readonly number[],
  { follows }: Rules,
): Generator<Edge> {
  for (const from of follows === "nothing" ? [] : rows) {
    for (const to of ending[from] === endings.committed ? rows : []) {
      if ((returns[from] as number) > (call[to] as number)) continue;
      if (follows === "real-time") yield { kind: "realtime", from, to };
      else if (process[from] === process[to]) yield { kind: "process", from, to };
    }
  }
}

type Pair = readonly [Order, Order];

class Prover {
  readonly #hasSnapshots: boolean;
  #work = 0;

  constructor({ hasSnapshots }: Rules) {
    this.#hasSnapshots = hasSnapshots;
  }

  /** `known` includes `added`, and has no cycle without them. */
  prove(known: readonly Edge[], added: readonly Edge[], pairs: readonly Pair[]): Refutation | null {
    const cycle = this.#simplestCycle(known, added);
    if (cycle !== null) return { forced: [], cycle, cases: [] };
    if (this.#work > workMax) return null;
    const proveWith = (order: Order, pair: Pair): Refutation | null =>
      this.prove(
        [...known, ...order.edges],
        order.edges,
        pairs.filter((other) => other !== pair),
      );

    const step = this.#simplestStep(known, pairs);
    if (step !== null) {
      // Both cases of a split may force the same order, each for its own reason.
      const forced: Order = { edges: [], otherwise: step.otherwise };
      forced.edges.push(...step.order.edges.map((edge) => ({ ...edge, premise: forced })));
      const rest = proveWith(forced, step.pair);
      return rest !== null && uses(rest, forced)
        ? { ...rest, forced: [forced, ...rest.forced] }
        : rest;
    }
    // Orders with more edges have more consequences.
    const weightOf = ([one, other]: Pair): number => one.edges.length * other.edges.length;
    const [pair] = [...pairs].sort((one, other) => weightOf(other) - weightOf(one));
    const cases: Refutation["cases"][number][] = [];
    for (const assumed of pair ?? []) {
      const rest = proveWith(assumed, pair as Pair);
      if (rest === null || !uses(rest, assumed)) return rest;
      cases.push({ ...rest, assumed });
    }
    return pair === undefined ? null : { forced: [], cycle: [], cases };
  }

  /** The order whose opposite closes the simplest cycle. */
  #simplestStep(known: readonly Edge[], pairs: readonly Pair[]) {
    let best: { pair: Pair; order: Order; otherwise: readonly Edge[] } | null = null;
    for (const pair of pairs) {
      for (const [order, opposite] of [pair, pair.toReversed()] as Pair[]) {
        const otherwise = this.#simplestCycle([...known, ...opposite.edges], opposite.edges);
        if (otherwise !== null && (best === null || costOf(otherwise) < costOf(best.otherwise)))
          best = { pair, order, otherwise };
      }
    }
    return best;
  }

  #simplestCycle(edges: readonly Edge[], through: readonly Edge[]): readonly Edge[] | null {
    let best: readonly Edge[] | null = null;
    for (const edge of this.#work > workMax ? [] : through) {
      const cycle = this.#cycleFrom(edges, edge);
      if (cycle !== null && (best === null || costOf(cycle) < costOf(best))) best = cycle;
    }
    return best;
  }

  /** A shortest cycle that starts with this edge. Snapshots allow a cycle in which one `rw` edge directly follows another. */
  #cycleFrom(edges: readonly Edge[], start: Edge): readonly Edge[] | null {
    const canFollow = (before: Edge, after: Edge): boolean =>
      before.to === after.from &&
      !(this.#hasSnapshots && before.kind === "rw" && after.kind === "rw");
    const stateOf = ({ to, kind }: Edge): number =>
      this.#hasSnapshots && kind === "rw" ? ~to : to;
    const seen = new Set([stateOf(start)]);
    const paths = [[start]];
    for (const path of paths) {
      const end = path.at(-1) as Edge;
      if (canFollow(end, start)) return path;
      this.#work += edges.length;
      for (const edge of edges) {
        if (!canFollow(end, edge) || seen.has(stateOf(edge))) continue;
        seen.add(stateOf(edge));
        paths.push([...path, edge]);
      }
    }
    return null;
  }
}

/** An `rw` edge is harder to follow than any number of others. */
function costOf(cycle: readonly Edge[]): number {
  return cycle.length + 1000 * cycle.filter(({ kind }) => kind === "rw").length;
}

/** Every cycle in the argument. */
export function cyclesOf({ forced, cycle, cases }: Refutation): (readonly Edge[])[] {
  const own = [...forced.map(({ otherwise = [] }) => otherwise), cycle];
  return [...own.filter(({ length }) => length > 0), ...cases.flatMap(cyclesOf)];
}

function uses(refutation: Refutation, order: Order): boolean {
  return cyclesOf(refutation).some((cycle) => cycle.some(({ premise }) => premise === order));
}
