import type { Done } from "../../cluster/interfaces/control.ts";
import type { MemberControl, Move } from "../../cluster/interfaces/members.ts";
import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import type { StatusProbe } from "../../cluster/interfaces/subject.ts";
import { majoritySize } from "../../cluster/interfaces/topology.ts";
import { collect } from "../../cluster/interfaces/utilities/callbacks.ts";
import { type Routine, resultOf } from "../actor/interpreter.ts";
import type { Effect } from "../effect.ts";
import type { FaultContext } from "../fault.ts";
import type { Roster } from "./roster.ts";

export type Means = Omit<FaultContext, "admin"> & {
  readonly members: MemberControl;
  readonly roster: Roster;
  readonly effects: () => readonly Effect[];
};

/**
 * One `join` or `leave` of one node. A command that failed or timed out may still take effect, so a move is never abandoned or
 * undone halfway. It is attempted until it is complete.
 */
export class MemberMove {
  readonly #means: Means;
  readonly #command: "join" | "leave";
  readonly #node: NodeName;
  hasBegun = false;
  #runCount = 0;
  #hasSucceeded = false;
  #isRenewed = false;

  constructor(means: Means, command: "join" | "leave", node: NodeName) {
    this.#means = means;
    this.#command = command;
    this.#node = node;
  }

  toString(): string {
    return `${this.#command} ${this.#node}`;
  }

  /** Throws the reason why the move is not complete yet. */
  *attempt(): Routine {
    const [{ members, roster, control }, node] = [this.#means, this.#node];
    const isJoin = this.#command === "join";
    const stopsOutside = members.planOf(node)?.joinCommand !== undefined;
    const wasDone = yield* this.#isConfirmed();
    if (!this.hasBegun) {
      // A list that never names the node would confirm any `leave`, and a member would lose its data.
      if (wasDone) throw new Error(`${this.#listing(isJoin)} even before the command`);
      if (this.#means.effects().some((one) => (one.upgraded ?? one.stalled)?.includes(node)))
        throw new Error("an upgrade or a disk stall holds the node");
      this.hasBegun = true;
      members.allowExit(node, true);
      roster.set(node, "changing");
    }
    if (isJoin && !stopsOutside) yield* call((done) => control.start(node, done));
    if (!wasDone) yield* this.#runCommand();
    // Some systems list a new member only after it has started.
    if (isJoin && stopsOutside) yield* this.#startEmpty();
    if (!wasDone && !(yield* this.#isConfirmed()))
      throw new Error(`the command succeeded, but ${this.#listing(!isJoin)}`);
    if (isJoin) yield* this.#checkReady();
    else if (stopsOutside) yield* call((done) => control.kill(node, done));
    members.allowExit(node, !isJoin);
    roster.set(node, isJoin ? "inside" : "outside");
  }

  get #move(): Move {
    const outside = [...this.#means.roster.outside].filter((node) => node !== this.#node);
    return { node: this.#node, outside };
  }

  get #others(): NodeName[] {
    return this.#means.roster.membersLike([this.#node]).filter((node) => node !== this.#node);
  }

  #listing(isListed: boolean): string {
    return `\`members\` ${isListed ? "lists" : "does not list"} ${this.#node}`;
  }

  /** The members take turns, because one may be down or cut off, or only the leader may accept the command. */
  *#runCommand(): Routine {
    const on = this.#others[this.#runCount++ % this.#others.length] ?? this.#node;
    yield* call((done) => this.#means.members.run(this.#command, this.#move, on, done));
    this.#hasSucceeded = true;
  }

  /** An isolated member has an outdated list, so a majority of the other members must agree. */
  *#isConfirmed(): Routine<boolean> {
    const { members } = this.#means;
    if (members.planOf(this.#node)?.members === undefined) return this.#hasSucceeded;
    const [error, lists] = yield* resultOf<[Error | null, readonly (boolean | null)[]]>((done) =>
      collect<NodeName, boolean>(
        this.#others,
        (on, next) => members.isListed(this.#move, on, next),
        (...result) => done(result),
      ),
    );
    const isListed = [true, false].find(
      (value) => lists.filter((one) => one === value).length >= majoritySize(lists.length),
    );
    if (isListed === undefined) throw error ?? new Error("the members' lists disagree");
    return isListed === (this.#command === "join");
  }

  /** The data is erased only once, because the node may vote as soon as it has started. */
  *#startEmpty(): Routine {
    const { members, control } = this.#means;
    if (!this.#isRenewed) yield* call((done) => members.renew(this.#move, done));
    this.#isRenewed = true;
    yield* call((done) => control.start(this.#node, done));
  }

  *#checkReady(): Routine {
    const [{ status, control }, node] = [this.#means, this.#node];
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
