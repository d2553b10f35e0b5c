export type RaftOptions = {
  /** Election timeouts are chosen at random from this inclusive range (§5.2). */
  readonly electionTimeoutMinMs: number;
  readonly electionTimeoutMaxMs: number;
  readonly heartbeatMs: number;
  /** The limits of one AppendEntries. A single larger entry is still sent. */
  readonly batchEntriesMax: number;
  readonly batchCharsMax: number;
  /** The maximum number of unacknowledged, non-empty AppendEntries per follower. */
  readonly inflightMax: number;
  /** A snapshot is taken when more than this many entries have been applied since the last snapshot. */
  readonly snapshotEntriesMax: number;
  /** The number of characters of a snapshot in one message. */
  readonly snapshotChunkChars: number;
  /** Serve reads under a lease if there is one, and otherwise after a heartbeat round (thesis §6.4.1). */
  readonly leaseReads: boolean;
  /** The maximum difference between the rates of any two monotonic clocks. Leases depend on this bound. */
  readonly clockDriftPermille: number;
  /** This many nodes, counting from the first, are initially voters, and the others wait. 0 means all nodes. */
  readonly initialVoters: number;
};

export const raftOptionsDefault: RaftOptions = {
  electionTimeoutMinMs: 500,
  electionTimeoutMaxMs: 1200,
  heartbeatMs: 80,
  batchEntriesMax: 128,
  batchCharsMax: 128 * 1024,
  inflightMax: 4,
  snapshotEntriesMax: 1000,
  snapshotChunkChars: 32 * 1024,
  leaseReads: false,
  clockDriftPermille: 50,
  initialVoters: 0,
};
