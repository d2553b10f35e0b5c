import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import { type Effect, marked } from "../effect.ts";
import { majoritySize } from "../targets/majority-size.ts";

/** A node with one of these marks cannot be part of a majority. */
const missingMarks = ["down", "paused", "retired", "away"] as const;

/**
 * Whether more than half of the voters are still voters, running, not paused and all connected both ways while all these
 * effects are active. Raft can then elect a leader and commit.
 *
 * Searches for a clique by brute force, with sets of voters as bit masks. That is fast enough for the few nodes of a cluster
 * (31 at most).
 */
export function hasConnectedMajority(
  voters: readonly NodeName[],
  effects: readonly Effect[],
): boolean {
  const needed = majoritySize(voters.length);
  const missing = new Set(missingMarks.flatMap((mark) => marked(effects, mark)));
  let alive = 0;
  let aliveCount = 0;
  for (let at = 0; at < voters.length; at++) {
    if (missing.has(voters[at] as NodeName)) continue;
    alive |= 1 << at;
    aliveCount += 1;
  }
  if (aliveCount < needed) return false;
  const unconnected = unconnectedOf(voters, effects);
  return unconnected === null || canGrow(needed, alive, unconnected);
}

/** For each voter, a bit mask of the voters that it is not connected to both ways. Null if no link is cut. */
function unconnectedOf(voters: readonly NodeName[], effects: readonly Effect[]): number[] | null {
  const cut = marked(effects, "cut");
  if (cut.length === 0) return null;
  const unconnected = voters.map(() => 0);
  for (const { from, to } of cut) {
    const [one, other] = [voters.indexOf(from), voters.indexOf(to)];
    if (one < 0 || other < 0) continue;
    unconnected[one] = (unconnected[one] ?? 0) | (1 << other);
    unconnected[other] = (unconnected[other] ?? 0) | (1 << one);
  }
  return unconnected;
}

/** Whether `size` of the candidates are all connected to each other. */
function canGrow(size: number, candidates: number, unconnected: readonly number[]): boolean {
  if (size === 0) return true;
  let left = candidates;
  for (let at = 0; left !== 0; at++) {
    if ((left & (1 << at)) === 0) continue;
    left &= ~(1 << at);
    if (canGrow(size - 1, left & ~(unconnected[at] ?? 0), unconnected)) return true;
  }
  return false;
}
