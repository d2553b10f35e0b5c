import type { NodeName } from "../../../../../interfaces/node-env.ts";
import type { Term } from "../persistent-state.ts";
import type { Raft } from "../raft-state.ts";

/** Restarts the election timer (§5.2), which also ends any pre-vote in progress. */
export function resetElectionDeadline(raft: Raft): void {
  if (raft.preVotes.size > 0) raft.preVotes.clear();
  raft.electionDeadlineMs = raft.nowMs + raft.rules.electionTimeoutUs(raft) / 1000;
}

/** Becomes a follower in a newer term, whose leader is not known yet (fig. 2, rules for all servers). */
export function adoptTerm(raft: Raft, term: Term): void {
  raft.currentTerm = term;
  raft.round = 0;
  raft.votedFor = null;
  raft.leader = null;
  becomeFollower(raft);
}

/** Steps down as leader or candidate. Pending calls are rejected, although appended entries may still commit. */
export function becomeFollower(raft: Raft): void {
  const wasLeader = raft.role === "leader";
  raft.role = "follower";
  raft.votes.clear();
  if (!wasLeader) return;

  for (const { ticket } of raft.proposals) {
    raft.effects.add({ kind: "refuse", ticket, refusal: "outcome-unknown" });
  }
  const reads = [...raft.earlyReads, ...raft.reads.map((read) => read.ticket)];
  for (const ticket of reads) raft.effects.add({ kind: "refuse", ticket, refusal: "not-leader" });
  if (raft.transfer !== null) {
    raft.effects.add({ kind: "transferred", ticket: raft.transfer.ticket });
  }
  raft.transfer = null;
  raft.proposals = [];
  raft.reads = [];
  raft.earlyReads = [];
  // A leader's election deadline is long past, so without a reset it would start an election immediately.
  resetElectionDeadline(raft);
}

/** Follows the leader of the current term. `round` is the leader's latest heartbeat round. */
export function onLeaderContact(raft: Raft, leader: NodeName, round: number): void {
  if (raft.role !== "follower") becomeFollower(raft);
  raft.leader = leader;
  raft.votedFor = raft.rules.voteUnder(raft, leader);
  raft.leaderHeardMs = raft.nowMs;
  raft.round = Math.max(raft.round, round);
  resetElectionDeadline(raft);
}
