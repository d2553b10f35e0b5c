// A view names the primary and the backup, and only the arbiter node changes it. `view.since` is the view in which the primary
// took over. A follower is the node that the primary streams to: its backup, or a node that is about to become it. A `look`
// message requests the view. `env.reach` marks a step at which the `crash` fault can kill the node.
import type { Json, NodeEnv, NodeName, Response } from "../../../interfaces/node-env.ts";
import { compactWithin } from "../../../interfaces/utilities/sized-values.ts";
import { notLeader } from "../responses.ts";
import type { BadRequest, StoreCall } from "../versioned-store/store-requests.ts";
import { HeldAnswers } from "./held-responses.ts";
import { OperationLog, type Recovered } from "./operation-log.ts";
import type { ReplicaRules } from "./rules.ts";
import type { StampedStore } from "./stamped-store.ts";
import { Stream } from "./stream.ts";
import type { Frame, Stamp, View } from "./view.ts";

type Respond = (response: Response) => void;

const beatMs = 50;
/** A primary that has no contact with its backup for this long asks to continue alone. */
const backupSilentMs = 400;
/** A backup waits longer, so that the primary wins if both are alive. */
const primarySilentMs = 600;
const joinEveryMs = 200;
/** For this long after the state was sent, the primary assumes that it is in transit and ignores requests to join. */
const stateOnItsWayMs = 1000;

export type ReplicaSetup = {
  /** The first node is the arbiter. */
  readonly nodes: readonly NodeName[];
  readonly rules: ReplicaRules;
  readonly machine: StampedStore;
};

/**
 * A node that stores the data. As primary, it executes and forwards each operation immediately, but responds only when the
 * backup also has the operation, so a failover never contradicts a response. As backup, it executes the operations that it
 * receives. Otherwise, it asks the primary for its state in order to become the backup.
 */
export class Replica {
  view: View | null = null;
  /** Index of the last operation that the machine has executed. */
  executed: number;
  readonly #env: NodeEnv;
  readonly #setup: ReplicaSetup;
  readonly #log: OperationLog;
  readonly #answers: HeldAnswers;
  #role: "primary" | "backup" | "outside" = "outside";
  /** The `View.since` of the primary that this state belongs to, or -1 if the state cannot be continued. */
  #since: number;
  /** On a primary, the stream to its current or future backup. */
  #stream: Stream | null = null;
  /** Whether responses wait for the stream. True from before the follower is named backup until it is dropped. */
  #waitsForFollower = false;
  /** The view that was proposed to the arbiter and is not decided yet. */
  #proposed: View | null = null;
  #primaryHeardMs = 0;
  #joinedMs = Number.NEGATIVE_INFINITY;

  constructor(env: NodeEnv, setup: ReplicaSetup, { state, operations }: Recovered) {
    const { machine } = setup;
    this.#env = env;
    this.#setup = setup;
    if (state !== null) machine.restore(state.text);
    for (const operation of operations) if (operation !== null) machine.write(operation);
    this.#since = state?.since ?? -1;
    this.executed = (state?.index ?? 0) + operations.length;
    this.#answers = new HeldAnswers(this.executed);
    this.#log = new OperationLog(env, this.#state(), () => this.#onDurable());
    env.trace({ kind: "start", term: 0, index: this.executed });
    env.network.onFrame((from, frame) => this.#receive(from, frame as unknown as Frame));
    this.#beat();
  }

  get role(): string {
    return this.#role === "primary" ? "leader" : "follower";
  }

  /** The last operation that no failover can undo. */
  get answered(): number {
    return this.#answers.answered;
  }

  perform(call: Exclude<StoreCall, BadRequest>, respond: Respond): void {
    if (this.#role !== "primary") {
      respond(notLeader(this.view?.primary));
      return;
    }
    const { rules, machine } = this.#setup;
    const operation = call.f === "get" ? null : Object.assign(call, { stamp: this.#drawStamp() });
    const response = operation === null ? machine.read(call.key) : machine.write(operation);
    const answer = this.#traced(call, respond);
    if (!rules.isPassedOn(operation)) {
      answer(response);
      return;
    }
    this.executed += 1;
    this.#log.append(operation, this.executed);
    this.#answers.hold({ index: this.executed, response, respond: answer });
    this.#traceExecuted();
    if (this.view !== null && this.#stream !== null) {
      this.#stream.push(rules.forwarded(operation, this.#stream), this.view);
      this.#env.reach("after-log-sent");
    }
    if (this.#log.isLong()) this.#log.replace(this.#state());
    this.#release();
  }

  readonly #drawStamp = (): Stamp => ({
    writtenAtMs: this.#env.clock.wallMs(),
    tag: this.#env.randomSeed(),
  });

  /** Wraps `respond` for the next operation, so that it also traces the response. */
  #traced(call: Exclude<StoreCall, BadRequest>, respond: Respond): Respond {
    const value = call.f === "get" ? null : call.f === "put" ? call.value : call.text;
    const record = {
      kind: "answer",
      since: this.#since,
      index: this.executed + 1,
      f: call.f,
      key: call.key,
      value: value && compactWithin(value),
    };
    return (response) => {
      this.#env.reach("before-answer");
      if (response.status === 200) this.#env.trace(record);
      respond(response);
      this.#env.reach("after-answer");
    };
  }

  #state() {
    return { since: this.#since, index: this.executed, text: this.#setup.machine.snapshot() };
  }

  #release(): void {
    const { durable } = this.#log;
    const isAlone = !this.#waitsForFollower && (this.view?.backup ?? null) === null;
    const received = isAlone ? null : (this.#stream?.received ?? -1);
    const { rules } = this.#setup;
    this.#answers.release((index) => rules.mayAnswer({ index, durable, received }));
  }

  #onDurable(): void {
    if (this.#role === "primary") this.#release();
    else {
      this.#env.reach("before-acknowledge");
      this.#confirm();
    }
  }

  /** Reports the last durable operation to the primary. */
  #confirm(): void {
    if (this.view === null || this.#since !== this.view.since) return;
    const index = this.#setup.rules.received(this.executed, this.#log.durable);
    if (index < 0) return;
    const sentMs = this.#nowMs();
    this.#send(this.view.primary, { type: "received", since: this.#since, index, sentMs });
  }

  #send(to: NodeName, frame: Frame): void {
    this.#env.network.send(to, frame as unknown as Json);
  }

