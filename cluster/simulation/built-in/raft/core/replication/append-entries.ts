import type { NodeName } from "../../../../../interfaces/node-env.ts";
import { onLeaderContact } from "../elections/follow-leader.ts";
import type { RaftLog } from "../log.ts";
import { onAppended, onTruncated } from "../membership/configuration.ts";
import type { AppendEntries, AppendEntriesReply } from "../messages.ts";
import type { Index } from "../persistent-state.ts";
import type { Raft } from "../raft-state.ts";

export function onAppendEntries(raft: Raft, from: NodeName, whole: AppendEntries): void {
  const request = afterSnapshot(raft.log, whole);
  if (raft.rules.isDeposed(raft, request)) {
    const result = { success: false, conflictTerm: null, conflictIndex: 1 } as const;
    reply(raft, from, request, result);
    return;
  }
  onLeaderContact(raft, from, request.round);
  if (!raft.rules.matchesLog(raft.log, request)) {
    reply(raft, from, request, conflictAt(raft, request.prevLogIndex));
    return;
  }
  const held = raft.rules.heldCount(raft.log, request);
  if (held < request.entries.length) {
    const first = request.prevLogIndex + 1 + held;
    const entries = held === 0 ? request.entries : request.entries.slice(held);
    raft.log.truncateFrom(first);
    onTruncated(raft, first);
    raft.log.append(entries);
    onAppended(raft, first, entries);
  }
  raft.commitIndex = raft.rules.followerCommit(raft, request);
  const matchIndex = request.prevLogIndex + request.entries.length;
  reply(raft, from, request, { success: true, matchIndex });
}

/** Trims the start of a request that is already committed and in this node's snapshot. The rest follows the snapshot. */
function afterSnapshot(log: RaftLog, request: AppendEntries): AppendEntries {
  const { snapshotIndex: prevLogIndex, snapshotTerm: prevLogTerm } = log;
  if (request.prevLogIndex >= prevLogIndex) return request;
  const entries = request.entries.slice(prevLogIndex - request.prevLogIndex);
  const { term, leaderCommit, round } = request;
  return {
    type: "appendEntries",
    term,
    prevLogIndex,
    prevLogTerm,
    entries,
    leaderCommit,
    round,
  };
}

function reply(
  raft: Raft,
  to: NodeName,
  { term: requestTerm, round, prevLogIndex }: AppendEntries,
  result: AppendEntriesReply["result"],
): void {
  const { currentTerm: term } = raft;
  raft.outbox.add(to, {
    type: "appendEntriesReply",
    term,
    requestTerm,
    round,
    prevLogIndex,
    result,
  });
}

/** Returns the hint that lets the leader skip a whole term at once (end of §5.3). */
function conflictAt(raft: Raft, prevLogIndex: Index): AppendEntriesReply["result"] {
  const conflictTerm = raft.log.termAt(prevLogIndex);
  const conflictIndex =
    conflictTerm === null ? raft.log.lastIndex + 1 : raft.log.firstIndexOfTermAt(prevLogIndex);
  return { success: false, conflictTerm, conflictIndex };
}
