import type { Index } from "./persistent-state.ts";
import type { Progress, Raft } from "./raft-state.ts";

/** Accessors for a follower's progress. They are defined once, because creating a closure costs more than calling it. */
export const matchIndexOf = ({ matchIndex }: Progress): Index => matchIndex;
export const ackedRoundOf = ({ ackedRound }: Progress): number => ackedRound;
export const heardMsOf = ({ heardMs }: Progress): number => heardMs;

/** Reused, because commits and reads need a quorum value at every response. Items beyond the count are stale. */
const values: number[] = [];

/** Returns the highest value that a majority of voters has reached. This node's value counts only if it is a voter. */
export function reachedByQuorum(
  raft: Raft,
  own: number,
  of: (progress: Progress) => number,
): number {
  let count = 0;
  if (raft.isVoter) values[count++] = own;
  for (const progress of raft.followers) {
    if (progress.isVoter) insert(of(progress), count++);
  }
  return raft.quorum <= count ? (values[raft.quorum - 1] ?? 0) : 0;
}

/** Inserts a value among the first `count` values, which are sorted in descending order. */
function insert(value: number, count: number): void {
  let at = count;
  while (at > 0 && (values[at - 1] ?? 0) < value) {
    values[at] = values[at - 1] ?? 0;
    at--;
  }
  values[at] = value;
}
