/**
 * The leader's lease (thesis §6.4.1). After a message from the leader, a node votes for no other node for the minimum election
 * timeout. Once a majority has responded to a round, no other node can therefore be leader for that long after the round was
 * sent, minus the clock drift. Only monotonic clocks are used.
 *
 * A round is a numbered broadcast of heartbeats. A leadership transfer cancels the lease,
 * because voters make an exception for its target.
 */
import { ackedRoundOf, reachedByQuorum } from "../quorum.ts";
import type { Raft } from "../raft-state.ts";

export function voidLease(raft: Raft): void {
  raft.leaseRound = null;
  raft.leaseStartMs = Number.NEGATIVE_INFINITY;
}

/** Called before a new round is sent. One round is timed at a time, and responses to later rounds count for it. */
export function measureLease(raft: Raft): void {
  if (!raft.options.leaseReads || raft.leaseRound !== null) return;
  raft.leaseRound = raft.round;
  raft.leaseRoundSentMs = raft.nowMs;
}

/** Called when a follower has responded. */
export function renewLease(raft: Raft): void {
  if (raft.leaseRound === null) return;
  const answered = reachedByQuorum(raft, raft.round, ackedRoundOf);
  if (answered < raft.leaseRound) return;
  raft.leaseStartMs = raft.rules.leaseStartMs(raft);
  raft.leaseRound = null;
}
