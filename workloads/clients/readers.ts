import { isServed } from "porcupine-ts";
import type { Clock, NodeName } from "../../cluster/interfaces/node-env.ts";
import type { Completion, Invocation } from "../../cluster/interfaces/subject.ts";
import type { Deadline } from "../../cluster/interfaces/utilities/deadline.ts";
import { type Routine, resultOf, sleep } from "../../nemesis/actor/interpreter.ts";
import type { Generator } from "./generator.ts";
import type { Demand } from "./run-lines.ts";
import { pinnedGroup, type Worker, type Workers } from "./workers.ts";

export type ReadersOptions = {
  readonly workers: Workers;
  readonly generator: Generator;
  readonly clock: Clock;
  readonly nodes: readonly NodeName[];
  /** The nodes that clients may use at present. Default: `nodes`. */
  readonly members?: () => readonly NodeName[];
  /** A node's present role. Nodes with the same role should respond alike. */
  readonly roleOf?: (node: NodeName) => string;
};

export type MembersPlan = {
  readonly isExempt: (node: NodeName) => boolean;
  readonly deadline: Deadline;
  readonly isOver: () => boolean;
};

/** What a node did with a read, from worst to best. */
const [unserved, passedOn, served] = [0, 1, 2];
const pauseMsMin = 50;
/** A node that refuses reads may be about to finish a restart or an election, so its reader asks this much more often. */
const haste = 5;
const retryMs = 100;

/**
 * One extra client for each node, which only reads what was written last. The regular clients soon block on a write, and the
 * first write after a restart or an election repairs the state that a read would have exposed.
 */
export class Readers {
  readonly #options: ReadersOptions;
  readonly #members: () => readonly NodeName[];
  readonly #roleOf: (node: NodeName) => string;
  readonly #workers = new Map<NodeName, Worker>();
  /** The nodes whose reader is waiting for a response or for its next turn. */
  readonly #active = new Set<NodeName>();
  /** By role and node: what it did with reads before the first fault. */
  readonly #usual = new Map<string, Map<NodeName, number>>();
  /** Null while the readers are stopped. */
  #pauseMs: number | null = null;
  #inFlight = 0;
  readonly #onIdle: (() => void)[] = [];
  hasSeenFault = false;

  constructor(options: ReadersOptions) {
    this.#options = options;
    this.#members = options.members ?? (() => options.nodes);
    this.#roleOf = options.roleOf ?? (() => "");
  }

  /** While reads are served, the readers together add at most half of the load's rate. */
  start(ratePerSecond: number = Infinity): void {
    this.#pauseMs = Math.max(pauseMsMin, (2000 * this.#members().length) / ratePerSecond);
    this.followMembers();
  }

  followMembers(): void {
    for (const node of this.#members()) if (!this.#active.has(node)) this.#poll(node);
  }

  stop(onIdle?: () => void): void {
    this.#pauseMs = null;
    if (this.#inFlight === 0) onIdle?.();
    else if (onIdle) this.#onIdle.push(onIdle);
  }

  /**
   * After the last heal: reads until each member has responded as well as the nodes of its role did before the faults, and
   * returns the others. Null if there is nothing to compare, or if no node serves reads, which the final reads then show.
   */
  *untilAsBefore({ isExempt, deadline, isOver }: MembersPlan): Routine<Demand[] | null> {
    const nodes = this.#members().filter((node) => !isExempt(node));
    const demands: Demand[] = nodes.map((node) => ({ f: "", node, isServed: false }));
    for (let isRenewed = false; nodes.length > 1 && !isOver(); yield* sleep(retryMs)) {
      const [read, isLast] = [this.#options.generator.readLatest?.(), deadline.isDue()];
      if (read === undefined || this.#usual.size === 0) break;
      // It may be the client that is stuck, so new clients get the second half of the time.
      if (!isRenewed && deadline.used() > 0.5) {
        this.#workers.clear();
        isRenewed = true;
      }
      let isAnyServed = false;
      for (const demand of demands) {
        const usual = this.#usual.get(this.#roleOf(demand.node));
        const expected = usual ? Math.min(...usual.values()) : unserved;
        this.#send(demand.node, { ...read, isDirect: expected === served }, (end) => {
          isAnyServed ||= isServed(end);
          demand.isServed ||= isServed(end) || expected === unserved;
          Object.assign(demand, { f: read.f, error: end.error });
        });
      }
      yield* resultOf<void>((next) => this.stop(next));
      const left = demands.filter((one) => !one.isServed);
      if (left.length === 0 || isLast) return left.length === 0 || isAnyServed ? left : null;
    }
    return null;
  }

  #poll(node: NodeName): void {
    const { generator, clock } = this.#options;
    const [pauseMs, read] = [this.#pauseMs, generator.readLatest?.()];
    this.#active.delete(node);
    if (pauseMs === null || read === undefined || !this.#members().includes(node)) return;
    this.#active.add(node);
    this.#send(node, read, (end) => {
      if (!this.hasSeenFault) this.#learn(node, end);
      clock.setTimer(Math.ceil(isServed(end) ? pauseMs : pauseMs / haste), () => this.#poll(node));
    });
  }

  #learn(node: NodeName, end: Completion): void {
    const usual = this.#usual.get(this.#roleOf(node)) ?? new Map<NodeName, number>();
    const known = usual.get(node) ?? unserved;
    // A node that has passed on one read may serve only some keys itself.
    const success = end.node === node && known !== passedOn ? served : passedOn;
    this.#usual.set(this.#roleOf(node), usual.set(node, isServed(end) ? success : known));
  }

  #send(home: NodeName, read: Invocation, done: (end: Completion) => void): void {
    const { workers } = this.#options;
    const worker =
      this.#workers.get(home) ?? workers.add({ group: pinnedGroup(), home, isAside: true });
    this.#workers.set(home, worker);
    this.#inFlight += 1;
    workers.perform(worker, read, (_worker, _read, end) => {
      done(end);
      if (--this.#inFlight === 0) this.#onIdle.shift()?.();
    });
  }
}
