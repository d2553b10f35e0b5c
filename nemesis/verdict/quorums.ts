import { linkKey } from "../../cluster/interfaces/control.ts";
import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import { quorumSize, type Topology } from "../../cluster/interfaces/topology.ts";
import { type Effect, marked, suspendsService } from "../effect.ts";

/** A node with one of these marks cannot be part of a quorum. */
const missingMarks = ["down", "paused", "retired", "damaged", "away", "throttled"] as const;

/**
 * Whether every group has a quorum of nodes that are still members, running, not paused and all connected both ways while
 * all these effects are active.
 *
 * Searches for a clique by brute force, which is fast enough for the few nodes of a cluster.
 */
export function hasQuorums(topology: Topology, effects: readonly Effect[]): boolean {
  if (effects.some(suspendsService)) return false;
  const missing = new Set(missingMarks.flatMap((mark) => marked(effects, mark)));
  const cut = new Set(marked(effects, "cut").map(linkKey));
  const isOpen = (from: NodeName, to: NodeName): boolean => !cut.has(linkKey({ from, to }));

  /** Whether `size` of the candidates are all connected to each other. */
  function hasClique(size: number, candidates: readonly NodeName[]): boolean {
    if (candidates.length < size) return false;
    if (size === 0 || cut.size === 0) return true;
    return candidates.some((node, at) => {
      const peers = candidates.slice(at + 1).filter((to) => isOpen(node, to) && isOpen(to, node));
      return hasClique(size - 1, peers);
    });
  }
  return topology.groups.every((group) => {
    const alive = group.nodes.filter((node) => !missing.has(node));
    return hasClique(quorumSize(group), alive);
  });
}
