import type { Bug } from "../../../../interfaces/program.ts";
import { plantRule } from "../../plant-rule.ts";
import type { Rules } from "../program.ts";

/** A snapshot contains the store but not the clients' sessions. */
export const M34: Bug<Rules> = {
  breaks: "snapshots omit the deduplication table",
  clientMaySee: "a duplicate append",
  shownBy:
    "drop responses to clients, and restore a node from a snapshot between an append and its retry",
  plant: plantRule("machine", "savedSessions", () => []),
};

/** A node installs a snapshot even if it has already applied later entries. */
export const M38: Bug<Rules> = {
  breaks: "an older snapshot replaces newer state",
  clientMaySee: "a lost write or a stale read",
  shownBy: "delay a snapshot while its recipient catches up another way",
  plant: plantRule("raft", "isSnapshotNeeded", () => true),
};

/** A node keeps the log entries that follow a snapshot, even if its log conflicts with the snapshot. */
export const M40: Bug<Rules> = {
  breaks: "a node keeps a conflicting log suffix after a snapshot (figure 13, step 6)",
  clientMaySee: "lost writes, and reads that differ by node",
  shownBy: "send a snapshot to an old leader that has many unreplicated entries",
  plant: plantRule(
    "raft",
    "keepsSuffix",
    (log, { lastIncludedIndex }) => log.lastIndex >= lastIncludedIndex,
  ),
};

/** The log is compacted before the snapshot that replaces the entries is on disk. */
export const M42: Bug<Rules> = {
  breaks: "the log is compacted before the snapshot is saved",
  clientMaySee: "a node that cannot restart, or an outage if a majority cannot",
  shownBy: "crash a node between the two writes",
  plant: plantRule("raft", "compactionOrder", () => ["log", "snapshot"]),
};

/** A node labels a snapshot with its current term instead of the term of the snapshot's last entry. */
export const S5: Bug<Rules> = {
  breaks: "a snapshot records the node's current term as its last term",
  clientMaySee: "a lost write",
  shownBy: "let nodes catch up and compact their logs after an election",
  plant: plantRule("raft", "lastIncludedTerm", (raft) => raft.currentTerm),
};
