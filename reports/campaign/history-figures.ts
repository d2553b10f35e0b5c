import type { Op } from "porcupine-ts";
import { checkedLines, type UnservedTimes, unservedTimes } from "porcupine-ts/internal";
import { quantile } from "../median.ts";

/** Quantiles of a measurement. Null is used if nothing was measured. */
type Quantiles = {
  readonly p50: number;
  readonly p90: number;
  readonly p99: number;
  readonly max: number;
};

/** Statistics of a history. */
export type HistoryFigures = {
  /** The latency of `ok` operations, from call to return. */
  readonly latencyMs: Quantiles | null;
  /** `ok` operations in each whole second of the load. */
  readonly okPerSecond: { readonly p10: number; readonly p50: number; readonly max: number } | null;
  /**
   * The longest time in which no client request was served although a majority of the nodes was connected. Absent in files
   * from earlier versions.
   */
  readonly goneMs?: number;
  /** The host stalled for a while, or had no CPU for a node. */
  readonly hasStalled?: true;
};

/** Reads a history line by line. */
export type FigureReader = {
  push(op: Op): void;
  /** Called once, after the last line. */
  figures(): HistoryFigures;
};

export function createFigureReader(): FigureReader {
  /** The call time of each process's operation in flight. */
  const open = new Map<number, number>();
  const tookMs: number[] = [];
  const perSecond: number[] = [];
  const unserved = unservedTimes("longest");
  let hasStalled = false;
  return {
    push(op) {
      unserved.push(op);
      hasStalled ||= checkedLines.read(op)?.f === "stall";
      if (op.process === "nemesis") return;
      if (op.type === "invoke") {
        open.set(op.process, op.time);
        return;
      }
      const call = open.get(op.process);
      if (call === undefined) return;
      open.delete(op.process);
      if (op.type !== "ok") return;
      tookMs.push((op.time - call) / 1e6);
      const second = Math.floor(op.time / 1e9);
      perSecond[second] = (perSecond[second] ?? 0) + 1;
    },
    figures: () => ({
      latencyMs: latencyOf(tookMs),
      okPerSecond: rateOf(perSecond),
      goneMs: rounded(longestMs(unserved.end())),
      ...(hasStalled && { hasStalled }),
    }),
  };
}

function longestMs(times: ReturnType<UnservedTimes["end"]>): number {
  return times.reduce((longest, { askedNs }) => Math.max(longest, askedNs / 1e6), 0);
}

function latencyOf(tookMs: readonly number[]): Quantiles | null {
  if (tookMs.length === 0) return null;
  const sorted = Float64Array.from(tookMs).sort();
  const at = (share: number) => rounded(quantile(sorted, share));
  return { p50: at(0.5), p90: at(0.9), p99: at(0.99), max: at(1) };
}

/** The first and last seconds are partial, so they are dropped if other seconds remain. */
function rateOf(perSecond: readonly (number | undefined)[]): HistoryFigures["okPerSecond"] {
  const first = perSecond.findIndex((count) => count !== undefined);
  if (first < 0) return null;
  const all = Array.from(perSecond.slice(first), (count) => count ?? 0);
  const sorted = Float64Array.from(all.length > 2 ? all.slice(1, -1) : all).sort();
  return { p10: quantile(sorted, 0.1), p50: quantile(sorted, 0.5), max: quantile(sorted, 1) };
}

function rounded(value: number): number {
  return Number(value.toPrecision(4));
}
