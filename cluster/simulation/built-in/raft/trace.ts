import type { Json, NodeEnv, NodeName } from "../../../interfaces/node-env.ts";
import type { Execution, Persist } from "./core/inputs-and-effects.ts";
import type { Entry, Index, Snapshot, Term } from "./core/persistent-state.ts";
import type { Raft, Role } from "./core/raft-state.ts";
import { hashJson, hashText } from "./hash.ts";

/**
 * Writes a node's trace from the changes in a step. A record can cover a range of entries: `index` is the last index, `count`
 * is their number, and `hashes` has one number per entry, in order. Equal hashes at the same index and term mean equal
 * entries, on every node.
 */
export type Tracer = {
  onStep(persist: Persist | null): void;
  /** Traces the entries that the state machine applied, with a digest of each reply. */
  onApplied(executions: readonly Execution[], replies: readonly number[]): void;
  /** Traces the state that the state machine has after it was restored from the latest snapshot. */
  onRestored(state: () => string | (() => string)): void;
  status(): void;
};

export function createTracer(env: NodeEnv, raft: Raft, isHashed: boolean): Tracer {
  let role: Role = raft.role;
  let term: Term = raft.currentTerm;
  let leader: NodeName | null = raft.leader;
  let votedFor: NodeName | null = raft.votedFor;
  let votedTerm: Term = raft.currentTerm;
  let commitIndex: Index = raft.commitIndex;
  let durableSequence = raft.durable.sequence;

  let configuration = raft.configuration;
  const { known, options } = raft;
  traceConfiguration({ initial: known.slice(0, options.initialVoters || known.length) });

  function traceConfiguration(more?: { readonly initial: readonly NodeName[] }): void {
    configuration = raft.configuration;
    const { index, members } = configuration;
    env.trace({ kind: "config", term: raft.currentTerm, index, ...members, ...more });
  }

  function onState(): void {
    if (raft.configuration !== configuration) traceConfiguration();
    if (raft.role !== role || raft.currentTerm !== term || raft.leader !== leader) {
      ({ role, currentTerm: term, leader } = raft);
      env.trace({ kind: "role", term, role, leader });
    }
    // A vote for the same candidate in a newer term is a new vote.
    if (raft.votedFor !== votedFor || votedTerm !== term) {
      ({ votedFor, currentTerm: votedTerm } = raft);
      if (votedFor !== null) env.trace({ kind: "vote", term, votedFor });
    }
  }

  function onDurable(): void {
    if (raft.durable.sequence === durableSequence) return;
    durableSequence = raft.durable.sequence;
    const { hardState, lastIndex: index } = raft.durable;
    const { currentTerm: durableTerm, votedFor } = hardState;
    env.trace({ kind: "persisted", term, index, durableTerm, votedFor });
  }

  function onPersist({ truncateFrom, first, entries, compaction }: Persist): void {
    if (compaction !== null) traceSnapshot(compaction.snapshot);
    if (truncateFrom !== null) env.trace({ kind: "truncate", term, index: truncateFrom });
    traceAppend(env, first, entries, isHashed);
  }

  function traceSnapshot(snapshot: Snapshot): void {
    const { lastIncludedIndex: index, lastIncludedTerm } = snapshot;
    const { lastIndex: lastLogIndex } = raft.log;
    const hash = isHashed ? hashSnapshot(snapshot.data) : undefined;
    env.trace({ kind: "snapshot", term, index, lastIncludedTerm, lastLogIndex, hash });
    // The cache must not keep large values in memory after the log has dropped them.
    for (const slot of recent) {
      if (slot.index > index) continue;
      slot.index = 0;
      slot.command = null;
    }
  }

  return {
    onStep: (persist) => {
      // Trace the input first, because a leader's own vote is on disk before it becomes leader.
      onDurable();
      onState();
      if (persist !== null) onPersist(persist);
      if (raft.commitIndex !== commitIndex) {
        commitIndex = raft.commitIndex;
        env.trace({ kind: "commit", term, index: commitIndex });
      }
    },
    onApplied: (executions, replies) => {
      const [first] = executions;
      if (first === undefined) return;
      const hashes = isHashed
        ? executions.map(({ index, entry }) => hashEntry(index, entry))
        : undefined;
      const index = first.index + executions.length - 1;
      env.trace({ kind: "apply", term, index, count: executions.length, hashes, replies });
    },
    onRestored: (state) => {
      if (!isHashed) return;
      const text = state();
      const hash = hashSnapshot(typeof text === "string" ? text : text());
      env.trace({ kind: "restored", term, index: raft.log.snapshotIndex, hash });
    },
    status: () => {
      const { lastApplied } = raft;
      env.trace({ kind: "status", term, role, leader, commitIndex, lastApplied });
    },
  };
}

/** Caches the latest snapshot's hash. In a simulation, all nodes take the same snapshot in quick succession. */
let latest = { data: "", hash: hashText("", 0) };

/** Equal states have equal hashes, regardless of their index. */
export function hashSnapshot(data: string): number {
  if (latest.data !== data) latest = { data, hash: hashText(data, 0) };
  return latest.hash;
}

/** Writes one record for each range of entries with the same term. `term` is the term of the entries. */
function traceAppend(
  env: NodeEnv,
  first: Index,
  entries: readonly Entry[],
  isHashed: boolean,
): void {
  if (entries.length === 0) return;
  const allHashes = isHashed ? entries.map((entry, at) => hashEntry(first + at, entry)) : undefined;
  for (let from = 0, to = 0; from < entries.length; from = to) {
    const { term } = entries[from] as Entry;
    let memberships: Json[] | undefined;
    for (; to < entries.length && entries[to]?.term === term; to++) {
      const { members } = entries[to] as Entry;
      if (members !== undefined)
        memberships = [...(memberships ?? []), { index: first + to, ...members }];
    }
    const hashes = to - from === entries.length ? allHashes : allHashes?.slice(from, to);
    const record = { kind: "append", term, index: first + to - 1, count: to - from, hashes };
    env.trace(memberships === undefined ? record : { ...record, memberships });
  }
}

/**
 * Caches the hashes of recent entries. Each entry is traced when it is appended and when it is applied, and in a simulation by
 * all nodes. The cache never affects behaviour.
 */
const recentMax = 512;
const recent: { index: Index; term: Term; command: Json; hash: number }[] = Array.from(
  { length: recentMax },
  () => ({ index: 0, term: 0, command: null, hash: 0 }),
);

function hashEntry(index: Index, { term, command, members }: Entry): number {
  if (members !== undefined) return hashJson(members, Math.imul(term, 0x9e3779b1) ^ index);
  const slot = recent[index % recentMax] as (typeof recent)[number];
  // The nodes of a simulated cluster share an entry and its command.
  if (slot.index === index && slot.term === term && slot.command === command) return slot.hash;
  slot.index = index;
  slot.term = term;
  slot.command = command;
  slot.hash = hashJson(command, Math.imul(term, 0x9e3779b1) ^ index);
  return slot.hash;
}
