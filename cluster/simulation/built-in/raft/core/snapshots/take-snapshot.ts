import { configurationAt, forgetConfigurations } from "../membership/configuration.ts";
import type { Snapshot } from "../persistent-state.ts";
import type { Raft } from "../raft-state.ts";

/** Requests a snapshot of the state machine when enough entries were applied since the last snapshot. */
export function takeSnapshotWhenDue(raft: Raft): void {
  if (!raft.rules.isSnapshotDue(raft)) return;
  const { lastApplied: lastIncludedIndex } = raft;
  const lastIncludedTerm = raft.rules.lastIncludedTerm(raft, lastIncludedIndex);
  const { members } = configurationAt(raft, lastIncludedIndex);
  raft.effects.add({ kind: "takeSnapshot", lastIncludedIndex, lastIncludedTerm, members });
}

/** Called when the node's own state machine has been serialized. */
export function onSnapshotTaken(raft: Raft, snapshot: Snapshot): void {
  if (snapshot.lastIncludedIndex <= raft.log.snapshotIndex) return;
  raft.log.compactTo(snapshot.lastIncludedIndex, snapshot.lastIncludedTerm);
  forgetConfigurations(raft, snapshot.lastIncludedIndex);
  raft.snapshot = snapshot;
  raft.isSnapshotNew = true;
}
