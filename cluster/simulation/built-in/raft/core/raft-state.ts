import type { NodeName } from "../../../../interfaces/node-env.ts";
import type { Rng } from "../../../../interfaces/utilities/rng.ts";
import type { Effect, Ticket } from "./inputs-and-effects.ts";
import type { RaftLog } from "./log.ts";
import type {
  AppendEntries,
  InstallSnapshot,
  Message,
  PreVote,
  RequestVote,
  TimeoutNow,
} from "./messages.ts";
import type { Outbox } from "./outbox.ts";
import type {
  Configuration,
  Entry,
  HardState,
  Index,
  Members,
  Snapshot,
  Term,
} from "./persistent-state.ts";
import type { RaftOptions } from "./raft-options.ts";
import type { Inflight } from "./replication/inflight.ts";
import type { StepList } from "./step-list.ts";

export type Role = "follower" | "candidate" | "leader";

/** The state of one node. `step` modifies it in place, and all other code only reads it. */
export type Raft = {
  readonly id: NodeName;
  /** Every possible server. Any of them may be a member. */
  readonly known: readonly NodeName[];
  readonly options: RaftOptions;
  readonly rules: RaftRules;
  readonly rng: Rng;
  readonly log: RaftLog;

  /** The configuration at the start of the log, followed by those in the log, oldest first. */
  configurations: Configuration[];
  /** The latest configuration, which is in effect, and the values derived from it. */
  configuration: Configuration;
  peers: readonly NodeName[];
  quorum: number;
  isVoter: boolean;
  /** Leader: whether all removed members have been dropped. */
  isSettled: boolean;

  currentTerm: Term;
  votedFor: NodeName | null;
  role: Role;
  leader: NodeName | null;
  commitIndex: Index;
  lastApplied: Index;

  nowMs: number;
  /** When this incarnation started. */
  readonly startedMs: number;
  electionDeadlineMs: number;
  /** When the last AppendEntries from a leader arrived. */
  leaderHeardMs: number;
  heartbeatDeadlineMs: number;
  /** The latest heartbeat round of the term, either started by this node or received from the leader. */
  round: number;

  /** The nodes that would vote for this node in the next term. Empty unless a pre-vote is in progress. */
  preVotes: Set<NodeName>;
  /** Candidate: the nodes that voted for this node. Its own vote is added only once it is on disk. */
  votes: Set<NodeName>;
  /** Leader: the progress of its followers. In other roles, the progress from its last term as leader. */
  progress: Map<NodeName, Progress>;
  /** The values of `progress` as an array, because they are iterated constantly. */
  followers: readonly Progress[];
  /** Leader: the pending calls, oldest first. There are usually only a few. */
  proposals: Proposal[];
  transfer: Transfer | null;
  /** Leader: the round whose responses will renew the lease, or null, and when that round was sent. */
  leaseRound: number | null;
  leaseRoundSentMs: number;
  leaseStartMs: number;
  reads: PendingRead[];
  /** Reads that arrived before an entry of this term was committed. */
  earlyReads: Ticket[];

  /** The latest snapshot, which the log follows. Null until the log is first compacted. */
  snapshot: Snapshot | null;
  /** Whether the snapshot still has to be handed to the disk. */
  isSnapshotNew: boolean;
  /** The chunks of a leader's snapshot that have arrived so far. */
  incoming: IncomingSnapshot | null;

  persistSequence: number;
  /** The persists in flight, and what will be durable after each. */
  persisting: { readonly sequence: number; readonly hardState: HardState; lastIndex: Index }[];
  durable: { sequence: number; hardState: HardState; lastIndex: Index };

  /** Collected during `step` for its caller. */
  readonly effects: StepList<Effect>;
  readonly outbox: Outbox;
};

/** A leader's knowledge of one follower. */
export type Progress = {
  readonly peer: NodeName;
  nextIndex: Index;
  matchIndex: Index;
  /** The batches in flight, limited by `inflightMax`. */
  readonly inflight: Inflight;
  /** True from a rejection until a success. The leader then searches for the common prefix, one request at a time. */
  isProbing: boolean;
  /** The latest round that the follower responded to. */
  ackedRound: number;
  /** The snapshot being sent, and how much of it has arrived. It is finished even if a newer snapshot exists. */
  sending: { readonly snapshot: Snapshot; offset: number } | null;
  /** When the follower last responded in the current term. */
  heardMs: number;
  /** Whether the follower counts towards a majority. */
  isVoter: boolean;
};

/** During a transfer, the leader accepts no proposals and starts no new round. */
type Transfer = {
  readonly ticket: Ticket;
  readonly to: NodeName;
  readonly deadlineMs: number;
  isTold: boolean;
};

/** A call that waits for the entry at `index` to be applied. */
type Proposal = { readonly index: Index; readonly ticket: Ticket };

type PendingRead = {
  readonly ticket: Ticket;
  /** The `commitIndex` when the read arrived. */
  readonly readIndex: Index;
  /** Only responses to this round or a later round prove that this node is still the leader. */
  readonly round: number;
};

/** The received prefix of a snapshot. A chunk of a later snapshot replaces it. */
export type IncomingSnapshot = {
  readonly from: NodeName;
  readonly term: Term;
  readonly lastIncludedIndex: Index;
  text: string;
};

/**
 * The rules that Raft's safety depends on, each with a reference to the paper. They have no side effects, apart from consuming
 * random numbers. A planted bug is this table with one entry replaced.
 */
