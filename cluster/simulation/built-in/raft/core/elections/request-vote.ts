import type { NodeName } from "../../../../../interfaces/node-env.ts";
import type { PreVote, RequestVote } from "../messages.ts";
import type { Raft } from "../raft-state.ts";
import { resetElectionDeadline } from "./follow-leader.ts";

/** Votes at most once per term, first come, first served (§5.2). Leaders and candidates also respond. */
export function onRequestVote(raft: Raft, from: NodeName, request: RequestVote): void {
  const { rules } = raft;
  const isFree = request.term === raft.currentTerm && rules.isVoteFree(raft, from);
  const granted = isFree && rules.isUpToDate(raft.log, request);
  if (granted) {
    raft.votedFor = from;
    resetElectionDeadline(raft);
  }
  raft.outbox.add(from, { type: "requestVoteReply", term: raft.currentTerm, granted });
}

/** Changes no state, because a node may grant pre-votes to any number of candidates. */
export function onPreVote(raft: Raft, from: NodeName, request: PreVote): void {
  const { rules } = raft;
  const isWanted = request.term > raft.currentTerm && !rules.hasLeader(raft);
  const granted = isWanted && rules.isUpToDate(raft.log, request);
  const term = granted ? request.term : raft.currentTerm;
  raft.outbox.add(from, { type: "preVoteReply", term, granted });
}
