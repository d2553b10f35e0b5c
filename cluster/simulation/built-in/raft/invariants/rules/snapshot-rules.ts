// Checks Raft's invariants on `snapshot` and `restored` trace records. `isPartial` means that a trace has a gap.
import type { Index, Term } from "../../core/persistent-state.ts";
import type { ClusterView } from "../cluster-view.ts";
import type { NodeView, SavedState } from "../node-view.ts";
import { unknownTerm } from "../term-log.ts";

/** The state after entry `index`, which replaces the log up to there. It is the node's own snapshot or its leader's. */
export type SnapshotRecord = {
  readonly index: Index;
  readonly lastIncludedTerm: Term;
  /** The last index of the log that remains after the snapshot. */
  readonly lastLogIndex: Index;
  readonly hash: number;
};

/** How many recent snapshots are remembered, to recognize the snapshot that a node finds on its disk. */
const snapshotsMax = 4;

export function onSnapshot(view: ClusterView, node: NodeView, record: SnapshotRecord): void {
  const { index, lastIncludedTerm: term, hash } = record;
  const { name } = node;
  if (index < node.lastApplied && !node.isPartial) {
    const sentence = `${name} went back to a snapshot at index ${index} after it had applied index ${node.lastApplied}.`;
    view.book.report("apply-order", [name], { index }, sentence);
  }
  if (index > view.commitIndex && !view.isPartial) {
    const sentence = `${name} had a snapshot at index ${index}, but no leader had committed beyond index ${view.commitIndex}.`;
    view.book.report("commit-majority", [name], { index }, sentence);
  }
  const committed = view.entries.committedTerm(index);
  if (committed > 0 && committed !== term) {
    const sentence = `${name}'s snapshot ended with index ${index} of term ${term}, but the committed entry at that index is from term ${committed}.`;
    view.book.report("state-machine-safety", [name], { term, index }, sentence);
  }
  const other = view.entries.noteState(index, hash, node.id);
  if (other !== null) {
    const otherName = view.nameOf(other);
    const sentence = `${name} and ${otherName} had different snapshots at index ${index}.`;
    view.book.report("equal-state", [name, otherName], { index }, sentence);
  }
  node.snapshots = [{ index, hash }, ...node.snapshots.slice(0, snapshotsMax - 1)];
  node.snapshotHash = hash;
  cutLog(view, node, record);
  node.recheckMembers();
  node.commitIndex = Math.max(node.commitIndex, index);
  node.lastApplied = Math.max(node.lastApplied, index);
}

/** Checks the state that the state machine serializes directly after it was restored from a snapshot. */
export function onRestored(
  view: ClusterView,
  { name, snapshotHash, isPartial }: NodeView,
  { index, hash }: SavedState,
): void {
  if (isPartial || hash === snapshotHash) return;
  const sentence = `${name} restored the snapshot at index ${index}, but its state then differed from that snapshot.`;
  view.book.report("equal-state", [name], { index }, sentence);
}

/** Keeps a log that continues the snapshot, and discards a log that conflicts with it. */
function cutLog(view: ClusterView, node: NodeView, record: SnapshotRecord): void {
  const { index, lastIncludedTerm: term, lastLogIndex } = record;
  const { log, name } = node;
  const held = log.termAt(index);
  if (index <= log.last && (held === term || held === unknownTerm)) {
    log.compact(index, term);
    log.cutAfter(lastLogIndex);
    return;
  }
  if (lastLogIndex > index && !node.isPartial) {
    const sentence = `${name} kept its log from index ${index + 1}, although that log conflicts with its snapshot at index ${index} of term ${term}.`;
    view.book.report("log-matching", [name], { term, index }, sentence);
  }
  // Until the snapshot is on disk, only previously committed entries are certain to be there.
  node.durableIndex = Math.min(node.durableIndex, node.commitIndex);
  node.durableLastTerm = log.termAt(node.durableIndex);
  log.reset(index, term);
  for (let at = index; at < lastLogIndex; at++) log.push(unknownTerm);
}
