import type { Op } from "./history.ts";
import { isServed } from "./served.ts";
import { ShardMap } from "./shards.ts";

/** A period in which clients asked for writes, or for reads, and none was served. Times are nanoseconds of the run. */
export type Outage = {
  readonly of: "writes" | "reads";
  /** The function of the requests that had to wait. */
  readonly f: string;
  /** Undefined for the whole system. */
  readonly shard: string | undefined;
  readonly fromNs: number;
  /** When service returned or, if clients stopped asking before that, when their last request failed. */
  toNs: number;
  /** The last served request before the outage, and the first after it. */
  readonly last: Exchange | undefined;
  next?: Exchange;
  /** The last unserved request. Absent if a single request was slow. */
  failed?: Exchange;
};

type Exchange = { readonly request: Op; readonly endNs: number };

/** The reads or the writes of one shard, or of the whole system. */
type Lane = Pick<Outage, "of" | "shard"> & {
  acknowledged: Exchange | undefined;
  /** By function. */
  readonly rejected: Map<string, Exchange>;
  open: Outage[];
};

/** The error of an operation whose own client was not ready. It says nothing about the system. */
export const clientNotReady = "not sent: the client program is still starting";

/** A request that is served within this time shows only latency. */
const latencyNsMax = 1e8;
/** Service may have returned at any time during a longer pause of the clients. */
const retryNsMax = 1e9;

/**
 * Follows a history line by line, and finds the outages of reads and of writes, in each shard and in the whole system.
 *
 * An acknowledged write ends an outage of writes. A rejection ends only that of its own function, because a store that cannot
 * write can still reject a compare-and-set. Each function therefore has its own outages, which may overlap.
 */
export class Outages {
  readonly all: Outage[] = [];
  readonly #isReadOnly: (op: Op) => boolean;
  readonly #idleNs: number;
  readonly #shards = new ShardMap();
  readonly #requests = new Map<Op["process"], Op>();
  readonly #reads = new Map<string | undefined, Lane>();
  readonly #writes = new Map<string | undefined, Lane>();

  /** Failures belong to separate outages if no client asked for `idleMs` between them. */
  constructor(isReadOnly: (op: Op) => boolean, idleMs = 5000) {
    this.#isReadOnly = isReadOnly;
    this.#idleNs = idleMs * 1e6;
  }

  /** Reads a whole history. A key that is first used during an outage reveals its shard only afterwards. */
  read(ops: readonly Op[]): readonly Outage[] {
    const hindsight = new ShardMap();
    for (const op of ops) hindsight.push(op);
    for (const op of ops) this.push(op, hindsight);
    return this.all;
  }

  push(op: Op, hindsight?: ShardMap): void {
    const former = this.#shards.shardOfKey(op.key);
    this.#shards.push(op);
    if (op.process === "nemesis") return;
    if (op.type === "invoke") this.#requests.set(op.process, op);
    const request = this.#requests.get(op.process);
    if (request === undefined || request === op || op.error === clientNotReady) return;
    const shard = this.#shards.shardOf(op) ?? hindsight?.shardOf(op);
    if (shard !== undefined) this.#complete(this.#laneOf(request, shard), request, op);
    // The key has moved. A failure would have counted against its former shard, so the success counts for it too.
    if (former !== undefined && former !== shard && isServed(op))
      this.#complete(this.#laneOf(request, former), request, op);
    this.#complete(this.#laneOf(request, undefined), request, op);
  }

  /** The current outages of writes, where none has been served since `sinceNs`. */
  unwrittenSince(sinceNs: number): Outage[] {
    const open = [...this.#writes.values()].flatMap((lane) => lane.open);
    return open.filter(({ last }) => (last?.endNs ?? 0) <= sinceNs);
  }

  #laneOf(request: Op, shard: string | undefined): Lane {
    const of = this.#isReadOnly(request) ? "reads" : "writes";
    const lanes = of === "reads" ? this.#reads : this.#writes;
    let lane = lanes.get(shard);
    if (lane === undefined) {
      lane = { of, shard, acknowledged: undefined, rejected: new Map(), open: [] };
      lanes.set(shard, lane);
    }
    return lane;
  }

  #complete(lane: Lane, request: Op, response: Op): void {
    const exchange = { request, endNs: response.time };
    if (!isServed(response)) {
      this.#extend(lane, exchange).failed = exchange;
      return;
    }
    if (response.time - waitingSince(lane, request) > latencyNsMax) this.#extend(lane, exchange);
    if (response.type === "ok") lane.acknowledged = exchange;
    else lane.rejected.set(request.f, exchange);
    if (lane.open.length === 0) return;
    for (const outage of lane.open) {
      if (response.type !== "ok" && outage.f !== request.f) continue;
      if (request.time - outage.toNs <= retryNsMax) outage.toNs = response.time;
      outage.next = exchange;
    }
    lane.open = lane.open.filter(({ next }) => next === undefined);
  }

  #extend(lane: Lane, { request, endNs }: Exchange): Outage {
    const { of, shard, open } = lane;
    let outage = open.findLast(({ f }) => f === request.f);
    // While requests time out, all clients may be waiting for other functions. That is no pause.
    const idleNs = this.#idleNs + 2 * (endNs - request.time);
    if (outage === undefined || request.time - outage.toNs > idleNs) {
      const fromNs = waitingSince(lane, request);
      outage = { of, f: request.f, shard, fromNs, toNs: endNs, last: lastServed(lane, request) };
      open.push(outage);
      this.all.push(outage);
    }
    outage.toNs = endNs;
    return outage;
  }
}

function lastServed({ acknowledged, rejected }: Lane, { f }: Op): Exchange | undefined {
  const own = rejected.get(f);
  return own !== undefined && own.endNs > (acknowledged?.endNs ?? 0) ? own : acknowledged;
}

function waitingSince(lane: Lane, request: Op): number {
  return Math.max(request.time, lastServed(lane, request)?.endNs ?? 0);
}
