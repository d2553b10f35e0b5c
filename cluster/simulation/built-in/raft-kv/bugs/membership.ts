import type { Disk, FileContent, NodeName } from "../../../../interfaces/node-env.ts";
import type { Bug } from "../../../../interfaces/program.ts";
import { plantRule } from "../../plant-rule.ts";
import type { Snapshot } from "../../raft/core/persistent-state.ts";
import { recoverWal } from "../../raft/write-ahead-log.ts";
import type { Rules } from "../program.ts";

/** A new leader changes the membership immediately (Ongaro, raft-dev, 2015). */
export const M44: Bug<Rules> = {
  breaks: "a leader changes the membership before it commits an entry of its own term",
  clientMaySee: "a lost write",
  shownBy: "interrupt one leader's membership change, and let the next leader make another",
  plant: plantRule(
    "raft",
    "mayChangeMembers",
    ({ configuration, commitIndex }) => configuration.index <= commitIndex,
  ),
};

/** Whether the latest configuration in a node's files excludes that node. */
function isRemoved(snapshot: FileContent, log: FileContent, node: NodeName): boolean {
  if (log.kind !== "records") return false;
  const recovery = recoverWal(log.records);
  if (recovery.kind === "corrupt") return false;
  const held = snapshot.kind === "records" ? snapshot.records[0] : undefined;
  let members = (held as unknown as Snapshot | undefined)?.members;
  for (const entry of recovery.entries) members = entry.members ?? members;
  if (members === undefined) return false;
  return !(members.voters.includes(node) || members.learners.includes(node));
}

/** Empties the files of a removed node when it starts. */
function forgetful(disk: Disk, node: NodeName): Disk["read"] {
  return (file, done) => {
    if (file !== "snapshot") {
      disk.read(file, done);
      return;
    }
    disk.read("snapshot", (snapshot) => {
      disk.read("wal", (log) => {
        if (!isRemoved(snapshot, log, node)) return done(snapshot);
        const restart = () => done({ kind: "absent" });
        disk.replace("snapshot", [], () => disk.replace("wal", [], restart));
      });
    });
  };
}

/** A removed node forgets its log and its votes, and continues under the same name. */
export const M46: Bug<Rules> = {
  breaks: "a removed node wipes its disk and votes again under the same name",
  clientMaySee: "a lost write",
  shownBy: "remove and restart two nodes while a third node does not know of the removal",
  wrap: (env) => ({ ...env, disk: { ...env.disk, read: forgetful(env.disk, env.node) } }),
};

/** The leader counts learners as voters when it checks for a majority (thesis §4.2.1). */
export const M47: Bug<Rules> = {
  breaks: "learners count towards the commit majority",
  clientMaySee: "a lost write",
  shownBy: "partition a leader and its learners from the other voters",
  plant: plantRule(
    "raft",
    "isCounted",
    ({ voters, learners }, node) => voters.includes(node) || learners.includes(node),
  ),
};

/** A leader that is cut off can remove the other voters one by one, until it is a majority by itself (thesis §4.1). */
export const M52: Bug<Rules> = {
  breaks: "a leader starts a membership change before the previous one is committed",
  clientMaySee: "split brain with stale reads and lost writes",
  shownBy: "isolate the leader, and tell it to remove all other nodes",
  guided: "several removals in a row must go to an isolated leader",
  plant: plantRule("raft", "mayChangeMembers", () => true),
};
