import { fieldsOf } from "../base/json.ts";
import type { Op } from "./history.ts";
import { perHistory } from "./per-history.ts";
import { isServed } from "./served.ts";
import { ShardMap } from "./shards.ts";

/** The error of an operation whose own client was not ready. It says nothing about the system. */
export const clientNotReady = "not sent: the client program is still starting";

/** A request that is served within this time shows only latency. */
export const latencyNsMax = 1e8;

/** A request, and until when its client waited. Times are nanoseconds of the run. */
export type Wait = { readonly request: Op; readonly endNs: number; readonly hasFailed?: true };

/** What clients asked of a lane between two served requests. */
export type Unserved = {
  readonly of: "writes" | "reads" | "requests";
  /** The function of the requests that had to wait. Empty in the lane of all requests. */
  readonly f: string;
  /** Undefined for the whole system. */
  readonly shard: string | undefined;
  /** The served requests before and after. */
  readonly last: Wait | undefined;
  readonly next: Wait | undefined;
  /** In the order of their invocations. */
  readonly waits: readonly Wait[];
};

type Lane = Pick<Unserved, "of" | "shard"> & {
  acknowledged: Wait | undefined;
  /** These two are by function. */
  readonly rejected: Map<string, Wait>;
  readonly failed: Map<string, Wait[]>;
};

/**
 * Follows a history line by line, and finds the requests that had to wait in each lane: all requests together and, with
 * `isReadOnly`, the reads and the writes of each shard and of the whole system.
 *
 * An acknowledgement serves its whole lane. Among reads or writes, a rejection serves only its own function, because a store that
 * cannot write can still reject a compare-and-set. A request with `lateAfter` times out then, however long its client waits.
 */
export class Lanes {
  /** The nemesis lines that start a phase, and those that begin or end a fault. */
  readonly phases: Op[] = [];
  readonly changes: Op[] = [];
  readonly #isReadOnly: ((op: Op) => boolean) | undefined;
  #ignoredNs: number;
  readonly #ended: Unserved[] = [];
  readonly #inFlight = new Map<Op["process"], Op>();
  /** The requests in flight that have `lateAfter`. */
  readonly #patient = new Map<Op["process"], Op>();
  readonly #requests = newLane("requests", undefined);
  readonly #reads = new Map<string | undefined, Lane>();
  readonly #writes = new Map<string | undefined, Lane>();
  /** Undefined for a whole history that has no shards. */
  #shards: ShardMap | undefined = new ShardMap();
  // The shards as they are known at the end of the history. Only `read` sets this.
  #hindsight: ShardMap | undefined;
  #nowNs = 0;

  /** A wait of up to `ignoredNs` is left out, unless a request failed. */
  constructor(isReadOnly?: (op: Op) => boolean, ignoredNs: number = latencyNsMax) {
    this.#isReadOnly = isReadOnly;
    this.#ignoredNs = ignoredNs;
  }

  /** Raises `ignoredNs` for the lines that follow. */
  ignoreUpTo(ns: number): void {
    this.#ignoredNs = Math.max(this.#ignoredNs, ns);
  }

