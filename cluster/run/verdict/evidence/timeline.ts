import type { Op } from "porcupine-ts";
import { type Exchange, exchangesIn, isServed } from "porcupine-ts/internal";
import type { FaultRecord } from "../../../../nemesis/verdict/fault-records.ts";
import { hasQuorums } from "../../../../nemesis/verdict/quorums.ts";
import { lastingOf } from "../../../../nemesis/verdict/survivable.ts";
import type { Topology } from "../../../interfaces/topology.ts";

/** Nanoseconds since the run began, with both ends included. */
export type Span = { readonly from: number; readonly to: number };

/** From the injection to the end of the heal, or to the end of the history if there was no heal. */
export type FaultWindow = Span & { readonly record: FaultRecord };

/** The views of a history that its checks, claims and explanations share. Each is built when it is first used. */
export class Timeline {
  readonly ops: readonly Op[];
  readonly records: readonly FaultRecord[];
  readonly #topology: Topology;
  #exchanges: readonly Exchange[] | undefined;
  #served: readonly Op[] | undefined;
  #windows: readonly FaultWindow[] | undefined;
  #quorumLosses: readonly Span[] | undefined;

  constructor(ops: readonly Op[], records: readonly FaultRecord[], topology: Topology) {
    this.ops = ops;
    this.records = records;
    this.#topology = topology;
  }

  get endNs(): number {
    return this.ops.at(-1)?.time ?? 0;
  }

  /** In the order of their invocations. */
  get exchanges(): readonly Exchange[] {
    this.#exchanges ??= exchangesIn(this.ops);
    return this.#exchanges;
  }

  /** The responses that served a request, in the order of their invocations. */
  get served(): readonly Op[] {
    if (this.#served !== undefined) return this.#served;
    const served: Op[] = [];
    for (const { end } of this.exchanges) if (end !== null && isServed(end)) served.push(end);
    this.#served = served;
    return served;
  }

  get windows(): readonly FaultWindow[] {
    this.#windows ??= this.records.flatMap((record) =>
      record.injectedAt === null
        ? []
        : { record, from: record.injectedAt, to: record.healedAt ?? this.endNs },
    );
    return this.#windows;
  }

  /** When a group had no quorum under all faults combined, in chronological order. */
  get quorumLosses(): readonly Span[] {
    this.#quorumLosses ??= this.#findQuorumLosses();
    return this.#quorumLosses;
  }

  #findQuorumLosses(): Span[] {
    const ends = this.windows.flatMap(({ from, to }) => [from, to]);
    // A permanent effect remains after the last window has ended.
    const times = [...new Set([...ends, this.endNs])].sort((a, b) => a - b);
    const beginning = Map.groupBy(this.windows.entries(), ([, { from }]) => from);
    const losses: Span[] = [];
    let inForce: FaultWindow[] = [];
    let latest = -1;
    for (const [at, to] of times.slice(1).entries()) {
      const from = times[at] ?? to;
      for (const [place, window] of beginning.get(from) ?? []) {
        inForce.push(window);
        latest = Math.max(latest, place);
      }
      inForce = inForce.filter((window) => window.to >= to || lastingOf(window.record.effect));
      const effects = inForce
        .map(({ record: { effect }, to: healed }) => (healed >= to ? effect : lastingOf(effect)))
        .filter((effect) => effect !== null);
      const { groups = this.#topology.groups } = this.windows[latest]?.record ?? {};
      if (hasQuorums({ groups }, effects)) continue;
      const earlier = losses.at(-1)?.to === from ? losses.pop() : undefined;
      losses.push({ from: earlier?.from ?? from, to });
    }
    return losses;
  }
}

export function isOk(exchange: Exchange): exchange is Exchange & { readonly end: Op } {
  return exchange.end?.type === "ok";
}

export function isWithin(at: number, { from, to }: Span): boolean {
  return at >= from && at <= to;
}