  #askArbiter(frame: Frame): void {
    this.#send(this.#setup.nodes[0] ?? "", frame);
  }

  /** Asks every node for the view, because the arbiter may be down. */
  #look(): void {
    const { node } = this.#env;
    for (const other of this.#setup.nodes) if (other !== node) this.#send(other, { type: "look" });
  }

  #nowMs(): number {
    return this.#env.clock.now() / 1e6;
  }

  #traceExecuted(): void {
    this.#env.trace({
      kind: "apply",
      index: this.executed,
      since: this.#since,
      hash: this.#setup.machine.digest,
    });
  }

  #receive(from: NodeName, frame: Frame): void {
    // After a restart, a view may be older than the state on this node's disk. Even the arbiter's message may be late.
    if (this.view === null && "view" in frame && frame.view.number < this.#since) return;
    switch (frame.type) {
      case "view":
        this.#learn(frame.view);
        if (from === this.#setup.nodes[0]) this.#sendProposal(frame.view);
        break;
      case "look":
        if (this.view !== null) this.#send(from, { type: "view", view: this.view });
        break;
      case "join":
        this.#admit(from);
        break;
      case "received":
        this.#onReceived(from, frame);
        break;
      case "state":
      case "operations":
        this.#follow(from, frame);
    }
  }

  /** Adopts a view that the arbiter has decided, whichever node reports it. */
  #learn(view: View): void {
    const { node } = this.#env;
    const proposed = this.#proposed;
    if (proposed !== null && view.number >= proposed.number) this.#proposed = null;
    if (this.view !== null && view.number <= this.view.number) return;
    this.view = view;
    if (view.primary === node) {
      // In a view from before a restart, other nodes may have more than this disk kept, so start a new view.
      const isOwn =
        this.#role === "primary" ||
        (proposed?.number === view.number && proposed.since === view.since) ||
        this.#setup.rules.mayResume();
      if (!isOwn) {
        this.#proposeAlone(view);
        return;
      }
      if (this.#role !== "primary") this.#lead(view);
      if (view.backup === null) this.#dropFollower();
    } else {
      if (this.#role === "primary") this.#stepDown();
      this.#role = view.backup === node ? "backup" : "outside";
      this.#primaryHeardMs = this.#nowMs();
    }
    this.#env.trace({ kind: "role", term: view.number, role: this.role, leader: view.primary });
  }

  #lead(view: View): void {
    this.#role = "primary";
    this.#since = view.since;
    if (this.#setup.rules.recordsTakeOver()) this.#log.replace(this.#state());
    this.#answers.answered = this.executed;
    this.#env.trace({ kind: "lead", since: view.since, index: this.executed });
    this.#env.log(`became primary in view ${view.number}, after ${this.executed} operations`);
  }

  /** Invalidates the state, because the new primary may not have the operations that were executed ahead. */
  #stepDown(): void {
    this.#since = -1;
    this.#answers.giveUp(this.#setup.rules.deposed);
    this.#dropFollower();
    this.#env.log(
      `no longer primary: the primary of view ${this.view?.number} is ${this.view?.primary}`,
    );
  }

  #dropFollower(): void {
    this.#stream = null;
    this.#waitsForFollower = false;
    this.#release();
  }

  /** Contacts the arbiter first: a node that cannot receive from it would never learn that it had become primary. */
  #propose(view: View): void {
    this.#proposed = view;
    this.#askArbiter({ type: "look" });
    if (!this.#setup.rules.waitsForArbiter()) this.#learn(view);
  }

  #sendProposal({ number }: View): void {
    const view = this.#proposed;
    if (view?.number === number + 1) this.#askArbiter({ type: "propose", view });
  }

  /** Proposes this node as the primary without a backup, after a restart or to replace a silent primary. */
  #proposeAlone({ number }: View): void {
    const next = number + 1;
    this.#propose({ number: next, primary: this.#env.node, backup: null, since: next });
  }

  #beat(): void {
    this.#env.clock.setTimer(beatMs, () => this.#beat());
    const nowMs = this.#nowMs();
    if (this.#proposed !== null) this.#propose(this.#proposed);
    else if (this.view === null) this.#look();
    else if (this.#role === "primary") this.#watchFollower(this.view, nowMs);
    else if (this.#role === "outside") this.#join(this.view, nowMs);
    else if (nowMs - this.#primaryHeardMs > primarySilentMs) this.#proposeAlone(this.view);
    if (this.view !== null) this.#stream?.beat(this.view);
  }

  #watchFollower(view: View, nowMs: number): void {
    const stream = this.#stream;
    if (view.backup !== null && (stream === null || nowMs - stream.heardMs > backupSilentMs)) {
      this.#propose({ ...view, number: view.number + 1, backup: null });
    } else if (stream !== null && view.backup === null) {
      const { rules } = this.#setup;
      if (nowMs - stream.heardMs > stateOnItsWayMs) this.#dropFollower();
      else if (rules.mayBeBackup(stream, this.answered)) {
        this.#propose({ ...view, number: view.number + 1, backup: stream.to });
      }
    }
  }

  #join(view: View, nowMs: number): void {
    if (nowMs - this.#joinedMs < joinEveryMs) return;
    this.#joinedMs = nowMs;
    this.#send(view.primary, { type: "join" });
    // The primary may have changed by now.
    this.#askArbiter({ type: "look" });
  }

  /** Starts sending the state to a node that is not in the view. */
  #admit(from: NodeName): void {
    const { view } = this;
    if (this.#role !== "primary" || view === null || view.backup !== null) return;
    const nowMs = this.#nowMs();
    const isOnItsWay = this.#stream !== null && nowMs - this.#stream.begunMs < stateOnItsWayMs;
    if (isOnItsWay || this.#proposed !== null) return;
    this.#dropFollower();
    const { index, text } = this.#state();
    this.#stream = new Stream(this.#env, from, { view, index, state: text }, nowMs);
  }

  #onReceived(from: NodeName, { since, index, sentMs }: Frame & { type: "received" }): void {
    const stream = this.#stream;
    if (this.#role !== "primary" || since !== this.view?.since || stream?.to !== from) return;
    stream.confirm(index, sentMs, this.#nowMs());
    // From now on, the follower has every acknowledged operation, so it can be named backup at any time.
    this.#waitsForFollower = true;
    this.#release();
  }

  #follow(from: NodeName, frame: Frame & { type: "state" | "operations" }): void {
    const { view } = frame;
    if (this.view !== null && view.number < this.view.number) {
      this.#send(from, { type: "view", view: this.view });
      return;
    }
    this.#learn(view);
    if (this.#role === "primary") return;
    const isContinued = this.#since === view.since;
    if (frame.type === "operations") {
      // A primary that does not receive this node's messages cannot respond to clients, so it counts as silent.
      this.#primaryHeardMs = Math.max(this.#primaryHeardMs, frame.heardMs);
      if (isContinued) this.#executeNext(frame);
    } else if (!isContinued || frame.index > this.executed) {
      this.#setup.machine.restore(frame.state);
      this.#since = view.since;
      this.executed = frame.index;
      this.#log.replace(this.#state());
      this.#env.reach("during-transfer");
      this.#traceExecuted();
    }
    this.#confirm();
  }

  #executeNext({ first, operations }: Frame & { type: "operations" }): void {
    const { rules, machine } = this.#setup;
    const next = rules.next(first, operations, this.executed);
    if (next.length === 0) return;
    this.executed = first + operations.length - 1 - next.length;
    for (const sent of next) {
      const operation = rules.replayed(sent, this.#drawStamp);
      if (operation !== null) machine.write(operation);
      this.executed += 1;
      this.#log.append(operation, this.executed);
    }
    if (this.#log.isLong()) this.#log.replace(this.#state());
    this.#traceExecuted();
  }
}
