/** The events of sending messages of these types, which are separated by spaces. */
export const sent = (types: string): string[] => types.split(" ").map((type) => `send ${type}`);

/** The protocol events of every system that is built on Raft. Fault triggers can wait for them. */
export const raftEvents: readonly string[] = [
  ..."start follower candidate leader deposed vote config".split(" "),
  ..."append truncate persisted commit apply snapshot".split(" "),
  ...sent("preVote preVoteReply requestVote requestVoteReply appendEntries appendEntriesReply"),
  ...sent("installSnapshot installSnapshotReply"),
];
