import type { Json, NodeName } from "../../../../../interfaces/node-env.ts";
import { onAppended } from "../membership/configuration.ts";
import type { AppendEntries, AppendEntriesReply, InstallSnapshotReply } from "../messages.ts";
import type { Entry, Index, Members } from "../persistent-state.ts";
import type { Progress, Raft } from "../raft-state.ts";
import { renewLease } from "../reads/leader-lease.ts";
import { isFurther, sendSnapshot } from "../snapshots/send-snapshot.ts";
import { advanceCommitIndex } from "./commit-entries.ts";

/** Appends an entry of the current term, and sends it to every follower that is below its in-flight limit (§5.3). */
export function appendEntry(raft: Raft, command: Json, members?: Members): Index {
  const { currentTerm: term } = raft;
  const entry: Entry = members === undefined ? { term, command } : { term, command, members };
  if (members !== undefined) onAppended(raft, raft.log.lastIndex + 1, [entry]);
  raft.log.appendOne(entry);
  let latest: AppendEntries | null = null;
  for (const progress of raft.followers) latest = sendEntries(raft, progress, latest);
  return raft.log.lastIndex;
}

/**
 * Sends the entries that a follower lacks, pipelining several batches, and returns the last message. `latest` was built in
 * this step for another follower. Messages are immutable, so followers at the same index share one.
 */
function sendEntries(
  raft: Raft,
  progress: Progress,
  latest: AppendEntries | null = null,
): AppendEntries | null {
  if (needsSnapshot(raft, progress)) {
    if (progress.sending === null) sendSnapshot(raft, progress);
    return latest;
  }
  progress.sending = null;
  const allowed = progress.isProbing ? 1 : raft.options.inflightMax;
  let message = latest;
  while (progress.inflight.count < allowed && progress.nextIndex <= raft.log.lastIndex) {
    if (message?.prevLogIndex !== progress.nextIndex - 1) {
      const entries = raft.rules.batch(raft.log, progress.nextIndex, raft.options);
      message = appendEntries(raft, progress, entries);
    }
    raft.outbox.add(progress.peer, message);
    const last = progress.nextIndex + message.entries.length - 1;
    progress.inflight.add(last);
    // A probe may be rejected, so it does not move `nextIndex`.
    if (progress.isProbing) break;
    progress.nextIndex = last + 1;
  }
  return message;
}

/** Whether the follower may need entries that were compacted away. */
function needsSnapshot({ log }: Raft, { nextIndex }: Progress): boolean {
  return nextIndex <= log.snapshotIndex;
}

function appendEntries(raft: Raft, progress: Progress, entries: readonly Entry[]): AppendEntries {
  const prevLogIndex = progress.nextIndex - 1;
  const prevLogTerm = raft.log.termAt(prevLogIndex) ?? 0;
  const { currentTerm: term, commitIndex: leaderCommit, round } = raft;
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

/**
 * Sends an empty AppendEntries to every follower. It refers to the entry before `nextIndex`, so a rejection reveals a lost
 * batch and a success makes up for a lost reply. A follower that is receiving a snapshot gets the current chunk again instead.
 */
export function broadcastHeartbeat(raft: Raft): void {
  raft.heartbeatDeadlineMs = raft.nowMs + raft.options.heartbeatMs;
  let latest: AppendEntries | null = null;
  for (const progress of raft.followers) {
    if (needsSnapshot(raft, progress)) {
      sendSnapshot(raft, progress);
      continue;
    }
    // Messages are immutable, so followers at the same index share one.
    if (latest?.prevLogIndex !== progress.nextIndex - 1) latest = appendEntries(raft, progress, []);
    raft.outbox.add(progress.peer, latest);
  }
}

export function onAppendEntriesReply(raft: Raft, from: NodeName, reply: AppendEntriesReply): void {
  const progress = onFollowerContact(raft, from, reply);
  if (progress === null) return;
  if (reply.result.success) {
    onAgreement(raft, progress, reply.result);
  } else {
    onConflict(raft, progress, reply.prevLogIndex, reply.result);
  }
  sendEntries(raft, progress);
}

export function onInstallSnapshotReply(
  raft: Raft,
  from: NodeName,
  reply: InstallSnapshotReply,
): void {
  const progress = onFollowerContact(raft, from, reply);
  if (progress === null) return;
  if (reply.isHeld) {
    progress.sending = null;
    onAgreement(raft, progress, { matchIndex: reply.lastIncludedIndex });
    // Another snapshot waits for the next heartbeat, so that duplicate replies do not start duplicate transfers.
    if (!needsSnapshot(raft, progress)) sendEntries(raft, progress);
  } else if (isFurther(progress, reply)) {
    sendSnapshot(raft, progress);
  }
}

/** There are so few followers that a linear search is faster than a map. */
function followerNamed({ followers }: Raft, peer: NodeName): Progress | null {
  for (const progress of followers) if (progress.peer === peer) return progress;
  return null;
}

/** Records that a follower still accepted this leader after the reply's round started. Null for an outdated reply. */
function onFollowerContact(
  raft: Raft,
  from: NodeName,
  reply: AppendEntriesReply | InstallSnapshotReply,
): Progress | null {
  const progress = followerNamed(raft, from);
  if (raft.role !== "leader" || progress === null) return null;
  if (!raft.rules.isCurrent(raft, reply)) return null;
  progress.heardMs = raft.nowMs;
  progress.ackedRound = Math.max(progress.ackedRound, reply.round);
  renewLease(raft);
  return progress;
}

function onAgreement(raft: Raft, progress: Progress, result: { matchIndex: Index }): void {
  const { matchIndex: before } = progress;
  progress.matchIndex = raft.rules.matchAfter(progress, result);
  progress.nextIndex = Math.max(progress.nextIndex, progress.matchIndex + 1);
  progress.inflight.forgetUpTo(progress.matchIndex);
  progress.isProbing = false;
  // Most replies are to heartbeats, and change nothing.
  if (progress.matchIndex !== before) advanceCommitIndex(raft);
}

/**
 * Backs up `nextIndex`, unless a later request has superseded the rejected one. A rejection of entries that the follower
 * already acknowledged is also ignored. Otherwise, a follower that lost its log would be probed forever at network speed.
 */
function onConflict(
  raft: Raft,
  progress: Progress,
  prevLogIndex: Index,
  result: { conflictTerm: number | null; conflictIndex: Index },
): void {
  const isOvertaken = progress.isProbing && prevLogIndex !== progress.nextIndex - 1;
  const isStale = isOvertaken || prevLogIndex <= progress.matchIndex;
  if (isStale) return;
  const { conflictTerm, conflictIndex } = result;
  const ownLast = conflictTerm === null ? null : raft.log.lastIndexOfTerm(conflictTerm);
  const suggested = ownLast === null ? conflictIndex : ownLast + 1;
  progress.nextIndex = Math.max(progress.matchIndex + 1, Math.min(suggested, prevLogIndex));
  progress.isProbing = true;
  progress.inflight.clear();
}
