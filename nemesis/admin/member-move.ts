import type { Done } from "../../cluster/interfaces/control.ts";
import { BrokenCommand, type MemberControl, type Move } from "../../cluster/interfaces/members.ts";
import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import type { StatusProbe } from "../../cluster/interfaces/system.ts";
import { majoritySize } from "../../cluster/interfaces/topology.ts";
import { forEach } from "../../cluster/interfaces/utilities/callbacks.ts";
import { type Routine, resultOf } from "../actor/interpreter.ts";
import type { Effect } from "../effect.ts";
import type { FaultContext } from "../fault.ts";
import { areHealed } from "../verdict/survivable.ts";
import type { Roster } from "./roster.ts";

/** What a membership change needs. `members` runs the system file's commands, and `roster` tracks who is a member. */
export type Means = Omit<FaultContext, "admin"> & {
  readonly members: MemberControl;
  readonly roster: Roster;
  readonly effects: () => readonly Effect[];
  readonly hasWrittenSince: (sinceNs: number) => boolean;
  readonly isGivenUp: () => boolean;
  readonly recoveryMs: number;
  /** Whether a member that the system will not remove simply stays. */
  readonly acceptsRefusals: boolean;
};

/** A healthy system that has refused a `leave` for this long means it. */
const refusalMs = 8000;
/** A cluster that has acknowledged a write this recently has no change pending. */
export const recentNs = 2e9;

/** Runs `members` on these nodes. Returns the lists of this node's role, and one of the errors. */
export function* listsOf(
  { members, roster }: Means,
  node: NodeName,
  asked: readonly NodeName[],
): Routine<[Error | null, Map<NodeName, readonly NodeName[]>]> {
  const lists = new Map<NodeName, readonly NodeName[]>();
  const peers = roster.peersOf(node);
  const list = (on: NodeName, next: Done): void =>
    members.list(moveOf(roster, node), on, (error, listed) => {
      const own = peers.filter((one) => listed.includes(one));
      if (error === null) lists.set(on, own);
      next(error);
    });
  const error = yield* resultOf<Error | null>((done) => forEach(asked, list, done));
  return [error, lists];
}

function moveOf({ outside }: Roster, node: NodeName): Move {
  return { node, outside: [...outside].filter((one) => one !== node) };
}

/**
 * One `join` or `leave` of one node. A command that failed or timed out may still take effect, so a move is never abandoned or
 * undone halfway. It is attempted until it is complete, or until a search accepts a refusal.
 */
export class MemberMove {
  readonly #means: Means;
  readonly #command: "join" | "leave";
  readonly node: NodeName;
  readonly #via: NodeName | undefined;
  hasBegun = false;
  /** Whether the node stayed where it was. */
  isRefused = false;
  #refusedSinceNs = Infinity;
  #runCount = 0;
  #hasSucceeded = false;
  #isRenewed = false;

  constructor(means: Means, command: "join" | "leave", node: NodeName, via?: NodeName) {
    this.#via = via;
    this.#means = means;
    this.#command = command;
    this.node = node;
  }

  toString(): string {
    return `${this.#command} ${this.node}`;
  }

