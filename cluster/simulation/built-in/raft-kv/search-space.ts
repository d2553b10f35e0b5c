import type { SearchSpace, Timing } from "../../../interfaces/search-space.ts";
import { outages } from "../tolerated-faults.ts";
import { raftOptionsOf } from "./options.ts";

export const snapshotSizes: readonly number[] = [1, 2, 5, 5, 12, 12, 40, 40, 1000];

/** The timing of a system that runs Raft with the default timeouts. */
export const defaultTiming: Timing = {
  failoverMs: raftOptionsOf({}).electionTimeoutMaxMs,
  recoveryMs: 20_000,
};

/**
 * What a search may choose for raft-kv. A value that is listed several times is more likely. `timing` returns null for options
 * with which Raft need not make progress.
 */
export const search: SearchSpace = {
  workloads: ["sim-default", "sim-busy", "sim-append", "sim-lease-lock", "sim-members"],
  options: {
    electionTimeoutMinMs: [100, 150, 150, 300, 300, 500],
    electionTimeoutMaxMs: [150, 250, 350, 450, 700, 1200],
    heartbeatMs: [1, ...[15, 25, 30, 50, 50, 80, 100].flatMap((ms) => [ms, ms, ms, ms])],
    batchEntriesMax: [1, 1, 2, 3, 8, 128],
    snapshotEntriesMax: snapshotSizes,
    snapshotChunkChars: [1, ...[100, 400, 400, 2000, 32_768].flatMap((size) => [size, size, size])],
    initialVoters: [0, 0, 0, 0, 0, 0, 0, 0, 1, 2, 3, 4],
    leaseReads: [false, true],
    clockDriftPermille: [0, 50, 50, 300, 900],
    sessionsMax: [1, 2, 5, 1000, 1000, 1000],
  },
  faults: [...outages, "transfer", "membership"],
  progress: "majority",
  timing: (options, nodes) => {
    const raft = raftOptionsOf(options);
    const { electionTimeoutMinMs: minMs, electionTimeoutMaxMs: maxMs } = raft;
    // Raft is live only if several heartbeats fit in a timeout, and if timeouts differ enough to end split votes (§5.6, §9.3).
    if (raft.heartbeatMs * 3 > minMs || maxMs < minMs * 1.5) return null;
    if (raft.initialVoters > nodes) return null;
    const timing = { failoverMs: maxMs, recoveryMs: 20_000, hasLeases: raft.leaseReads };
    // Each chunk of a snapshot takes a round trip, so tiny chunks need a small state and a long limit.
    if (raft.snapshotChunkChars < 100) return { ...timing, recoveryMs: 600_000, rateMax: 15 };
    // Batches of one entry replicate about 110 entries a second, and an outage can leave a backlog of thousands.
    const isSlow = raft.batchEntriesMax <= 3 || raft.snapshotChunkChars <= 100;
    return isSlow ? { ...timing, recoveryMs: 120_000 } : timing;
  },
};
