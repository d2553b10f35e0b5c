import { isServed } from "porcupine-ts/internal";
import type { Clock, NodeName } from "../../../cluster/interfaces/node-env.ts";
import type { Completion, Invocation } from "../../../cluster/interfaces/system.ts";
import type { Deadline } from "../../../cluster/interfaces/utilities/deadline.ts";
import { type Routine, resultOf, sleep } from "../../../nemesis/actor/interpreter.ts";
import type { Generator } from "./generator.ts";
import type { Demand } from "./run-lines.ts";
import { pinnedGroup, type Worker, type Workers } from "./workers.ts";

/** The nodes that clients may use at present, each with its role. Nodes with the same role should respond alike. */
export type Members = () => ReadonlyMap<NodeName, string>;
type Options = { workers: Workers; generator: Generator; clock: Clock; members?: Members };

/** What a node did with a read, from worst to best. `passedOn`: the read succeeded, but not at this node itself. */
const [unserved, passedOn, served] = [0, 1, 2];
const pauseMsMin = { served: 50, refused: 10 };
const retryMs = 100;

/**
 * One extra client for each node, which only reads what was written last. The regular clients soon block on a write, and the
 * first write after a restart or an election repairs the state that a read would have exposed.
 */
export class Readers {
  readonly #options: Options;
  readonly #workers = new Map<NodeName, Worker>();
  /** The nodes whose reader is waiting for a response or for its next turn. */
  readonly #active = new Set<NodeName>();
  /** By role and node: what it did with reads before the first fault. */
  readonly #usual = new Map<string, Map<NodeName, number>>();
  /** Zero while the readers are stopped. */
  #pauseMs = 0;
  #onIdle: (() => void) | undefined;
  hasSeenFault = false;

  constructor(options: Options) {
    this.#options = options;
  }

  /** While reads are served, the readers together add at most a quarter of the load's rate. */
  start(ratePerSecond: number = Infinity): void {
    const count = this.#options.members?.().size ?? 0;
    this.#pauseMs = Math.max(pauseMsMin.served, (4000 * count) / ratePerSecond);
    this.followMembers();
  }

  followMembers(): void {
    const nodes = this.#pauseMs > 0 ? [...(this.#options.members?.().keys() ?? [])] : [];
    for (const [at, node] of nodes.entries())
      if (!this.#active.has(node)) this.#pollAfter((this.#pauseMs * at) / nodes.length, node);
  }

  stop(onIdle: (() => void) | undefined = this.#onIdle): void {
    const isBusy = [...this.#workers.values()].some(({ finish }) => finish !== null);
    [this.#pauseMs, this.#onIdle] = [0, isBusy ? onIdle : undefined];
    if (!isBusy) onIdle?.();
  }

  /** After the last heal: reads until each member has responded as well as the nodes of its role did before the faults. */
  *untilAsBefore(deadline: Deadline, isAwaited: (node: NodeName) => boolean): Routine<Demand[]> {
    const { generator, members } = this.#options;
    const demands = new Map<NodeName, Demand>();
    for (let isRenewed = false; this.#usual.size > 0; yield* sleep(retryMs)) {
      const isLast = deadline.isDue();
      // It may be the client that is stuck, so new clients get the second half of the time.
      if (!isRenewed && deadline.used() > 0.5) {
        this.#workers.clear();
        isRenewed = true;
      }
      for (const [node, role] of members?.() ?? []) {
        const read = generator.readLatest?.();
        // The nodes that have recovered keep reading, so that one that has not is no outage of the whole system.
        if (read === undefined || !isAwaited(node)) continue;
        const expected = Math.min(...(this.#usual.get(role)?.values() ?? [unserved]));
        const call = { ...read, isDirect: expected === served };
        const end = yield* resultOf<Completion>((next) => this.#send(node, call, next));
        const isAsBefore =
          isServed(end) || expected === unserved || demands.get(node)?.isServed === true;
        demands.set(node, { f: read.f, node, isServed: isAsBefore, error: end.error });
      }
      if (isLast || [...demands.values()].every((one) => one.isServed || !isAwaited(one.node)))
        break;
    }
    return [...demands.values()].filter(({ node }) => isAwaited(node));
  }

  #pollAfter(ms: number, node: NodeName): void {
    const { generator, clock, members } = this.#options;
    this.#active.add(node);
    clock.setTimer(Math.ceil(ms), () => {
      const [read, role] = [generator.readLatest?.(), members?.().get(node)];
      if (this.#pauseMs === 0 || !read || role === undefined) return void this.#active.delete(node);
      this.#send(node, read, (end) => {
        if (!this.hasSeenFault) this.#learn(node, role, end);
        if (this.#pauseMs === 0) this.stop();
        // A node that refuses reads may be about to finish a restart or an election.
        const isRefused = end.type === "fail" && !isServed(end);
        this.#pollAfter(
          isRefused ? Math.max(pauseMsMin.refused, this.#pauseMs / 10) : this.#pauseMs,
          node,
        );
      });
    });
  }

  #learn(node: NodeName, role: string, end: Completion): void {
    const usual = this.#usual.get(role) ?? new Map<NodeName, number>();
    const known = usual.get(node) ?? unserved;
    // A node that has passed on one read may serve only some keys itself.
    const success = end.node === node && known !== passedOn ? served : passedOn;
    this.#usual.set(role, usual.set(node, isServed(end) ? success : known));
  }

  #send(home: NodeName, read: Invocation, done: (end: Completion) => void): void {
    const { workers } = this.#options;
    const worker =
      this.#workers.get(home) ?? workers.add({ group: pinnedGroup(), home, isAside: true });
    this.#workers.set(home, worker);
    workers.perform(worker, read, (_worker, _read, end) => done(end));
  }
}
