import type { Bug } from "../../../interfaces/program.ts";
import type { RaftLog } from "../../../raft/core/log.ts";
import type { Entry } from "../../../raft/core/persistent-state.ts";
import type { RaftRules } from "../../../raft/core/raft-state.ts";
import { raftRules } from "../../../raft/core/safety-rules.ts";
import { plantRule } from "../../plant-rule.ts";
import type { Rules } from "../program.ts";

/** Figure 8: an entry of an earlier term is committed because a majority holds it (§5.4.2). */
export const M6: Bug<Rules> = {
  breaks: "a leader commits entries of earlier terms by counting",
  clientMaySee:
    "nodes that executed different entries at one index: reads differ by node, writes are lost",
  shownBy: "leaders that crash or are cut off one after the other, each with an entry on few nodes",
  plant: plantRule("raft", "isCommittable", () => true),
};

/** Every AppendEntries with entries truncates the log after them, even if nothing conflicts. */
export const M7: Bug<Rules> = {
  breaks: "a follower truncates what a later request has added",
  clientMaySee: "an acknowledged write is lost",
  shownBy: "requests that overtake each other on a slow link, then the loss of the leader",
  plant: plantRule("raft", "heldCount", () => 0),
};

/** A follower commits up to the leader's commit index, even beyond the entries that the request verified. */
export const M8: Bug<Rules> = {
  breaks: "a follower commits entries of its own that the leader has not confirmed",
  clientMaySee:
    "nodes that executed different entries at one index: reads differ by node, writes are lost",
  shownBy: "a leader with a tail of its own is cut off, and back on a link that loses or reorders",
  plant: plantRule("raft", "followerCommit", ({ commitIndex, log }, { leaderCommit }) =>
    Math.max(commitIndex, Math.min(leaderCommit, log.lastIndex)),
  ),
};

/** The consistency check compares the previous index and not its term (§5.3). */
export const M9: Bug<Rules> = {
  breaks: "entries are appended behind an entry of another leader",
  clientMaySee:
    "nodes that executed different entries at one index: reads differ by node, writes are lost",
  shownBy: "a leader with a tail of its own is cut off, and follows its successor when it is back",
  plant: plantRule("raft", "matchesLog", (log, { prevLogIndex }) => prevLogIndex <= log.lastIndex),
};

/** A follower's response counts for everything that was sent to it, including lost requests. */
export const M13: Bug<Rules> = {
  breaks: "a leader takes what it has sent for what has arrived",
  clientMaySee: "an acknowledged write is lost",
  shownBy: "a link that loses messages under load, then the loss of the leader",
  plant: plantRule("raft", "matchAfter", ({ matchIndex, nextIndex }) =>
    Math.max(matchIndex, nextIndex - 1),
  ),
};

/** A re-elected leader keeps its followers' progress from its previous term as leader. */
export const M14: Bug<Rules> = {
  breaks: "`matchIndex` is not reset on election",
  clientMaySee: "an acknowledged write is lost, or a follower is never caught up",
  shownBy: "a leader is cut off, its followers are overwritten, and it leads again",
  plant: plantRule("raft", "initialMatch", (before) => before?.matchIndex ?? 0),
};

/** Half of the members, rounded down, counts as a majority. */
export const M16: Bug<Rules> = {
  breaks: "a quorum is one node too few",
  clientMaySee: "split brain: acknowledged writes are lost, reads are stale",
  shownBy: "partitions, also into more than two parts",
  plant: plantRule("raft", "quorum", (memberCount) => Math.floor(memberCount / 2)),
};

/** The leader counts its own copy of an entry before it is on its disk. */
export const M17: Bug<Rules> = {
  breaks: "a leader's own log counts while it is not durable",
  clientMaySee: "an acknowledged write is lost when the leader loses what it had not written",
  shownBy: "a slow disk at the leader, then its loss of power with another node away",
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
  breaks: "the entries of a request change after it was handed over",
  clientMaySee:
    "nodes that executed different entries at one index: reads differ by node, writes are lost",
  shownBy: "load, and a follower that has to catch up",
  plant: plantRule("raft", "batch", shareBatch),
};

/** The leader applies and acknowledges an entry as soon as the entry is in its own log. */
export const M20: Bug<Rules> = {
  breaks: "a leader executes and answers writes before a majority has them",
  clientMaySee: "an acknowledged write is lost, or a write that never happened is read",
  shownBy: "isolate, kill or pause the leader while clients write to it",
  plant: plantRule("raft", "executable", (raft) =>
    raft.role === "leader" ? raft.log.lastIndex : raft.commitIndex,
  ),
};
