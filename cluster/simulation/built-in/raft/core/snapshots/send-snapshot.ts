import type { InstallSnapshotReply } from "../messages.ts";
import type { Progress, Raft } from "../raft-state.ts";

/** Sends the next chunk that a follower lacks, or the same chunk again if it was not acknowledged. */
export function sendSnapshot(raft: Raft, progress: Progress): void {
  if (raft.snapshot === null) throw new Error("the log is compacted, but there is no snapshot");
  if (progress.sending === null) {
    progress.sending = { snapshot: raft.snapshot, offset: 0 };
    progress.inflight.clear();
  }
  const { snapshot, offset } = progress.sending;
  const { lastIncludedIndex, lastIncludedTerm, members } = snapshot;
  const end = offset + raft.options.snapshotChunkChars;
  raft.outbox.add(progress.peer, {
    type: "installSnapshot",
    term: raft.currentTerm,
    lastIncludedIndex,
    lastIncludedTerm,
    members,
    offset,
    data: snapshot.data.slice(offset, end),
    done: end >= snapshot.data.length,
    round: raft.round,
  });
}

/**
 * Returns true if a follower's reply shows new progress. Only then is the next chunk sent immediately. If every reply
 * triggered a chunk, a duplicate reply would double the traffic.
 */
export function isFurther(progress: Progress, reply: InstallSnapshotReply): boolean {
  const { sending } = progress;
  if (sending === null || sending.snapshot.lastIncludedIndex !== reply.lastIncludedIndex) {
    return false;
  }
  const before = sending.offset;
  sending.offset = Math.min(reply.offset, sending.snapshot.data.length);
  return sending.offset > before;
}