  get unserved(): Unserved[] {
    return [...this.#ended, ...this.open];
  }

  /** What has not ended. The requests that are still in flight have waited until the latest line. */
  get open(): Unserved[] {
    const lanes = [this.#requests, ...this.#reads.values(), ...this.#writes.values()];
    return lanes.flatMap((lane) => this.#unservedIn(lane));
  }

  /** Removes and returns what has ended, for a reader that must not keep it. */
  takeEnded(): Unserved[] {
    return this.#ended.splice(0);
  }

  /** Reads a whole history. A key that is first used during an outage reveals its shard only afterwards. */
  read(ops: readonly Op[]): this {
    const hasShards = ops.some((op) => (op.f === "role" ? fieldsOf(op.value)["shard"] : op.shard));
    if (hasShards) {
      this.#hindsight = new ShardMap();
      for (const op of ops) this.#hindsight.push(op);
    } else this.#shards = undefined;
    for (const op of ops) this.push(op);
    return this;
  }

  push(op: Op): void {
    if (this.#patient.size > 0) this.#timeOutBefore(op.time);
    const former = this.#shards?.shardOfKey(op.key);
    this.#shards?.push(op);
    this.#nowNs = op.time;
    if (op.process === "nemesis") {
      if (op.f === "phase") this.phases.push(op);
      else if (op.f === "inject" || op.f === "healed") this.changes.push(op);
    } else if (op.type === "invoke") {
      this.#inFlight.set(op.process, op);
      if (op.lateAfter !== undefined) this.#patient.set(op.process, op);
    } else {
      const request = this.#inFlight.get(op.process);
      this.#inFlight.delete(op.process);
      this.#patient.delete(op.process);
      // A client can answer the poll of a watch with an empty list, even if the system is down.
      const isLocal =
        op.error === clientNotReady || (op.f === "poll" && !op.custom && isEmptyList(op.value));
      if (request !== undefined && !isLocal && !op.command) this.#route(request, op, former);
    }
  }

  #timeOutBefore(nowNs: number): void {
    for (const request of this.#patient.values()) {
      const { process, lateAfter = 0 } = request;
      const time = request.time + lateAfter;
      if (time >= nowNs) continue;
      this.#patient.delete(process);
      this.#inFlight.delete(process);
      this.#route(request, { ...request, type: "info", time }, undefined);
    }
  }

  #route(request: Op, response: Op, former: string | undefined): void {
    const endNs = response.time;
    const wait: Wait = isServed(response)
      ? { request, endNs }
      : { request, endNs, hasFailed: true };
    const isOk = response.type === "ok";
    this.#complete(this.#requests, wait, true);
    if (this.#isReadOnly === undefined) return;
    const of = this.#isReadOnly(request) ? "reads" : "writes";
    const shard = this.#shardOf(response);
    if (shard !== undefined) this.#complete(this.#laneOf(of, shard), wait, isOk);
    // The key has moved. A failure would have counted against its former shard, so the success counts for it too.
    if (former !== undefined && former !== shard && !wait.hasFailed)
      this.#complete(this.#laneOf(of, former), wait, isOk);
    this.#complete(this.#laneOf(of, undefined), wait, isOk);
  }

  #shardOf(op: Op): string | undefined {
    return this.#shards?.shardOf(op) ?? this.#hindsight?.shardOf(op);
  }

  #laneOf(of: "reads" | "writes", shard: string | undefined): Lane {
    const lanes = of === "reads" ? this.#reads : this.#writes;
    const known = lanes.get(shard);
    if (known !== undefined) return known;
    const lane = newLane(of, shard);
    lanes.set(shard, lane);
    return lane;
  }

  #complete(lane: Lane, wait: Wait, servesAll: boolean): void {
    const f = functionIn(lane, wait.request);
    if (wait.hasFailed) {
      if (!lane.failed.get(f)?.push(wait)) lane.failed.set(f, [wait]);
      return;
    }
    // Nearly every response comes here, so this test avoids listing the requests in flight.
    const last = servesAll ? lane.acknowledged : lastServed(lane, f);
    const isLate = wait.endNs - (last?.endNs ?? 0) > this.#ignoredNs;
    if (lane.failed.size > 0 || (isLate && this.#hasWaited(wait))) {
      const ended = this.#unservedIn(lane, wait).filter((one) => servesAll || one.f === f);
      for (const one of ended) lane.failed.delete(one.f);
      this.#ended.push(...ended);
    }
    if (servesAll) lane.acknowledged = wait;
    else lane.rejected.set(f, wait);
  }

  #hasWaited({ request, endNs }: Wait): boolean {
    const [oldest = request] = this.#inFlight.values();
    return endNs - Math.min(oldest.time, request.time) > this.#ignoredNs;
  }

  #unservedIn(lane: Lane, next?: Wait): Unserved[] {
    const { of, shard, failed, acknowledged } = lane;
    const endNs = this.#nowNs;
    const open = next ? [next] : [];
    for (const request of this.#inFlight.values()) {
      if (!this.#isIn(lane, request)) continue;
      open.push({ request, endNs });
      // The oldest request covers the others. In a busy lane, listing them all for each response would be slow.
      if (failed.size === 0 && endNs - (acknowledged?.endNs ?? 0) <= latencyNsMax) break;
    }
    const functions = new Set(failed.keys());
    for (const wait of open) {
      const f = functionIn(lane, wait.request);
      if (endNs - waitingSince(wait, lastServed(lane, f)) > this.#ignoredNs) functions.add(f);
    }
    return Array.from(functions, (f) => {
      const own = open.filter(({ request }) => functionIn(lane, request) === f);
      const waits = own
        .concat(failed.get(f) ?? [])
        .sort((a, b) => a.request.index - b.request.index);
      return { of, f, shard, last: lastServed(lane, f), next, waits };
    });
  }

  #isIn({ of, shard }: Lane, request: Op): boolean {
    if (of === "requests") return true;
    const isOfKind = this.#isReadOnly?.(request) === (of === "reads");
    return isOfKind && (shard === undefined || this.#shardOf(request) === shard);
  }
}

const lanesByKind = perHistory(() => new Map<unknown, Lanes>());

/** The lanes of a whole history. The `recovery` check and the report share them, so nothing may be pushed. */
export function lanesOf(ops: readonly Op[], isReadOnly: (op: Op) => boolean): Lanes {
  const lanes = lanesByKind(ops).get(isReadOnly) ?? new Lanes(isReadOnly).read(ops);
  lanesByKind(ops).set(isReadOnly, lanes);
  return lanes;
}

/** A request that was sent before the last service has been waiting only since then. */
export function waitingSince({ request }: Wait, last: Wait | undefined): number {
  return Math.max(request.time, last?.endNs ?? 0);
}

function newLane(of: Lane["of"], shard: string | undefined): Lane {
  return { of, shard, acknowledged: undefined, rejected: new Map(), failed: new Map() };
}

function functionIn({ of }: Lane, { f }: Op): string {
  return of === "requests" ? "" : f;
}

function lastServed({ acknowledged, rejected }: Lane, f: string): Wait | undefined {
  const own = rejected.get(f);
  return own !== undefined && own.endNs > (acknowledged?.endNs ?? 0) ? own : acknowledged;
}

function isEmptyList(value: unknown): boolean {
  return Array.isArray(value) && value.length === 0;
}
