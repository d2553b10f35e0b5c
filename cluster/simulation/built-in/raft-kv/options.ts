import type { NodeOptions } from "../../../interfaces/program.ts";
import type { OptionProblem, OptionSchema } from "../../../interfaces/system.ts";
import type { RaftOptions } from "../raft/core/raft-options.ts";
import { raftOptionsDefault } from "../raft/core/raft-options.ts";
import { sessionsMaxDefault } from "../versioned-store/state-machine.ts";

/** The keys allowed in a workload's `options`. Their names and defaults come from the Raft core. */
export const optionSchemas: Readonly<Record<string, OptionSchema>> = {
  electionTimeoutMinMs: milliseconds("electionTimeoutMinMs", "The shortest election timeout."),
  electionTimeoutMaxMs: milliseconds("electionTimeoutMaxMs", "The longest election timeout."),
  heartbeatMs: milliseconds("heartbeatMs", "The interval between the leader's heartbeats."),
  batchEntriesMax: {
    type: "integer",
    minimum: 1,
    maximum: 100_000,
    default: raftOptionsDefault.batchEntriesMax,
    description: "The maximum number of log entries in one message to a follower.",
  },
  snapshotEntriesMax: {
    type: "integer",
    minimum: 1,
    maximum: 1_000_000_000,
    default: raftOptionsDefault.snapshotEntriesMax,
    description:
      "A node replaces its log with a snapshot after it has applied more than this many entries.",
  },
  snapshotChunkChars: {
    type: "integer",
    minimum: 1,
    maximum: 10_000_000,
    default: raftOptionsDefault.snapshotChunkChars,
    description: "The size of a snapshot chunk in one message to a follower, in characters.",
  },
  initialVoters: {
    type: "integer",
    minimum: 0,
    maximum: 7,
    default: raftOptionsDefault.initialVoters,
    description:
      "How many nodes are voters at the start, counted from `n1`. With 0, all nodes are voters.",
  },
  leaseReads: {
    type: "boolean",
    default: raftOptionsDefault.leaseReads,
    description:
      "Whether the leader serves reads without contacting other nodes while it holds a lease.",
  },
  clockDriftPermille: {
    type: "integer",
    minimum: 0,
    maximum: 900,
    default: raftOptionsDefault.clockDriftPermille,
    description:
      "The maximum drift between two monotonic clocks, in thousandths. Leases rely on this bound.",
  },
  sessionsMax: {
    type: "integer",
    minimum: 1,
    maximum: 1_000_000,
    default: sessionsMaxDefault,
    description:
      "The number of client sessions whose latest append is remembered. The least recently used session expires.",
  },
};

function milliseconds(
  name: "electionTimeoutMinMs" | "electionTimeoutMaxMs" | "heartbeatMs",
  description: string,
): OptionSchema {
  return {
    type: "integer",
    minimum: 1,
    maximum: 60_000,
    default: raftOptionsDefault[name],
    description,
  };
}

/** Returns a conflict between options that are complete and individually valid, or null. */
export function findOptionProblem(options: NodeOptions): OptionProblem | null {
  const { electionTimeoutMinMs, electionTimeoutMaxMs, heartbeatMs } = raftOptionsOf(options);
  // Nodes that always start elections at the same time split the vote forever (§5.2).
  if (electionTimeoutMaxMs <= electionTimeoutMinMs) {
    const expected = `more than electionTimeoutMinMs (${electionTimeoutMinMs})`;
    return { option: "electionTimeoutMaxMs", expected };
  }
  if (heartbeatMs >= electionTimeoutMinMs) {
    const expected = `less than electionTimeoutMinMs (${electionTimeoutMinMs})`;
    return { option: "heartbeatMs", expected };
  }
  return null;
}

/** Returns the Raft core's options, with defaults for any that are not given. */
export function raftOptionsOf(options: NodeOptions): RaftOptions {
  return { ...raftOptionsDefault, ...options };
}

export function sessionsMaxOf({ sessionsMax = sessionsMaxDefault }: NodeOptions): number {
  return Number(sessionsMax);
}
