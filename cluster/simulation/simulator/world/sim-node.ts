import type { ClockSetting, MessageLoss } from "../../../interfaces/control.ts";
import { type MutableCounters, noCounters } from "../../../interfaces/counters.ts";
import type {
  Disk,
  Json,
  NodeName,
  Request,
  Response,
  Signal,
} from "../../../interfaces/node-env.ts";
import type { FaultyDisk } from "./disk/faulty-disk.ts";
import type { EventQueue, SimEvent } from "./event-queue.ts";
import { PendingRequests } from "./pending-requests.ts";

/** Thrown to stop a node's code when the node is killed in the middle of a call. */
export const ended: unique symbol = Symbol("the incarnation has ended");

const noLoss: MessageLoss = { requestsPermille: 0, repliesPermille: 0 };

/** The skew that was set on the wall clock. */
type Lie = { readonly setAtNs: number; readonly startMs: number; readonly rate: number };

/** The true wall clock. */
export function wallMsAt(nowNs: number): number {
  return 1_700_000_000_000 + Math.floor(nowNs / 1e6);
}

/** The interface that a node needs from its disk. */
type NodeDisk = {
  readonly contents: FaultyDisk;
  /** Opens the port for one incarnation. */
  open(incarnation: Incarnation): Disk;
  onKill(): void;
};

/** One incarnation of a node: from a start to the kill that ends it. */
export class Incarnation {
  readonly node: SimNode;
  /** Counts from 1. */
  readonly inc: number;
  isAlive = true;
  isPaused = false;
  onSignal: ((signal: Signal) => void) | null = null;
  onFrame: ((from: NodeName, frame: Json) => void) | null = null;
  onRequest: ((request: Request, respond: (response: Response) => void) => void) | null = null;
  /** The events that became due while it was paused, in order. */
  readonly deferred: SimEvent[] = [];
  /** The requests that have arrived and await a response. */
  readonly unanswered: PendingRequests = new PendingRequests();

  constructor(node: SimNode, inc: number) {
    this.node = node;
    this.inc = inc;
  }

  /** Schedules all deferred events to fire now, in their original order. */
  resume(queue: EventQueue): void {
    this.isPaused = false;
    this.onSignal?.("resume");
    for (const event of this.deferred) queue.add(0, event);
    this.deferred.length = 0;
  }
}

/** The state of a node that outlives its incarnations. */
export class SimNode {
  readonly name: NodeName;
  readonly disk: NodeDisk;
  readonly counters: MutableCounters = { ...noCounters };
  /** How fast its monotonic clock runs. */
  readonly rate: number;
  incarnation: Incarnation | null = null;
  loss: MessageLoss = noLoss;
  readonly traffic = { requests: 0, lost: 0 };
  /** The crash point at which a fault will kill the node, such as `before-append`, or null. */
  armed: string | null = null;
  readonly #queue: EventQueue;
  #starts = 0;
  #lie: Lie | null = null;

  constructor(
    queue: EventQueue,
    name: NodeName,
    rate: number,
    openDisk: (counters: MutableCounters) => NodeDisk,
  ) {
    this.#queue = queue;
    this.name = name;
    this.rate = rate;
    this.disk = openDisk(this.counters);
  }

  begin(): Incarnation {
    this.#starts += 1;
    this.incarnation = new Incarnation(this, this.#starts);
    return this.incarnation;
  }

  kill(): void {
    const { incarnation } = this;
    if (incarnation === null) return;
    this.incarnation = null;
    incarnation.isAlive = false;
    incarnation.onSignal?.("kill");
    this.disk.onKill();
    incarnation.unanswered.end();
    incarnation.deferred.length = 0;
  }

  /** Ends the incarnation if this is the crash point that is armed. */
  comeTo(point: string): void {
    if (this.armed !== point) return;
    this.armed = null;
    this.counters.crashes += 1;
    this.kill();
    throw ended;
  }

  nowNs(): number {
    const { nowNs } = this.#queue;
    return this.rate === 1 ? nowNs : Math.floor(nowNs * this.rate);
  }

  wallMs(): number {
    const lie = this.#lie;
    const { nowNs } = this.#queue;
    if (lie === null) return wallMsAt(nowNs);
    return Math.floor(lie.startMs + ((nowNs - lie.setAtNs) / 1e6) * lie.rate);
  }

  setClock({ offsetMs, rate }: ClockSetting): void {
    const isTrue = offsetMs === 0 && rate === 1;
    const { nowNs } = this.#queue;
    const startMs = wallMsAt(nowNs) + offsetMs;
    this.#lie = isTrue ? null : { setAtNs: nowNs, startMs, rate };
  }
}
