import { ackedRoundOf, heardMsOf, matchIndexOf, reachedByQuorum } from "./quorum.ts";
import type { Raft, RaftRules } from "./raft-state.ts";

/** The correct implementation of `RaftRules`, following the paper and the thesis. */
export const raftRules: RaftRules = {
  quorum: (memberCount) => Math.floor(memberCount / 2) + 1,

  electionTimeoutUs: ({ rng, options }) =>
    rng.int(options.electionTimeoutMinMs * 1000, options.electionTimeoutMaxMs * 1000),

  isCounted: ({ voters }, node) => voters.includes(node),

  // Until an entry of this term commits, other nodes may not have a change that an earlier leader started.
  mayChangeMembers: (raft) =>
    raft.log.termAt(raft.commitIndex) === raft.currentTerm &&
    raft.configuration.index <= raft.commitIndex,

  hasCaughtUp: (raft, node) => {
    const progress = raft.progress.get(node);
    if (progress === undefined || progress.matchIndex === 0) return false;
    const isHeard = raft.nowMs - progress.heardMs < raft.options.electionTimeoutMinMs;
    return isHeard && raft.log.lastIndex - progress.matchIndex <= raft.options.batchEntriesMax;
  },

  // A server that is being removed may be the only server that can still commit its removal.
  mayRun: ({ id, configuration, configurations, commitIndex }) => {
    if (configuration.members.voters.includes(id)) return true;
    const before = configurations.at(-2);
    return configuration.index > commitIndex && before?.members.voters.includes(id) === true;
  },

  // The term of a granted pre-vote has not started yet. A candidate also must not depose a live leader. A node that really is
  // in a newer term reports that term in its reply to the leader.
  adoptsTerm: (raft, message) => {
    if (message.type === "preVote") return false;
    if (message.type === "preVoteReply" && message.granted) return false;
    if (message.type !== "requestVote" || !raft.rules.hasLeader(raft)) return true;
    const { term, consentRound: round } = message;
    return round !== null && raft.rules.isHandingOver(raft, { term: term - 1, round });
  },

  isVoteFree: (raft, from) => raft.votedFor === null || raft.votedFor === from,

  voteUnder: (raft) => raft.votedFor,

  savedHardState: (hardState) => hardState,

  isUpToDate: ({ lastTerm, lastIndex }, request) =>
    request.lastLogTerm === lastTerm
      ? request.lastLogIndex >= lastIndex
      : request.lastLogTerm > lastTerm,

  // A node that rejoins after a partition must not depose a leader that the other nodes still reach.
  hasLeader: (raft) =>
    raft.role === "leader" || raft.nowMs - raft.leaderHeardMs < raft.options.electionTimeoutMinMs,

  consentRound: (_, order) => order?.round ?? null,

  // No round starts during a transfer, so a later round proves that the transfer was aborted.
  isHandingOver: (raft, { term, round }) => {
    const { leaseReads, electionTimeoutMinMs } = raft.options;
    // A node that has just started may have seen a later round and forgotten it.
    const isFresh = leaseReads && raft.nowMs - raft.startedMs < electionTimeoutMinMs;
    if (raft.currentTerm === term) return raft.round <= round && !isFresh;
    return raft.currentTerm < term;
  },

  hearsQuorum: (raft) => {
    const heardMs = reachedByQuorum(raft, raft.nowMs, heardMsOf);
    return raft.nowMs - heardMs < raft.options.electionTimeoutMaxMs;
  },

  isDeposed: (raft, request) => request.term < raft.currentTerm,

  matchesLog: (log, { prevLogIndex, prevLogTerm }) => log.termAt(prevLogIndex) === prevLogTerm,

  // Only a conflict truncates. An old, short request must not remove what a later request added.
  heldCount: (log, { prevLogIndex, entries }) => {
    let held = 0;
    while (held < entries.length && log.termAt(prevLogIndex + 1 + held) === entries[held]?.term) {
      held += 1;
    }
    return held;
  },

  // Limited to what this request verified, because later entries in the log may be from another leader.
  followerCommit: (raft, { prevLogIndex, entries, leaderCommit }) =>
    Math.max(raft.commitIndex, Math.min(leaderCommit, prevLogIndex + entries.length)),

  batch: (log, first, { batchEntriesMax, batchCharsMax }) =>
    log.batch(first, { countMax: batchEntriesMax, charsMax: batchCharsMax }),

  // The entries that the follower had then may have been overwritten since.
  initialMatch: () => 0,

  matchAfter: (progress, { matchIndex }) => Math.max(progress.matchIndex, matchIndex),

  isCurrent: (raft, reply) =>
    reply.requestTerm === raft.currentTerm && reply.term === raft.currentTerm,

  ownMatch: (raft) => raft.durable.lastIndex,

  // Entries of earlier terms are committed only indirectly, through an entry of the current term.
  isCommittable: (raft, index) => raft.log.termAt(index) === raft.currentTerm,

  leaderCommit: (raft) => {
    const { commitIndex, rules } = raft;
    const candidate = reachedByQuorum(raft, rules.ownMatch(raft), matchIndexOf);
    const isCommitted = candidate > commitIndex && rules.isCommittable(raft, candidate);
    return isCommitted ? candidate : commitIndex;
  },

  // A leader may send entries before they are on its own disk (§10.2.1 of Ongaro's thesis), because `ownMatch` counts them
  // only afterwards. A snapshot is already committed, and a pre-vote promises nothing. All other messages must wait.
  waitsForDisk: ({ type }) =>
    type !== "appendEntries" &&
    type !== "installSnapshot" &&
    type !== "preVote" &&
    type !== "preVoteReply",

  // A snapshot contains only committed entries. The node learns again how much of the rest is committed.
  initialCommit: (log) => log.snapshotIndex,

  executable: (raft) => raft.commitIndex,

  // A leader briefly waits for responsive followers, because it would have to send them any compacted entries as a snapshot.
  // It never waits long, because the log is bounded.
  isSnapshotDue: (raft) => {
    const { snapshotEntriesMax } = raft.options;
    const count = raft.lastApplied - raft.log.snapshotIndex;
    return count > snapshotEntriesMax && (count > 3 * snapshotEntriesMax || !isAwaited(raft));
  },

  lastIncludedTerm: (raft, lastIncludedIndex) => raft.log.termAt(lastIncludedIndex) ?? 0,

  isSnapshotNeeded: (raft, { lastIncludedIndex }) => lastIncludedIndex > raft.commitIndex,

  keepsSuffix: (log, { lastIncludedIndex, lastIncludedTerm }) =>
    log.termAt(lastIncludedIndex) === lastIncludedTerm,

  // If a crash leaves a new snapshot with the old log, the snapshot shows where that log continues.
  compactionOrder: () => ["snapshot", "log"],

  readIndex: (raft) =>
    raft.log.termAt(raft.commitIndex) === raft.currentTerm ? raft.commitIndex : null,

  // The followers' promises started later than this, when they received the round.
  leaseStartMs: (raft) => raft.leaseRoundSentMs,

  hasLease: (raft) => {
    const { leaseReads, electionTimeoutMinMs, clockDriftPermille } = raft.options;
    const leaseMs = (electionTimeoutMinMs * (1000 - clockDriftPermille)) / 1000;
    return leaseReads && raft.nowMs - raft.leaseStartMs < leaseMs;
  },

  isReadConfirmed: (raft, read) => read.round <= reachedByQuorum(raft, raft.round, ackedRoundOf),
};

/** Whether a follower that responded within the last two heartbeats lacks applied entries. */
function isAwaited({ followers, lastApplied, nowMs, options }: Raft): boolean {
  for (const { matchIndex, heardMs } of followers) {
    if (matchIndex < lastApplied && nowMs - heardMs < 2 * options.heartbeatMs) return true;
  }
  return false;
}
