import type { Json, NodeEnv, NodeName, Timer } from "../../../interfaces/node-env.ts";
import { createRng } from "../../../interfaces/utilities/rng.ts";
import { createRaft } from "./core/create-raft.ts";
import type {
  Effect,
  Execution,
  Input,
  MemberChange,
  Refusal,
  Send,
  Ticket,
} from "./core/inputs-and-effects.ts";
import type { InstallSnapshot, Message } from "./core/messages.ts";
import type { Snapshot } from "./core/persistent-state.ts";
import type { RaftOptions } from "./core/raft-options.ts";
import type { Raft, RaftRules } from "./core/raft-state.ts";
import { deadlineMs, step } from "./core/step.ts";
import { snapshotOf } from "./snapshot-of.ts";
import { createWalWriter, type Recovered, recover, type WalWriter } from "./storage.ts";
import { createTracer, hashSnapshot, type Tracer } from "./trace.ts";

const statusEveryMs = 1000;

/** Applies committed commands, in the same order on every node. It must be deterministic. */
export type StateMachine<Reply> = {
  apply(command: Json): Reply;
  /** A 32-bit digest of a reply. Nodes in the same state must return the same digest. */
  digest(reply: Reply): number;
  /**
   * Serializes everything that later replies depend on. The string must be the same on every node at the same index. If it
   * returns a function, Raft calls it when the string is first needed, possibly many commands later. The function must
   * therefore capture a copy of the current state.
   */
  snapshot(): string | (() => string);
  /** Replaces the state with that of a snapshot. */
  restore(snapshot: string): void;
};

/** Receives the result of a command: either a rejection or the state machine's reply. */
type Done<Reply> = (refusal: Refusal | null, reply: Reply | null) => void;

/** A `done` callback may run before the call returns, and must not call the node itself. */
export type RaftNode<Reply> = {
  /** Replicates a non-null command. Calls `done` once the command was applied on this node, or was rejected. */
  propose(command: Json, done: Done<Reply>): void;
  /** Calls back when the state machine may be read, or with a rejection. */
  read(done: (refusal: Refusal | null) => void): void;
  /** Transfers leadership. Calls back when this node is no longer the leader, or with a rejection. */
  transfer(to: NodeName, done: (refusal: Refusal | null) => void): void;
  /** Adds, promotes or removes a server. Calls back once the change is committed, or with a rejection. */
  changeMembers(change: MemberChange, done: (refusal: Refusal | null) => void): void;
  /** Returns the node's state for inspection, or null until the disk has been read. */
  state(): Raft | null;
};

export type RaftNodeSetup<Reply> = {
  /** Every possible server, including this node. */
  readonly nodes: readonly NodeName[];
  readonly rules: RaftRules;
  readonly options: RaftOptions;
  readonly machine: StateMachine<Reply>;
  /** `hashed` (default) supports the invariant checks. `plain` is for people, and omits the costly hashes. */
  readonly trace?: "hashed" | "plain" | "none";
};

/** Runs one Raft node over the ports of its environment. */
export function startRaftNode<Reply>(env: NodeEnv, setup: RaftNodeSetup<Reply>): RaftNode<Reply> {
  let running: Running<Reply> | null = null;
  const onFrame = (from: NodeName, frame: Json): void => {
    const message = parseMessage(frame);
    if (message !== null) running?.receive(from, message);
  };
  env.network.onFrame(onFrame);
  recover(env, setup.rules, (recovered) => {
    if (recovered.snapshot !== null) setup.machine.restore(recovered.snapshot.data);
    running = new Running(env, setup, start(env, setup, recovered));
  });
  const ask = (call: Partial<MutableInput>, done: Done<Reply>): void => {
    if (running === null) done("not-leader", null);
    else running.ask(call, done);
  };
  return {
    propose: (command, done) => ask({ kind: "propose", command }, done),
    read: (done) => ask({ kind: "read" }, done),
    transfer: (to, done) => ask({ kind: "transfer", to }, done),
    changeMembers: (change, done) => ask({ kind: "changeMembers", change }, done),
    state: () => running?.raft ?? null,
  };
}

