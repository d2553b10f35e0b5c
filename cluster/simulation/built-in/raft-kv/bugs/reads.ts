import type { Bug } from "../../../../interfaces/program.ts";
import { plantRule } from "../../plant-rule.ts";
import { raftRules } from "../../raft/core/safety-rules.ts";
import type { Rules } from "../program.ts";

/** A leader that has committed nothing since it started serves reads from its local state. */
export const M27: Bug<Rules> = {
  breaks: "reads trust the commit index right after a restart",
  clientMaySee: "a stale read or an empty store after a restart",
  shownBy: "kill and restart all nodes while clients read",
  plant: plantRule("raft", "readIndex", (raft) =>
    raft.commitIndex === raft.rules.initialCommit(raft.log)
      ? raft.commitIndex
      : raftRules.readIndex(raft),
  ),
};

/** A node that believes that it is the leader serves reads from its local state, without contacting a quorum. */
export const M28: Bug<Rules> = {
  breaks: "a leader serves reads without confirming that it is still the leader",
  clientMaySee: "a stale read",
  shownBy: "isolate or pause the leader, write through its successor, read from the old leader",
  plant: plantRule("raft", "isReadConfirmed", () => true),
};

/** A new leader treats its own commit index as the cluster's before it has committed anything. */
export const M29: Bug<Rules> = {
  breaks: "a leader serves ReadIndex before it commits an entry of its own term",
  clientMaySee: "a stale read right after an election",
  shownBy: "kill or isolate leaders, and read from each new leader immediately",
  plant: plantRule("raft", "readIndex", (raft) => raft.commitIndex),
};

/** A node measures time by its wall clock, which may be set back or run slowly (thesis §6.4.1). */
export const M31: Bug<Rules> = {
  breaks: "leases use the wall clock",
  clientMaySee: "a stale lease read",
  shownBy: "set the leader's clock back or slow it down, and isolate it while a new leader writes",
  wrap: (env) => ({
    ...env,
    clock: { ...env.clock, now: () => env.clock.wallMs() * 1e6 },
  }),
};
