/**
 * Log compaction (§7, figure 13). A node replaces the applied part of its log with its serialized state machine. A leader
 * sends that snapshot in chunks to a follower that needs compacted entries.
 *
 * Each chunk waits for the reply to the previous chunk, and a heartbeat resends it. Replies contain the follower's offset, so
 * chunks may be lost, duplicated or reordered. A new leader or a restarted follower starts over.
 */
import type { NodeName } from "../../../../../interfaces/node-env.ts";
import { onLeaderContact } from "../elections/follow-leader.ts";
import { restartConfigurations } from "../membership/configuration.ts";
import type { InstallSnapshot } from "../messages.ts";
import type { Snapshot } from "../persistent-state.ts";
import type { IncomingSnapshot, Raft } from "../raft-state.ts";

export function onInstallSnapshot(raft: Raft, from: NodeName, request: InstallSnapshot): void {
  if (raft.rules.isDeposed(raft, request)) {
    answerPart(raft, from, request, { offset: 0, isHeld: false });
    return;
  }
  onLeaderContact(raft, from, request.round);
  receivePart(raft, from, request);
}

/** Handles a chunk from the current leader. */
function receivePart(raft: Raft, from: NodeName, request: InstallSnapshot): void {
  if (!raft.rules.isSnapshotNeeded(raft, request)) {
    if ((raft.incoming?.lastIncludedIndex ?? 0) <= raft.commitIndex) raft.incoming = null;
    answerPart(raft, from, request, { offset: request.offset, isHeld: true });
    return;
  }
  const incoming = incomingFor(raft, from, request);
  if (incoming === null) return;
  const isNext = request.offset === incoming.text.length;
  if (isNext) incoming.text += request.data;
  const isHeld = isNext && request.done;
  if (isHeld) installSnapshot(raft, request, incoming.text);
  answerPart(raft, from, request, { offset: incoming.text.length, isHeld });
}

/** Returns what has arrived of this snapshot so far, or null for a late chunk of an older snapshot. */
function incomingFor(
  raft: Raft,
  from: NodeName,
  { term, lastIncludedIndex }: InstallSnapshot,
): IncomingSnapshot | null {
  const { incoming } = raft;
  if (incoming !== null && incoming.from === from && incoming.term === term) {
    if (lastIncludedIndex === incoming.lastIncludedIndex) return incoming;
    if (lastIncludedIndex < incoming.lastIncludedIndex) return null;
  }
  raft.incoming = { from, term, lastIncludedIndex, text: "" };
  return raft.incoming;
}

/** Replaces the state machine, and the log up to the snapshot's last entry. */
function installSnapshot(raft: Raft, request: InstallSnapshot, data: string): void {
  const { lastIncludedIndex, lastIncludedTerm, members } = request;
  const snapshot: Snapshot = { lastIncludedIndex, lastIncludedTerm, members, data };
  if (raft.rules.keepsSuffix(raft.log, snapshot)) {
    raft.log.compactTo(lastIncludedIndex, lastIncludedTerm);
  } else {
    // Of the discarded log, only the committed entries still count as durable.
    for (const one of [raft.durable, ...raft.persisting]) {
      one.lastIndex = Math.min(one.lastIndex, raft.commitIndex);
    }
    raft.log.resetTo(lastIncludedIndex, lastIncludedTerm);
  }
  const base = { index: lastIncludedIndex, members };
  restartConfigurations(raft, base, raft.log.entries());
  raft.snapshot = snapshot;
  raft.isSnapshotNew = true;
  raft.incoming = null;
  raft.commitIndex = Math.max(raft.commitIndex, lastIncludedIndex);
  raft.lastApplied = Math.max(raft.lastApplied, lastIncludedIndex);
  raft.effects.add({ kind: "restore", snapshot });
}

function answerPart(
  raft: Raft,
  to: NodeName,
  { term: requestTerm, round, lastIncludedIndex }: InstallSnapshot,
  { offset, isHeld }: { readonly offset: number; readonly isHeld: boolean },
): void {
  const { currentTerm: term } = raft;
  raft.outbox.add(to, {
    type: "installSnapshotReply",
    term,
    requestTerm,
    round,
    lastIncludedIndex,
    offset,
    isHeld,
  });
}
