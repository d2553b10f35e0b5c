import { linkKey } from "../../cluster/interfaces/control.ts";
import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import { type Effect, marked } from "../effect.ts";
import { majoritySize } from "../targets/majority-size.ts";

/** A node with one of these marks cannot be part of a majority. */
const missingMarks = ["down", "paused", "retired", "damaged", "away", "throttled"] as const;

/**
 * Whether more than half of the voters are still voters, running, not paused and all connected both ways while all these
 * effects are active. Raft can then elect a leader and commit.
 *
 * Searches for a clique by brute force, which is fast enough for the few nodes of a cluster.
 */
export function hasConnectedMajority(
  voters: readonly NodeName[],
  effects: readonly Effect[],
): boolean {
  // A leader that still sends its heartbeats is not replaced, so one such node or link can stop the whole cluster.
  if (effects.some(({ impaired, degraded }) => impaired ?? degraded)) return false;
  const missing = new Set(missingMarks.flatMap((mark) => marked(effects, mark)));
  const alive = voters.filter((node) => !missing.has(node));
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
  return hasClique(majoritySize(voters.length), alive);
}
