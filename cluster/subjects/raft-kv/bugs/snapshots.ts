import type { Bug } from "../../../interfaces/program.ts";
import { plantRule } from "../../plant-rule.ts";
import type { Rules } from "../program.ts";

/** A snapshot contains the store but not the clients' sessions. */
export const M34: Bug<Rules> = {
  breaks: "what was executed is forgotten with the log",
  clientMaySee: "a duplicate append",
  shownBy:
    "lose replies to clients, and restart nodes or make them catch up between an append and its copy",
  plant: plantRule("machine", "savedSessions", () => []),
};

/** A node installs a snapshot even if it has already applied later entries. */
export const M38: Bug<Rules> = {
  breaks: "an older snapshot takes the place of a newer state",
  clientMaySee: "an acknowledged write is lost, or a stale read",
  shownBy: "a snapshot on a slow link to a node that catches up by another way",
  plant: plantRule("raft", "isSnapshotNeeded", () => true),
};

/** A node keeps the log entries that follow a snapshot, even if its log conflicts with the snapshot. */
export const M40: Bug<Rules> = {
  breaks: "a conflicting suffix is kept after a snapshot (fig. 13, 6)",
  clientMaySee:
    "nodes that executed different entries at one index: reads differ by node, writes are lost",
  shownBy: "an old leader with a long tail of its own gets a snapshot when it is back",
  plant: plantRule(
    "raft",
    "keepsSuffix",
    (log, { lastIncludedIndex }) => log.lastIndex >= lastIncludedIndex,
  ),
};

/** The log is compacted before the snapshot that replaces the entries is on disk. */
export const M42: Bug<Rules> = {
  breaks: "the log is replaced before the snapshot",
  clientMaySee: "nothing but a node that cannot start again; with a majority of them, no answers",
  shownBy: "a crash between the two",
  plant: plantRule("raft", "compactionOrder", () => ["log", "snapshot"]),
};

/** A node labels a snapshot with its current term instead of the term of the snapshot's last entry. */
export const S5: Bug<Rules> = {
  breaks: "a snapshot says that it ends in the node's current term",
  clientMaySee: "an acknowledged write is lost after a candidate with only a snapshot has won",
  shownBy: "nodes that catch up and compact their logs after an election",
  plant: plantRule("raft", "lastIncludedTerm", (raft) => raft.currentTerm),
};