  /** Throws the reason why the move is not complete yet. */
  *attempt(): Routine {
    const [{ members, roster, control, clock, recoveryMs }, node] = [this.#means, this.node];
    const isJoin = this.#command === "join";
    const stopsOutside = members.planOf(node)?.joinCommand !== undefined;
    if (isJoin && !this.hasBegun && !roster.outside.has(node)) return yield* this.#giveUp("inside");
    if (!isJoin && !this.hasBegun && roster.outside.has(node))
      return yield* this.#giveUp("outside");
    const wasDone = yield* this.#isConfirmed();
    const limitMs = isJoin ? recoveryMs : refusalMs * (clock.timeoutScale ?? 1);
    if (!wasDone && clock.now() - this.#refusedSinceNs > limitMs * 1e6)
      return yield* this.#giveUp(isJoin ? "outside" : "inside");
    if (!this.hasBegun) {
      // A list that never names the node would confirm any `leave`, and a member would lose its data.
      if (wasDone) throw new Error(`${this.#listing(isJoin)} even before the command`);
      if (this.#means.effects().some((one) => (one.upgraded ?? one.stalled)?.includes(node)))
        throw new Error("an upgrade or a disk stall holds the node");
      this.hasBegun = true;
      // A leader may accept a node and then lose that entry, and the node would wait for ever.
      if (this.#via !== undefined) this.#refusedSinceNs = clock.now();
      members.allowExit(node, true);
      roster.set(node, "changing");
    }
    if (isJoin && !stopsOutside) yield* call((done) => control.start(node, done));
    if (!wasDone) yield* this.#runCommand();
    // Some systems list a new member only after it has started.
    if (isJoin && stopsOutside) yield* this.#startEmpty();
    if (!wasDone && !(yield* this.#isConfirmed())) {
      if (isJoin && this.#via === undefined) this.#noteRefusal(true);
      throw new Error(`the command succeeded, but ${this.#listing(!isJoin)}`);
    }
    if (isJoin) yield* this.#checkReady();
    else if (stopsOutside) yield* call((done) => control.kill(node, done));
    members.allowExit(node, !isJoin);
    roster.set(node, isJoin ? "inside" : "outside");
  }

  *#giveUp(state: "inside" | "outside"): Routine {
    const { members, roster, control } = this.#means;
    if (state === "outside" && members.planOf(this.node)?.joinCommand)
      yield* call((done) => control.kill(this.node, done));
    this.isRefused = true;
    roster.set(this.node, state);
  }

  get #move(): Move {
    return moveOf(this.#means.roster, this.node);
  }

  get #others(): NodeName[] {
    return this.#means.roster.membersLike([this.node]).filter((node) => node !== this.node);
  }

  #listing(isListed: boolean): string {
    return `\`members\` ${isListed ? "lists" : "does not list"} ${this.node}`;
  }

  /** The members take turns, because one may be down or cut off, or only the leader may accept the command. */
  *#runCommand(): Routine {
    const { members } = this.#means;
    const turns = [...(this.#via ? [this.#via] : []), ...this.#others];
    const on = turns[this.#runCount++ % turns.length] ?? this.node;
    const error = yield* resultOf<Error | null>((done) =>
      members.run(this.#command, this.#move, on, done),
    );
    if (this.#command === "leave") this.#noteRefusal(error && !(error instanceof BrokenCommand));
    if (error !== null) throw error;
    this.#hasSucceeded = true;
  }

  /** Only a cluster that commits writes means its answer. One without a leader may still complete an earlier attempt. */
  #noteRefusal(isRejected: boolean | null): void {
    const { clock, effects, acceptsRefusals, hasWrittenSince } = this.#means;
    const isHealthy = areHealed(effects()) && hasWrittenSince(clock.now() - recentNs);
    const counts = isRejected && isHealthy && acceptsRefusals;
    this.#refusedSinceNs = counts ? Math.min(this.#refusedSinceNs, clock.now()) : Infinity;
  }

  /** An isolated member has an outdated list, so a majority of the other members must agree. */
  *#isConfirmed(): Routine<boolean> {
    const { members } = this.#means;
    if (members.planOf(this.node)?.members === undefined) return this.#hasSucceeded;
    const others = this.#others;
    const [error, lists] = yield* listsOf(this.#means, this.node, others);
    const votes = [...lists.values()].map((list) => list.includes(this.node));
    const isListed = [true, false].find(
      (value) => votes.filter((one) => one === value).length >= majoritySize(others.length),
    );
    if (isListed === undefined) throw error ?? new Error("the members' lists disagree");
    return isListed === (this.#command === "join");
  }

  /** The data is erased only once, because the node may vote as soon as it has started. */
  *#startEmpty(): Routine {
    const { members, control } = this.#means;
    if (!this.#isRenewed) yield* call((done) => members.renew(this.#move, done));
    this.#isRenewed = true;
    yield* call((done) => control.start(this.node, done));
  }

  *#checkReady(): Routine {
    const [{ status, control }, node] = [this.#means, this.node];
    const { isReady = (_node, done) => done(true) } = control;
    const { kind } = yield* resultOf<StatusProbe>((done) => status(node, done));
    if (kind !== "answers" || !(yield* resultOf<boolean>((done) => isReady(node, done))))
      throw new Error(`${node} is not ready. See logs/${node}.log`);
  }
}

function* call(start: (done: Done) => void): Routine {
  const error = yield* resultOf<Error | null>(start);
  if (error !== null) throw error;
}