function start(
  env: NodeEnv,
  { nodes, rules, options, trace = "hashed" }: Omit<RaftNodeSetup<unknown>, "machine">,
  recovered: Recovered,
): Raft {
  const { hardState, snapshot, entries, tornBytes } = recovered;
  const { currentTerm: term, votedFor } = hardState;
  const { lastIncludedIndex: snapshotIndex = 0, lastIncludedTerm: snapshotTerm = 0 } =
    snapshot ?? {};
  const lastLogIndex = snapshotIndex + entries.length;
  const lastLogTerm = entries.at(-1)?.term ?? snapshotTerm;
  const found = { term, votedFor, snapshotIndex, snapshotTerm, lastLogIndex, lastLogTerm };
  const state =
    snapshot === null || trace !== "hashed" ? {} : { hash: hashSnapshot(snapshot.data) };
  if (trace !== "none") env.trace({ kind: "start", ...found, ...state, tornBytes });
  env.log(`starting in term ${term} with ${entries.length} entries after index ${snapshotIndex}`);
  return createRaft({
    id: env.node,
    nodes,
    voters: options.initialVoters === 0 ? nodes : nodes.slice(0, options.initialVoters),
    rules,
    options,
    rng: createRng(env.randomSeed()),
    nowMs: nowMs(env),
    hardState,
    snapshot,
    entries,
  });
}

function nowMs(env: NodeEnv): number {
  return env.clock.now() / 1e6;
}

/** Frames arrive complete or not at all, so checking the type tag is enough. */
function parseMessage(frame: Json): Message | null {
  const message = frame as unknown as Message | null;
  return typeof message?.type === "string" ? message : null;
}

/**
 * One object shape for every kind of input, and one object for all steps of a node. Inputs are the hot path of a simulation,
 * and the core reads each input several times.
 */
type MutableInput = {
  kind: Input["kind"];
  nowMs: number;
  from: NodeName;
  message: Message | null;
  ticket: Ticket;
  command: Json;
  to: NodeName;
  change: MemberChange | null;
  sequence: number;
  snapshot: Snapshot | null;
};

