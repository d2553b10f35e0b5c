import type { NodeName } from "../../../../../interfaces/node-env.ts";
import { trackMembers } from "../membership/configuration.ts";
import type { PreVoteReply, RequestVoteReply, TimeoutNow } from "../messages.ts";
import type { Raft } from "../raft-state.ts";
import { voidLease } from "../reads/leader-lease.ts";
import { appendEntry, broadcastHeartbeat } from "../replication/replicate-log.ts";
import { resetElectionDeadline } from "./follow-leader.ts";

/** Called after an election timeout without contact from a leader. */
export function onElectionTimeout(raft: Raft): void {
  if (!raft.rules.mayRun(raft)) {
    raft.leader = null;
    resetElectionDeadline(raft);
    return;
  }
  const consentRound = raft.rules.consentRound(raft, null);
  if (consentRound === null) startPreVote(raft);
  else startElection(raft, consentRound);
}

/** The leader transfers leadership to this node (thesis §3.10), unless it has aborted the transfer since. */
export function onTimeoutNow(raft: Raft, order: TimeoutNow): void {
  const mayRun = raft.role === "follower" && raft.rules.mayRun(raft);
  const isAsked = mayRun && raft.rules.isHandingOver(raft, order);
  if (isAsked) startElection(raft, raft.rules.consentRound(raft, order));
}

/**
 * Asks the other nodes whether they would vote for this node, before it increases its term (§9.6 of Ongaro's thesis). A node
 * that was cut off cannot win, and would only depose their leader.
 */
function startPreVote(raft: Raft): void {
  raft.leader = null;
  resetElectionDeadline(raft);
  const { lastIndex: lastLogIndex, lastTerm: lastLogTerm } = raft.log;
  const term = raft.currentTerm + 1;
  for (const peer of raft.peers)
    raft.outbox.add(peer, { type: "preVote", term, lastLogIndex, lastLogTerm });
  countPreVote(raft, raft.id);
}

export function onPreVoteReply(raft: Raft, from: NodeName, reply: PreVoteReply): void {
  const isAsking = raft.preVotes.size > 0 && reply.term === raft.currentTerm + 1;
  if (isAsking && reply.granted) countPreVote(raft, from);
}

function countPreVote(raft: Raft, from: NodeName): void {
  raft.preVotes.add(from);
  // The set always includes this node, to mark a pre-vote in progress. Its own pre-vote counts only if it is a voter.
  const count = raft.preVotes.size - (raft.isVoter ? 0 : 1);
  if (count >= raft.quorum) startElection(raft, null);
}

/** Starts an election in a new term (§5.2). The node's own vote counts once it is on disk. */
function startElection(raft: Raft, consentRound: number | null): void {
  raft.role = "candidate";
  raft.currentTerm += 1;
  raft.round = 0;
  raft.votedFor = raft.id;
  raft.leader = null;
  raft.votes.clear();
  resetElectionDeadline(raft);
  const { lastIndex: lastLogIndex, lastTerm: lastLogTerm } = raft.log;
  const { currentTerm: term } = raft;
  const type = "requestVote";
  for (const peer of raft.peers) {
    raft.outbox.add(peer, { type, term, lastLogIndex, lastLogTerm, consentRound });
  }
}

export function onRequestVoteReply(raft: Raft, from: NodeName, reply: RequestVoteReply): void {
  const isCurrent = raft.role === "candidate" && reply.term === raft.currentTerm;
  if (isCurrent && reply.granted) countVote(raft, from);
}

export function countVote(raft: Raft, from: NodeName): void {
  if (from !== raft.id || raft.isVoter) raft.votes.add(from);
  if (raft.votes.size >= raft.quorum) becomeLeader(raft);
}

/** Notifies every node immediately, and appends a no-op whose commit also commits older entries (§8). */
function becomeLeader(raft: Raft): void {
  raft.role = "leader";
  raft.leader = raft.id;
  raft.votedFor = raft.rules.voteUnder(raft, raft.id);
  raft.votes.clear();
  // The votes may arrive after the next pre-vote has begun. Its replies must not make a leader start an election.
  raft.preVotes.clear();
  const earlier = raft.progress;
  raft.progress = new Map();
  trackMembers(raft, earlier);
  voidLease(raft);
  broadcastHeartbeat(raft);
  appendEntry(raft, null);
}
