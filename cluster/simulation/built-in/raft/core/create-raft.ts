import type { NodeName } from "../../../../interfaces/node-env.ts";
import type { Rng } from "../../../../interfaces/utilities/rng.ts";
import { resetElectionDeadline } from "./elections/follow-leader.ts";
import { RaftLog } from "./log.ts";
import { restartConfigurations } from "./membership/configuration.ts";
import { Outbox } from "./outbox.ts";
import type { Entry, HardState, Snapshot } from "./persistent-state.ts";
import { type RaftOptions, raftOptionsDefault } from "./raft-options.ts";
import type { Raft, RaftRules } from "./raft-state.ts";
import { StepList } from "./step-list.ts";

/** The state of a node at startup, including what it read from its disk. */
export type RaftStart = {
  readonly id: NodeName;
  /** Every possible server, including this one. */
  readonly nodes: readonly NodeName[];
  /** The voters at the start of the log. The default is all `nodes`. */
  readonly voters?: readonly NodeName[];
  readonly rules: RaftRules;
  readonly rng: Rng;
  readonly nowMs: number;
  readonly hardState: HardState;
  readonly snapshot: Snapshot | null;
  /** The log after the snapshot. */
  readonly entries: readonly Entry[];
  readonly options?: RaftOptions;
};

export function createRaft(start: RaftStart): Raft {
  const { id, nodes, rules, rng, nowMs, hardState, snapshot, entries } = start;
  const options = start.options ?? raftOptionsDefault;
  const { lastIncludedIndex = 0, lastIncludedTerm = 0 } = snapshot ?? {};
  const log = new RaftLog(entries, lastIncludedIndex, lastIncludedTerm);
  const members = snapshot?.members ?? { voters: start.voters ?? nodes, learners: [] };
  const base = { index: lastIncludedIndex, members };
  const raft: Raft = {
    id,
    known: nodes,
    configurations: [],
    configuration: base,
    peers: [],
    quorum: 0,
    isVoter: false,
    isSettled: true,
    options,
    rules,
    rng,
    log,
    currentTerm: hardState.currentTerm,
    votedFor: hardState.votedFor,
    role: "follower",
    leader: null,
    commitIndex: rules.initialCommit(log),
    lastApplied: lastIncludedIndex,
    nowMs,
    startedMs: nowMs,
    electionDeadlineMs: 0,
    // Before a restart, this node may have granted a lease that lasts up to one election timeout from now.
    leaderHeardMs: options.leaseReads ? nowMs : Number.NEGATIVE_INFINITY,
    heartbeatDeadlineMs: 0,
    preVotes: new Set(),
    votes: new Set(),
    progress: new Map(),
    followers: [],
    proposals: [],
    round: 0,
    transfer: null,
    leaseRound: null,
    leaseRoundSentMs: 0,
    leaseStartMs: Number.NEGATIVE_INFINITY,
    reads: [],
    earlyReads: [],
    snapshot,
    isSnapshotNew: false,
    incoming: null,
    persistSequence: 0,
    persisting: [],
    durable: { sequence: 0, hardState, lastIndex: log.lastIndex },
    effects: new StepList(),
    outbox: new Outbox(),
  };
  restartConfigurations(raft, base, entries);
  resetElectionDeadline(raft);
  return raft;
}