/** A node whose disk has been read. It passes inputs to the core and performs the core's outputs. */
class Running<Reply> {
  readonly raft: Raft;
  readonly #env: NodeEnv;
  readonly #machine: StateMachine<Reply>;
  readonly #tracer: Tracer | null;
  readonly #wal: WalWriter;
  /** Messages that wait for the disk, in the order of their persists. */
  #waiting: Send[] = [];
  #loggedRole: Raft["role"] = "follower";
  /** The snapshot last sent to each peer. Heartbeats repeat its chunks, but the log mentions it once. */
  readonly #loggedSnapshots = new Map<NodeName, string>();
  #timer: Timer | null = null;
  #timerMs = 0;
  readonly #onTimer = (): void => {
    this.#timer = null;
    this.#next("time");
    this.#step();
  };
  readonly #onStatusDue = (): void => this.#traceStatus();
  /** The replies of the entries that are being applied. */
  readonly #replies: (Reply | null)[] = [];
  /** A snapshot that was taken in this step and not yet passed to the core. */
  #snapshot: Snapshot | null = null;
  readonly #input: MutableInput = {
    kind: "time",
    nowMs: 0,
    from: "",
    message: null,
    ticket: null,
    command: null,
    to: "",
    change: null,
    sequence: 0,
    snapshot: null,
  };

  constructor(env: NodeEnv, { machine, trace = "hashed" }: RaftNodeSetup<Reply>, raft: Raft) {
    this.#env = env;
    this.#machine = machine;
    this.raft = raft;
    this.#tracer = trace === "none" ? null : createTracer(env, raft, trace === "hashed");
    if (raft.snapshot !== null) this.#tracer?.onRestored(() => machine.snapshot());
    this.#wal = createWalWriter(env, raft.rules, (sequence) => this.#onDurable(sequence));
    this.#arm();
    this.#traceStatus();
  }

  receive(from: NodeName, message: Message): void {
    const input = this.#next("receive");
    input.from = from;
    input.message = message;
    this.#step();
  }

  /** Passes a client's call to the core. `call` has the input's kind and its fields. */
  ask(call: Partial<MutableInput>, ticket: Done<Reply>): void {
    Object.assign(this.#input, call).ticket = ticket;
    this.#next(this.#input.kind);
    this.#step();
  }

  #next(kind: Input["kind"]): MutableInput {
    const input = this.#input;
    input.kind = kind;
    input.nowMs = nowMs(this.#env);
    return input;
  }

  #step(): void {
    const { raft } = this;
    const persist = step(raft, this.#input as Input);
    this.#tracer?.onStep(persist);
    if (raft.role !== this.#loggedRole) {
      this.#loggedRole = raft.role;
      this.#env.log(`became ${raft.role} in term ${raft.currentTerm}`);
    }
    if (persist !== null) this.#wal.write(persist);
    const { effects, outbox } = raft;
    for (let at = 0; at < effects.count; at++) this.#perform(effects.items[at] as Effect);
    for (let at = 0; at < outbox.count; at++) this.#send(outbox.items[at] as Send);
    if (this.#snapshot !== null) {
      const snapshot = this.#snapshot;
      this.#snapshot = null;
      this.#next("snapshot").snapshot = snapshot;
      this.#step();
    }
    this.#arm();
  }

  #perform(effect: Effect): void {
    switch (effect.kind) {
      case "apply":
        this.#apply(effect.executions);
        break;
      case "takeSnapshot":
        this.#env.log(`taking snapshot at index ${effect.lastIncludedIndex}`);
        this.#snapshot = snapshotOf(effect, this.#machine.snapshot());
        break;
      case "restore":
        this.#env.log(`installing snapshot at index ${effect.snapshot.lastIncludedIndex}`);
        this.#machine.restore(effect.snapshot.data);
        this.#tracer?.onRestored(() => this.#machine.snapshot());
        break;
      case "serveRead":
      case "transferred":
        answer(effect.ticket, null, null);
        break;
      case "refuse":
        answer(effect.ticket, effect.refusal, null);
        break;
    }
  }

  /** Applies one entry, stores its reply at position `at`, and returns the reply's digest. */
  #execute({ entry }: Execution, at: number): number {
    const reply = entry.command === null ? null : this.#machine.apply(entry.command);
    this.#replies[at] = reply;
    return reply === null ? 0 : this.#machine.digest(reply);
  }

  /** Applies and traces all entries before any client gets a response. */
  #apply(executions: readonly Execution[]): void {
    const replies = this.#replies;
    // There is usually one entry. Pushing to an empty array would allocate space for many.
    const digests = [this.#execute(executions[0] as Execution, 0)];
    for (let at = 1; at < executions.length; at++) {
      digests.push(this.#execute(executions[at] as Execution, at));
    }
    this.#tracer?.onApplied(executions, digests);
    for (let at = 0; at < executions.length; at++) {
      const { ticket } = executions[at] as Execution;
      if (ticket !== null) answer(ticket, null, replies[at] as Reply | null);
    }
  }

  #logSnapshot(to: NodeName, { lastIncludedIndex, term }: InstallSnapshot): void {
    const line = `sending snapshot at index ${lastIncludedIndex} to ${to} in term ${term}`;
    if (this.#loggedSnapshots.get(to) !== line) this.#env.log(line);
    this.#loggedSnapshots.set(to, line);
  }

  #send(send: Send): void {
    if (send.message.type === "installSnapshot") this.#logSnapshot(send.to, send.message);
    if (send.after === 0) this.#env.network.send(send.to, send.message);
    else {
      const { to, message, after } = send;
      if (this.#waiting.length > 0) this.#waiting.push({ to, message, after });
      else this.#waiting = [{ to, message, after }];
    }
  }

  #onDurable(sequence: number): void {
    const waiting = this.#waiting;
    let count = 0;
    while (count < waiting.length && (waiting[count] as Send).after <= sequence) count += 1;
    this.#waiting = count === waiting.length ? [] : waiting.slice(count);
    this.#next("persisted").sequence = sequence;
    this.#step();
    for (let at = 0; at < count; at++) {
      const { to, message } = waiting[at] as Send;
      this.#env.network.send(to, message);
    }
  }

  /** Keeps one timer for the earliest deadline seen. If the deadline has moved later, the timer is set again on firing. */
  #arm(): void {
    const wantedMs = deadlineMs(this.raft);
    if (this.#timer !== null && this.#timerMs <= wantedMs) return;
    this.#timer?.cancel();
    this.#timerMs = wantedMs;
    // The delay is never zero, so that rounding cannot make a timer fire repeatedly at the same instant.
    const delayMs = Math.max(0.01, wantedMs - nowMs(this.#env));
    this.#timer = this.#env.clock.setTimer(delayMs, this.#onTimer);
  }

  #traceStatus(): void {
    this.#tracer?.status();
    this.#env.clock.setTimer(statusEveryMs, this.#onStatusDue);
  }
}

/** A ticket is the callback of a waiting caller. */
function answer<Reply>(ticket: Ticket, refusal: Refusal | null, reply: Reply | null): void {
  (ticket as Done<Reply>)(refusal, reply);
}
