import type { NodeName, TraceRecord } from "../../../../interfaces/node-env.ts";
import { createInvariants, type Invariants } from "../invariants.ts";

/** The state of a node in a story so far. It supplies the remaining fields of the node's records. */
type ScenarioState = {
  inc: number;
  term: number;
  votedFor: NodeName | null;
  last: number;
  lastTerm: number;
  snapshotIndex: number;
  snapshotTerm: number;
  /** The hash of the state in its snapshot. */
  hash: number;
};

/** An empty disk. */
export const nothing: Omit<ScenarioState, "inc"> = {
  term: 0,
  votedFor: null,
  last: 0,
  lastTerm: 0,
  snapshotIndex: 0,
  snapshotTerm: 0,
  hash: 0,
};

/**
 * Builds a trace by hand. Each call adds one record, or a few that always occur together. By default, the hash of an entry is
 * `index * 1000 + term`.
 */
export class Story {
  readonly invariants: Invariants;
  readonly #told: ReadonlyMap<NodeName, ScenarioState>;
  #timeNs = 0;

  /** Starts all nodes with empty disks. */
  constructor(nodes: readonly NodeName[]) {
    this.invariants = createInvariants(nodes);
    this.#told = new Map(nodes.map((node) => [node, { ...nothing, inc: 0 }]));
    for (const node of nodes) this.start(node);
  }

  #of(node: NodeName): ScenarioState {
    const told = this.#told.get(node);
    if (told === undefined) throw new RangeError(`no node ${node}`);
    return told;
  }

  say(node: NodeName, record: TraceRecord): this {
    this.#timeNs += 1_000_000;
    this.invariants.observe(node, this.#of(node).inc, record, this.#timeNs);
    return this;
  }

  /** Starts a node with its current state. `disk` overrides what it finds on its disk. */
  start(node: NodeName, disk: Partial<ScenarioState> = {}): this {
    const told = Object.assign(this.#of(node), disk);
    told.inc += 1;
    const { inc: _, last: lastLogIndex, lastTerm: lastLogTerm, hash, ...found } = told;
    const state = told.snapshotIndex === 0 ? {} : { hash };
    return this.say(node, { kind: "start", ...found, lastLogIndex, lastLogTerm, ...state });
  }

  role(node: NodeName, role: string, term: number, leader: NodeName | null = null): this {
    const told = this.#of(node);
    if (term !== told.term) told.votedFor = null;
    told.term = term;
    return this.say(node, { kind: "role", term, role, leader });
  }

  vote(node: NodeName, votedFor: NodeName): this {
    const told = this.#of(node);
    told.votedFor = votedFor;
    return this.say(node, { kind: "vote", term: told.term, votedFor });
  }

  /** Records that the term, vote and log are on disk. */
  persisted(node: NodeName, index: number = this.#of(node).last): this {
    const { term, votedFor } = this.#of(node);
    return this.say(node, { kind: "persisted", term, index, durableTerm: term, votedFor });
  }

  /** Records the voters according to this node's log. */
  config(node: NodeName, voters: readonly NodeName[]): this {
    const { term, last: index } = this.#of(node);
    return this.say(node, { kind: "config", term, index, voters, learners: [] });
  }

  /** A leader changes the membership. The change takes effect before the entry is on disk. */
  change(leader: NodeName, voters: readonly NodeName[]): this {
    const { term, last } = this.#of(leader);
    this.say(leader, { kind: "config", term, index: last + 1, voters, learners: [] });
    return this.append(leader, term);
  }

  /** Like `config`, after a start. From now on, the trace shows the members in each entry. */
  boot(node: NodeName, voters: readonly NodeName[]): this {
    const { term } = this.#of(node);
    return this.say(node, {
      kind: "config",
      term,
      index: 0,
      voters,
      learners: [],
      initial: voters,
    });
  }

  /** Appends a membership entry. The node does not use it until `config` says so. */
  appendMembers(node: NodeName, term: number, voters: readonly NodeName[]): this {
    const told = this.#of(node);
    const index = told.last + 1;
    Object.assign(told, { last: index, lastTerm: term });
    const entry = { hashes: [hashAt(index, term)], memberships: [{ index, voters, learners: [] }] };
    return this.say(node, { kind: "append", term, index, count: 1, ...entry });
  }

  append(node: NodeName, term: number, count = 1, hash?: number): this {
    const told = this.#of(node);
    const first = told.last + 1;
    told.last += count;
    told.lastTerm = term;
    const hashes = Array.from({ length: count }, (_, at) => hash ?? hashAt(first + at, term));
    return this.say(node, { kind: "append", term, index: told.last, count, hashes });
  }

  truncate(node: NodeName, index: number, lastTerm: number): this {
    const told = this.#of(node);
    Object.assign(told, { last: index - 1, lastTerm });
    return this.say(node, { kind: "truncate", term: told.term, index });
  }

  commit(node: NodeName, index: number): this {
    return this.say(node, { kind: "commit", term: this.#of(node).term, index });
  }

  apply(node: NodeName, index: number, hash: number, reply = 0): this {
    const { term } = this.#of(node);
    return this.say(node, {
      kind: "apply",
      term,
      index,
      count: 1,
      hashes: [hash],
      replies: [reply],
    });
  }

  /** Replaces the log up to this entry with a snapshot. The rest of the log stays, up to the node's `last`. */
  snapshot(node: NodeName, index: number, lastIncludedTerm: number, hash: number): this {
    const told = this.#of(node);
    if (told.last <= index) Object.assign(told, { last: index, lastTerm: lastIncludedTerm });
    Object.assign(told, { snapshotIndex: index, snapshotTerm: lastIncludedTerm, hash });
    const { term, last: lastLogIndex } = told;
    return this.say(node, { kind: "snapshot", term, index, lastIncludedTerm, lastLogIndex, hash });
  }

  /** Records durable votes, and then the new leader. Each voter must be in an earlier term. */
  elect(leader: NodeName, term: number, voters: readonly NodeName[]): this {
    for (const voter of [leader, ...voters]) {
      this.role(voter, voter === leader ? "candidate" : "follower", term);
      this.vote(voter, leader).persisted(voter);
    }
    return this.role(leader, "leader", term, leader);
  }

  /** The leader appends an entry, which it and the other nodes then have on disk. */
  replicate(leader: NodeName, others: readonly NodeName[], count = 1): this {
    const { term } = this.#of(leader);
    for (const node of [leader, ...others]) this.append(node, term, count).persisted(node);
    return this;
  }
}

export function hashAt(index: number, term: number): number {
  return index * 1000 + term;
}
