import { quantile } from "../median.ts";
import { sums } from "./differences.ts";
import { type Outcome, outcomes } from "./operation.ts";
import type { OperationTable } from "./operation-table.ts";

/** Latency and rate over time, with one value per window. Times are in seconds, as the plots require. */
export type Series = {
  /** Middle of each window. */
  readonly at: readonly number[];
  /** Milliseconds for successful operations, grouped by call time. Null in an empty window. */
  readonly latency: {
    readonly median: readonly (number | null)[];
    readonly p95: readonly (number | null)[];
    readonly p99: readonly (number | null)[];
    readonly max: readonly (number | null)[];
  };
  /** Completions per second. Null while there is no load, as before the final reads, because zero would look like an outage. */
  readonly rate: Readonly<Record<Outcome, readonly (number | null)[]>>;
  /** Operations in flight in the middle of each window. An operation without a completion stays in flight. */
  readonly open: readonly number[];
};

const windowsMax = 240;
const windowMinNs = 100e6;
/** Without an operation in flight for this long, there is no load. */
const idleMinNs = 1e9;

/** Splits the run into at most 240 windows of at least 100 ms. */
export function seriesOf(table: OperationTable, endNs: number): Series {
  const windowNs = Math.max(windowMinNs, endNs / windowsMax);
  const windowCount = Math.max(1, Math.ceil(endNs / windowNs));
  const windowOf = (ns: number) =>
    Math.min(windowCount - 1, Math.max(0, Math.floor(ns / windowNs)));
  const tookMs: number[][] = Array.from({ length: windowCount }, () => []);
  const counts = (): (number | null)[] => zeros(windowCount);
  const rate = { ok: counts(), fail: counts(), info: counts() };
  let busyUntil = 0;
  const idleUntil = (ns: number, end: number) => {
    if (ns - busyUntil < idleMinNs) return;
    for (const line of Object.values(rate)) line.fill(null, windowOf(busyUntil) + 1, end);
  };
  const perSecond = 1e9 / windowNs;
  for (let row = 0; row < table.size; row++) {
    const call = table.call[row] as number;
    const took = table.took[row] as number;
    const outcome = outcomes[table.outcome[row] as number] ?? "info";
    idleUntil(call, windowOf(call));
    // An operation without a completion stays in flight.
    busyUntil = Math.max(busyUntil, table.endOf(row));
    const window = windowOf(call + Math.max(0, took));
    rate[outcome][window] = (rate[outcome][window] ?? 0) + perSecond;
    if (outcome === "ok" && took >= 0) tookMs[windowOf(call)]?.push(took / 1e6);
  }
  idleUntil(endNs, windowCount);
  for (const window of tookMs) window.sort((a, b) => a - b);
  return {
    at: tookMs.map((_, window) => ((window + 0.5) * windowNs) / 1e9),
    latency: {
      median: tookMs.map((window) => latencyAt(window, 0.5)),
      p99: tookMs.map((window) => latencyAt(window, 0.99)),
      p95: tookMs.map((window) => latencyAt(window, 0.95)),
      max: tookMs.map((window) => latencyAt(window, 1)),
    },
    rate,
    open: openOperations(table, windowNs, windowCount),
  };
}

function openOperations(table: OperationTable, windowNs: number, windowCount: number): number[] {
  const changes = zeros(windowCount + 1);
  // The first window whose middle is at this moment or later.
  const after = (ns: number) => Math.max(0, Math.min(windowCount, Math.ceil(ns / windowNs - 0.5)));
  for (let row = 0; row < table.size; row++) {
    const call = after(table.call[row] as number);
    changes[call] = (changes[call] as number) + 1;
    const end = table.endOf(row);
    if (end === Infinity) continue;
    const returned = after(end);
    changes[returned] = (changes[returned] as number) - 1;
  }
  return sums(changes.slice(0, windowCount));
}

function zeros(length: number): number[] {
  return new Array<number>(length).fill(0);
}

/** Uses the nearest rank, or null for no values. The minimum is a microsecond, because a log scale cannot show zero. */
export function latencyAt(sorted: readonly number[], share: number): number | null {
  return sorted.length === 0 ? null : Math.max(0.001, quantile(sorted, share));
}
