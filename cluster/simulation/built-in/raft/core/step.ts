/**
 * The Raft consensus core for one node (Ongaro and Ousterhout, extended version, figure 2).
 *
 * It is deterministic: the same inputs give the same effects. It has no clock or I/O, and takes randomness only from the given
 * generator. Persistence is asynchronous: `step` continues while a write is in flight, and each message names the write that
 * it waits for. Messages may be lost, duplicated or reordered.
 */
import type { Json, NodeName } from "../../../../interfaces/node-env.ts";
import { adoptTerm, becomeFollower } from "./elections/follow-leader.ts";
import {
  advanceTransfer,
  beginRoundInTransfer,
  onTransfer,
} from "./elections/leadership-transfer.ts";
import { onPreVote, onRequestVote } from "./elections/request-vote.ts";
import {
  countVote,
  onElectionTimeout,
  onPreVoteReply,
  onRequestVoteReply,
  onTimeoutNow,
} from "./elections/run-for-leader.ts";
import type { Input, Persist, Send, Ticket } from "./inputs-and-effects.ts";
import { onChangeMembers, settleMembers } from "./membership/change-members.ts";
import type { Message } from "./messages.ts";
import { persistChanges } from "./persist-changes.ts";
import type { Raft } from "./raft-state.ts";
import { advanceReads, onRead } from "./reads/read-index.ts";
import { onAppendEntries } from "./replication/append-entries.ts";
import { advanceCommitIndex, applyEntries } from "./replication/commit-entries.ts";
import {
  appendEntry,
  onAppendEntriesReply,
  onInstallSnapshotReply,
} from "./replication/replicate-log.ts";
import { onInstallSnapshot } from "./snapshots/install-snapshot.ts";
import { onSnapshotTaken, takeSnapshotWhenDue } from "./snapshots/take-snapshot.ts";

/**
 * A leader rejects proposals once this many times `snapshotEntriesMax` entries are uncommitted. With entries that await a
 * snapshot and those a deposed leader leaves, the log stays below 8 × `snapshotEntriesMax`.
 */
const uncommittedSnapshots = 4;

/** Returns the latest time at which the node needs its next `time` input. */
export function deadlineMs(raft: Raft): number {
  return raft.role === "leader" ? raft.heartbeatDeadlineMs : raft.electionDeadlineMs;
}

/**
 * Advances the node by one input. Before the next step, the caller must persist the result, perform `effects` and send
 * `outbox`, in this order and without waiting for the disk.
 */
export function step(raft: Raft, input: Input): Persist | null {
  const { currentTerm, votedFor } = raft;
  raft.nowMs = input.nowMs;
  raft.outbox.clear();
  raft.effects.clear();

  settleMembers(raft);
  dispatch(raft, input);
  applyEntries(raft);
  takeSnapshotWhenDue(raft);
  advanceReads(raft);
  advanceTransfer(raft);

  const isSame = currentTerm === raft.currentTerm && votedFor === raft.votedFor;
  const persist = persistChanges(raft, isSame);
  if (raft.persistSequence > raft.durable.sequence) holdBack(raft);
  return persist;
}

/** Marks the messages that must wait for the write in flight. */
function holdBack({ outbox, rules, persistSequence }: Raft): void {
  for (let at = 0; at < outbox.count; at++) {
    const send = outbox.items[at] as Send;
    if (rules.waitsForDisk(send.message)) send.after = persistSequence;
  }
}

function dispatch(raft: Raft, input: Input): void {
  switch (input.kind) {
    case "time":
      if (input.nowMs < deadlineMs(raft)) return;
      if (raft.role === "leader") leadOn(raft);
      else onElectionTimeout(raft);
      break;
    case "receive":
      onMessage(raft, input.from, input.message);
      break;
    case "propose":
      onPropose(raft, input.ticket, input.command);
      break;
    case "read":
      onRead(raft, input.ticket);
      break;
    case "transfer":
      onTransfer(raft, input.ticket, input.to);
      break;
    case "changeMembers":
      onChangeMembers(raft, input.ticket, input.change);
      break;
    case "persisted":
      onPersisted(raft, input.sequence);
      break;
    case "snapshot":
      onSnapshotTaken(raft, input.snapshot);
      break;
  }
}

/** A leader that may have lost its majority must not block its clients or its followers forever. */
function leadOn(raft: Raft): void {
  if (raft.rules.hearsQuorum(raft)) {
    beginRoundInTransfer(raft);
    return;
  }
  raft.leader = null;
  becomeFollower(raft);
}

function onMessage(raft: Raft, from: NodeName, message: Message): void {
  const isNewer = message.term > raft.currentTerm;
  if (isNewer && raft.rules.adoptsTerm(raft, message)) adoptTerm(raft, message.term);
  switch (message.type) {
    case "preVote":
      onPreVote(raft, from, message);
      break;
    case "preVoteReply":
      onPreVoteReply(raft, from, message);
      break;
    case "requestVote":
      onRequestVote(raft, from, message);
      break;
    case "requestVoteReply":
      onRequestVoteReply(raft, from, message);
      break;
    case "appendEntries":
      onAppendEntries(raft, from, message);
      break;
    case "appendEntriesReply":
      onAppendEntriesReply(raft, from, message);
      break;
    case "timeoutNow":
      onTimeoutNow(raft, message);
      break;
    case "installSnapshot":
      onInstallSnapshot(raft, from, message);
      break;
    case "installSnapshotReply":
      onInstallSnapshotReply(raft, from, message);
      break;
  }
}

function onPropose(raft: Raft, ticket: Ticket, command: Json): void {
  if (raft.role !== "leader" || raft.transfer !== null || !hasRoom(raft)) {
    raft.effects.add({ kind: "refuse", ticket, refusal: "not-leader" });
    return;
  }
  raft.proposals.push({ index: appendEntry(raft, command), ticket });
}

/** A leader that cannot commit stops accepting proposals, because only applied entries can be compacted. */
function hasRoom({ log, commitIndex, options }: Raft): boolean {
  return log.lastIndex - commitIndex < uncommittedSnapshots * options.snapshotEntriesMax;
}

/** From now on, the node's own vote and its own copy of the entries count. */
function onPersisted(raft: Raft, sequence: number): void {
  while (raft.persisting[0] !== undefined && raft.persisting[0].sequence <= sequence) {
    raft.durable = raft.persisting[0];
    raft.persisting.shift();
  }
  const { currentTerm, votedFor } = raft.durable.hardState;
  const isOwnVote = currentTerm === raft.currentTerm && votedFor === raft.id;
  if (raft.role === "candidate" && isOwnVote) countVote(raft, raft.id);
  if (raft.role === "leader") advanceCommitIndex(raft);
}
