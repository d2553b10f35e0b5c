import type { Operations } from "../../../history/operations.ts";
import type { Blocks } from "./blocks.ts";
import type { Clusters } from "./clusters.ts";

// Part of the fast path for registers. A cluster is one value with its setter and its readers. A block is a write's cluster and
// those that cas operations chained to it, and is named by its first cluster (its root).

/** The maximum distance that a block is moved. */
const movesMax = 16;
const rounds = 2;

/**
 * Rearranges a conflict-free order of blocks so that the values that rejected cas operations missed are replaced in time: a
 * value present before the call must be replaced before the return. The order stays conflict-free, but is not guaranteed to
 * explain every rejection.
 *
 * If no block can move, an unobserved mutation of unknown outcome may have replaced the value. Returns those mutations, keyed
 * by the cluster that each directly follows. The start times later show whether that is possible.
 */
export function makeWay(
  order: Int32Array,
  { call, return: end, input }: Operations,
  clusters: Clusters,
  blocks: Blocks,
): ReadonlyMap<number, number> {
  const { first, last } = blocks;
  const unseen = blocks.unseen();
  const followers = new Map<number, number>();
  const place = new Map<number, number>();
  for (const [at, root] of order.entries()) place.set(root, at);
  const begin = (at: number): number => call[clusters.setter[order[at] ?? 0] ?? 0] ?? Infinity;
  /** Whether a may come after b. */
  const canFollow = (a: number, b: number): boolean => (first[a] ?? 0) > (last[b] ?? 0);

  for (let round = 0; round < rounds; round++) {
    for (const row of clusters.refused) {
      const cluster = clusters.find(input.a[row] ?? 0);
      if (cluster === -1 || !blocks.isLastBefore(cluster, call[row] ?? 0)) continue;
      if (followers.has(cluster)) continue;
      const at = place.get(blocks.rootOf(cluster));
      const until = end[row] ?? 0;
      if (at === undefined || (at + 1 < order.length && begin(at + 1) < until)) continue;
      if (moveBehind(order, at, until) || moveAhead(order, at, until)) {
        const from = Math.max(0, at - movesMax);
        for (let i = from; i <= at + movesMax && i < order.length; i++) place.set(order[i] ?? 0, i);
      } else follow(cluster, until);
    }
  }
  return followers;

  function follow(cluster: number, until: number): void {
    const found = unseen.findIndex((other) => {
      const parent = clusters.parent[other] ?? -1;
      const setter = clusters.setter[other] ?? 0;
      return (parent === -1 || parent === cluster) && (call[setter] ?? 0) < until;
    });
    if (found === -1) return;
    followers.set(cluster, unseen[found] ?? 0);
    unseen.splice(found, 1);
  }

  /** Moves an earlier block to just after the block at `at`. */
  function moveBehind(list: Int32Array, at: number, until: number): boolean {
    for (let from = at - 1; from >= 0 && from >= at - movesMax; from--) {
      const moved = list[from] ?? 0;
      if (moved === 0 || begin(from) > until) continue;
      if (!list.subarray(from + 1, at + 1).every((root) => canFollow(moved, root))) continue;
      list.copyWithin(from, from + 1, at + 1);
      list[at] = moved;
      return true;
    }
    return false;
  }

  /** Moves a later block to just after the block at `at`. */
  function moveAhead(list: Int32Array, at: number, until: number): boolean {
    for (let from = at + 2; from < list.length && from <= at + movesMax; from++) {
      const moved = list[from] ?? 0;
      if (begin(from) > until) continue;
      if (!list.subarray(at + 1, from).every((root) => canFollow(root, moved))) continue;
      list.copyWithin(at + 2, at + 1, from);
      list[at + 1] = moved;
      return true;
    }
    return false;
  }
}
