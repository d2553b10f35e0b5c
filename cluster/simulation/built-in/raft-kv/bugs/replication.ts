import type { Bug } from "../../../../interfaces/program.ts";
import { plantRule } from "../../plant-rule.ts";
import type { RaftLog } from "../../raft/core/log.ts";
import type { Entry } from "../../raft/core/persistent-state.ts";
import type { RaftRules } from "../../raft/core/raft-state.ts";
import { raftRules } from "../../raft/core/safety-rules.ts";
import type { Rules } from "../program.ts";

/** Figure 8: an entry of an earlier term is committed because a majority holds it (§5.4.2). */
export const M6: Bug<Rules> = {
  breaks: "a leader commits entries of earlier terms by counting replicas",
  clientMaySee: "lost writes, and reads that differ by node",
  shownBy: "crash or isolate successive leaders, each with an entry on only a few nodes",
  plant: plantRule("raft", "isCommittable", () => true),
};

/** Every AppendEntries with entries truncates the log after them, even if nothing conflicts. */
export const M7: Bug<Rules> = {
  breaks: "a delayed AppendEntries makes a follower truncate newer entries",
  clientMaySee: "a lost write",
  shownBy: "reorder requests on a slow link, then kill the leader",
  plant: plantRule("raft", "heldCount", () => 0),
};

/** A follower commits up to the leader's commit index, even beyond the entries that the request verified. */
export const M8: Bug<Rules> = {
  breaks: "a follower commits entries that the leader has not confirmed",
  clientMaySee: "lost writes, and reads that differ by node",
  shownBy:
    "isolate a leader with unreplicated entries, then reconnect it over a lossy or reordering link",
  plant: plantRule("raft", "followerCommit", ({ commitIndex, log }, { leaderCommit }) =>
    Math.max(commitIndex, Math.min(leaderCommit, log.lastIndex)),
  ),
};

/** The consistency check compares the previous index and not its term (§5.3). */
export const M9: Bug<Rules> = {
  breaks: "a follower appends entries after a conflicting entry",
  clientMaySee: "lost writes, and reads that differ by node",
  shownBy: "isolate a leader with unreplicated entries, then let it follow the new leader",
  plant: plantRule("raft", "matchesLog", (log, { prevLogIndex }) => prevLogIndex <= log.lastIndex),
};

/** A follower's response counts for everything that was sent to it, including lost requests. */
export const M13: Bug<Rules> = {
  breaks: "a leader counts sent entries as replicated",
  clientMaySee: "a lost write",
  shownBy: "drop messages on a link under load, then kill the leader",
  plant: plantRule("raft", "matchAfter", ({ matchIndex, nextIndex }) =>
    Math.max(matchIndex, nextIndex - 1),
  ),
};

/** A re-elected leader keeps its followers' progress from its previous term as leader. */
export const M14: Bug<Rules> = {
  breaks: "`matchIndex` is not reset on election",
  clientMaySee: "a lost write, or a follower that never catches up",
  shownBy: "isolate a leader, overwrite its followers' logs, and elect it again",
  plant: plantRule("raft", "initialMatch", (before) => before?.matchIndex ?? 0),
};

/** Half of the members, rounded down, counts as a majority. */
export const M16: Bug<Rules> = {
  breaks: "the quorum is one node too small",
  clientMaySee: "split brain with stale reads and lost writes",
  shownBy: "partition the cluster into two or more groups",
  plant: plantRule("raft", "quorum", (memberCount) => Math.floor(memberCount / 2)),
};

/** The leader counts its own copy of an entry before it is on its disk. */
export const M17: Bug<Rules> = {
  breaks: "a leader counts its own log towards the majority before it is on disk",
  clientMaySee: "a lost write after the leader loses power",
  shownBy: "slow the leader's disk, then cut its power while another node is unavailable",
  plant: plantRule("raft", "ownMatch", ({ log }) => log.lastIndex),
};

const shared = new WeakMap<RaftLog, Entry[]>();

const shareBatch: RaftRules["batch"] = (log, first, options) => {
  const entries = shared.get(log) ?? [];
  shared.set(log, entries);
  entries.splice(0, entries.length, ...raftRules.batch(log, first, options));
  return entries;
};

/** All requests share one array of entries, so each request modifies those that have not been sent yet. */
export const M18: Bug<Rules> = {
  breaks: "a request's entries are modified after it is sent",
  clientMaySee: "lost writes, and reads that differ by node",
  shownBy: "let a follower catch up under load",
  plant: plantRule("raft", "batch", shareBatch),
};

/** The leader applies and acknowledges an entry as soon as the entry is in its own log. */
export const M20: Bug<Rules> = {
  breaks: "a leader applies and acknowledges writes before a majority has them",
  clientMaySee: "a lost write, or a read of an uncommitted write",
  shownBy: "isolate, kill or pause the leader while clients write to it",
  plant: plantRule("raft", "executable", (raft) =>
    raft.role === "leader" ? raft.log.lastIndex : raft.commitIndex,
  ),
};