export type RaftRules = {
  /** The size of a majority of the members (§5.2). */
  quorum(memberCount: number): number;
  /** How long to wait for a leader before starting an election, chosen at random each time (§5.2). */
  electionTimeoutUs(raft: Raft): number;
  /** Whether a member's vote and log count towards a majority (thesis §4.2.1). */
  isCounted(members: Members, node: NodeName): boolean;
  /** Whether the next membership change may start (thesis §4.1; Ongaro, raft-dev, 2015). */
  mayChangeMembers(raft: Raft): boolean;
  /** Whether a learner may become a voter without holding up the others (thesis §4.2.1). */
  hasCaughtUp(raft: Raft, node: NodeName): boolean;
  /** Whether this node may start an election (thesis §4.2.2). */
  mayRun(raft: Raft): boolean;
  /** Whether a message's newer term makes this node a follower in that term (fig. 2, all servers). */
  adoptsTerm(raft: Raft, message: Message): boolean;
  /** Whether this node can still vote for the candidate in the current term (§5.2). */
  isVoteFree(raft: Raft, from: NodeName): boolean;
  /** This node's vote once the term has a leader, possibly itself. The vote must not change (§5.2). */
  voteUnder(raft: Raft, leader: NodeName): NodeName | null;
  /** The term and vote to persist (fig. 2, persistent state). */
  savedHardState(hardState: HardState): HardState;
  /** Whether a candidate's log contains every entry that may be committed (§5.4.1). */
  isUpToDate(log: RaftLog, request: RequestVote | PreVote): boolean;
  /** Whether this node has a live leader, and therefore supports no candidate (thesis §9.6). */
  hasLeader(raft: Raft): boolean;
  /** The round in which the leader consented to this election, or null if a pre-vote is needed (thesis §9.6). */
  consentRound(raft: Raft, order: TimeoutNow | null): number | null;
  /** Whether the transfer that the leader of a term started in this round may still be in progress (thesis §3.10). */
  isHandingOver(raft: Raft, order: { readonly term: Term; readonly round: number }): boolean;
  /** Whether a leader has had recent contact with a majority. If not, it steps down (thesis §6.2). */
  hearsQuorum(raft: Raft): boolean;
  /** Whether a request comes from a deposed leader (§5.1). */
  isDeposed(raft: Raft, request: { readonly term: Term }): boolean;
  /** The consistency check of AppendEntries (§5.3). */
  matchesLog(log: RaftLog, request: AppendEntries): boolean;
  /** How many of a request's entries the log already contains. The log is overwritten from the next entry onwards. */
  heldCount(log: RaftLog, request: AppendEntries): number;
  /** A follower's commit index after a request that matched (fig. 2, AppendEntries 5). */
  followerCommit(raft: Raft, request: AppendEntries): Index;
  /** The entries for one request, from `first` onwards. The array must not change after it is returned. */
  batch(log: RaftLog, first: Index, options: RaftOptions): readonly Entry[];
  /** A new leader's initial `matchIndex` for a follower. `before` is left over from its previous term as leader. */
  initialMatch(before: Progress | undefined): Index;
  /** A follower's `matchIndex` after a successful reply. */
  matchAfter(progress: Progress, reply: { readonly matchIndex: Index }): Index;
  /** Whether a reply belongs to the current term rather than an earlier term. */
  isCurrent(raft: Raft, reply: { readonly term: Term; readonly requestTerm: Term }): boolean;
  /** The index up to which the leader's own log counts towards a majority. */
  ownMatch(raft: Raft): Index;
  /** Whether a leader may commit up to this index by counting replicas (§5.4.2, figure 8). */
  isCommittable(raft: Raft, index: Index): boolean;
  /** The leader's commit index, given the progress of its followers (§5.3, §5.4.2). */
  leaderCommit(raft: Raft): Index;
  /** Whether a message must wait until everything before it is on disk. */
  waitsForDisk(message: Message): boolean;
  /** The commit index at startup (fig. 2, volatile state). */
  initialCommit(log: RaftLog): Index;
  /** The index up to which entries are applied and their clients get a response. */
  executable(raft: Raft): Index;
  /** Whether enough entries were applied since the last snapshot to take another (§7). */
  isSnapshotDue(raft: Raft): boolean;
  /** The term of a snapshot of everything applied, which is the term of its last entry (fig. 13). */
  lastIncludedTerm(raft: Raft, lastIncludedIndex: Index): Term;
  /** Whether a leader's snapshot is ahead of this node. The state must never move backwards (fig. 13). */
  isSnapshotNeeded(raft: Raft, request: InstallSnapshot): boolean;
  /** Whether the log continues from a snapshot's last entry, rather than conflicting with it (fig. 13, 6). */
  keepsSuffix(log: RaftLog, snapshot: Snapshot): boolean;
  /** The order in which a compaction replaces the files. A crash between them must lose nothing. */
  compactionOrder(): readonly ("snapshot" | "log")[];
  /** The index that a read arriving now must see, or null while it cannot be known (§8). */
  readIndex(raft: Raft): Index | null;
  /** The start time of a lease that a majority has granted (thesis §6.4.1). */
  leaseStartMs(raft: Raft): number;
  /** Whether no other node can be leader yet, so that a read needs no heartbeat round (thesis §6.4.1). */
  hasLease(raft: Raft): boolean;
  /** Whether this node was definitely the leader at some time after the read arrived (§8). */
  isReadConfirmed(raft: Raft, read: PendingRead): boolean;
};
