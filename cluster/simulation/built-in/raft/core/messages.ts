import type { Entry, Index, Members, Term } from "./persistent-state.ts";

export type RequestVote = {
  readonly type: "requestVote";
  readonly term: Term;
  readonly lastLogIndex: Index;
  readonly lastLogTerm: Term;
  /** The round in which the previous term's leader sent TimeoutNow to the candidate, or null. */
  readonly consentRound: number | null;
};

export type RequestVoteReply = {
  readonly type: "requestVoteReply";
  readonly term: Term;
  readonly granted: boolean;
};

/** Asks whether a `requestVote` for `term`, which has not started yet, would be granted (thesis §9.6). */
export type PreVote = Omit<RequestVote, "type" | "consentRound"> & { readonly type: "preVote" };

/** `term` is the requested term if the pre-vote is granted, and otherwise the voter's own term. */
export type PreVoteReply = Omit<RequestVoteReply, "type"> & { readonly type: "preVoteReply" };

export type AppendEntries = {
  readonly type: "appendEntries";
  readonly term: Term;
  readonly prevLogIndex: Index;
  readonly prevLogTerm: Term;
  /** Empty in a heartbeat. */
  readonly entries: readonly Entry[];
  readonly leaderCommit: Index;
  /** The latest heartbeat round at sending. A response proves leadership at some time after that round started. */
  readonly round: number;
};

/** Repeats the fields that it needs from its request, because replies can be late, duplicated or reordered. */
export type AppendEntriesReply = {
  readonly type: "appendEntriesReply";
  readonly term: Term;
  readonly requestTerm: Term;
  readonly round: number;
  readonly prevLogIndex: Index;
  readonly result:
    | { readonly success: true; readonly matchIndex: Index }
    /** Where the logs diverge (end of §5.3). The term is null if the follower's log is too short. */
    | {
        readonly success: false;
        readonly conflictTerm: Term | null;
        readonly conflictIndex: Index;
      };
};

/** Asks the target of a transfer to start an election now (thesis §3.10). It expires when a later round starts. */
export type TimeoutNow = {
  readonly type: "timeoutNow";
  readonly term: Term;
  readonly round: number;
};

/** One chunk of a snapshot (fig. 13). */
export type InstallSnapshot = {
  readonly type: "installSnapshot";
  readonly term: Term;
  readonly lastIncludedIndex: Index;
  readonly lastIncludedTerm: Term;
  readonly members: Members;
  /** The offset of `data` in the serialized snapshot. */
  readonly offset: number;
  readonly data: string;
  /** Whether this is the last chunk. */
  readonly done: boolean;
  /** As in `AppendEntries`. */
  readonly round: number;
};

export type InstallSnapshotReply = {
  readonly type: "installSnapshotReply";
  readonly term: Term;
  readonly requestTerm: Term;
  readonly round: number;
  readonly lastIncludedIndex: Index;
  /** The length of the snapshot prefix that the follower has. */
  readonly offset: number;
  /** Whether the follower holds everything up to `lastIncludedIndex`. */
  readonly isHeld: boolean;
};

export type Message =
  | PreVote
  | PreVoteReply
  | RequestVote
  | RequestVoteReply
  | AppendEntries
  | AppendEntriesReply
  | InstallSnapshot
  | InstallSnapshotReply
  | TimeoutNow;
