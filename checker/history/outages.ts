import type { Op } from "./history.ts";
import { Lanes, lanesOf, latencyNsMax, type Unserved, type Wait, waitingSince } from "./lanes.ts";

// A lane is one kind of request, such as the writes of one shard. `Unserved` has the requests that waited in a lane between two
// served ones, `last` and `next`. `changes` are the nemesis lines that begin or end a fault.

/** A time range in a run, in nanoseconds, including both ends. */
export type Stretch = { readonly fromNs: number; readonly toNs: number };

/** A period in which clients asked for service, and none was served. */
export type Period = {
  readonly fromNs: number;
  toNs: number;
  readonly waits: Wait[];
  /** The phases without requests. They do not count towards its length. */
  readonly quiet: Stretch[];
};

/** Service may have returned unseen during a longer gap between requests. */
const retryNsMax = 1e9;

/**
 * The definition of an outage. Clients ask while a request waits, and during a gap before another request that has to wait.
 * A phase in which they sent no request does not count, once earlier requests have ended.
 *
 * A gap ends the outage if it is longer than `idleNs`, or if service may have returned in it and a fault then began or ended.
 * Without `changes`, the result is therefore how long the outage may have lasted, and with them, what the requests prove.
 */
export function outagesOf(
  { waits, last }: Pick<Unserved, "waits" | "last">,
  { phases, changes }: Pick<Lanes, "phases" | "changes">,
  idleNs: number = Infinity,
): Period[] {
  const periods: Period[] = [];
  for (const wait of waits) {
    const { request, endNs, hasFailed } = wait;
    const fromNs = waitingSince(wait, last);
    const period = periods.at(-1);
    const sinceNs = Math.min(period?.toNs ?? fromNs, fromNs);
    const previous = period?.waits.at(-1)?.request.index ?? Infinity;
    const starts = phases.filter(({ index }) => index > previous && index < request.index);
    const quietTo = starts.at(-1)?.time ?? 0;
    const quietNs = Math.max(0, quietTo - Math.max(sinceNs, starts[0]?.time ?? 0));
    const [gapNs, waitedNs] = [fromNs - sinceNs - quietNs, endNs - fromNs];
    // While requests time out, all clients may be waiting in other lanes. That does not make this lane idle.
    const isAsked = hasFailed
      ? gapNs <= idleNs + 2 * waitedNs
      : fromNs === sinceNs || waitedNs > Math.max(gapNs, latencyNsMax);
    const mayBeNew =
      (quietNs > latencyNsMax || gapNs > retryNsMax) &&
      changes.some(({ time }) => time > sinceNs && time <= endNs);
    if (period === undefined || !isAsked || mayBeNew) {
      periods.push({ fromNs, toNs: endNs, waits: [wait], quiet: [] });
      continue;
    }
    if (quietNs > 0) period.quiet.push({ fromNs: quietTo - quietNs, toNs: quietTo });
    period.waits.push(wait);
    period.toNs = Math.max(period.toNs, endNs);
  }
  return periods;
}

/** For how long clients asked during the period, or during its part that lies in `within`. */
export function askedNs(period: Omit<Period, "waits">, within: Stretch = period): number {
  const overlapNs = ({ fromNs, toNs }: Stretch): number =>
    Math.max(0, Math.min(toNs, within.toNs) - Math.max(fromNs, within.fromNs));
  return period.quiet.reduce((ns, one) => ns - overlapNs(one), overlapNs(period));
}

/** When service returned or, if clients stopped asking before that, when their last request ended. */
export function endOf({ toNs }: Period, next: Wait | undefined): number {
  return next !== undefined && next.request.time - toNs <= retryNsMax ? next.endNs : toNs;
}

/** An outage of writes, or of reads. Each function has its own outages, which may overlap. */
export type Outage = Period &
  Pick<Unserved, "f" | "shard" | "last" | "next"> & {
    readonly of: "writes" | "reads";
    /** The last unserved request. Undefined if requests were only slow. */
    readonly failed: Wait | undefined;
  };

/** Follows a history line by line, and finds the outages of reads and of writes, in each shard and in the whole system. */
export class Outages {
  #lanes: Lanes;
  readonly #idleNs: number;

  /** Failures belong to separate outages if no client asked for `idleMs` between them. */
  constructor(isReadOnly: (op: Op) => boolean, idleMs = 5000) {
    this.#lanes = new Lanes(isReadOnly);
    this.#idleNs = idleMs * 1e6;
  }

  /** Like `read`, and faster if a check has already read this history. */
  static of(ops: readonly Op[], isReadOnly: (op: Op) => boolean, idleMs?: number): Outage[] {
    const outages = new Outages(isReadOnly, idleMs);
    outages.#lanes = lanesOf(ops, isReadOnly);
    return outages.all;
  }

  get all(): Outage[] {
    return this.#outagesIn(this.#lanes.unserved);
  }

  read(ops: readonly Op[]): readonly Outage[] {
    this.#lanes.read(ops);
    return this.all;
  }

  push(op: Op): void {
    this.#lanes.push(op);
  }

  /** The current outages, where no request has been served since `sinceNs`. */
  unservedSince(sinceNs: number): Outage[] {
    return this.#outagesIn(this.#lanes.open.filter(({ last }) => (last?.endNs ?? 0) <= sinceNs));
  }

  /** Those of writes. */
  unwrittenSince(sinceNs: number): Outage[] {
    return this.unservedSince(sinceNs).filter(({ of }) => of === "writes");
  }

  #outagesIn(lanes: readonly Unserved[]): Outage[] {
    const all: Outage[] = [];
    for (const unserved of lanes) {
      const { of, f, shard, last, next } = unserved;
      if (of === "requests") continue;
      for (const period of outagesOf(unserved, this.#lanes, this.#idleNs)) {
        const { fromNs, waits, quiet } = period;
        const failed = waits.findLast(({ hasFailed }) => hasFailed);
        if (failed === undefined && askedNs(period) <= latencyNsMax) continue;
        const toNs = endOf(period, next);
        all.push({ of, f, shard, fromNs, toNs, last, next, failed, waits, quiet });
      }
    }
    return all;
  }
}
