const sent = (types: string): string[] => types.split(" ").map((type) => `send ${type}`);

/** What every subject that is built on Raft can show. */
const raft: readonly string[] = [
  ..."start follower candidate leader deposed vote config".split(" "),
  ..."append truncate persisted commit apply snapshot".split(" "),
  ...sent("preVote preVoteReply requestVote requestVoteReply appendEntries appendEntriesReply"),
  ...sent("installSnapshot installSnapshotReply"),
];

/** The kinds of protocol event of each built-in subject, as `ProtocolEvents` names them. */
export const eventKinds: Readonly<Record<string, readonly string[]>> = {
  kvsrv: [],
  "raft-kv": [...raft, "restored", "send timeoutNow"],
  "primary-backup": [
    ..."start follower leader deposed view lead apply answer".split(" "),
    ...sent("look propose view join state operations received"),
  ],
  "two-phase-commit": [
    ...raft,
    ..."begun prepared refused decided given-up presumed-abort committed aborted".split(" "),
    ...sent("prepare vote commit committed abort ask"),
  ],
  znodes: [...raft, ...sent("forward heard")],
  gfs: [
    ...raft,
    ..."holds chunk dropped flipped asked primary round".split(" "),
    ...sent("heartbeat leases seal copy copied mutate mutated"),
  ],
};
