import { suspectedFault } from "../explanation/nodes/suspected-fault.ts";
import { shownAnomalies } from "../explanation/ranking.ts";
import type { OperationTable } from "../operations/operation-table.ts";
import type { RunResult } from "../result.ts";

/** A time range, in nanoseconds since the run began. */
export type TimeWindow = { readonly from: number; readonly to: number };

/** Before the first and after the last operation that an anomaly names. */
const marginNs = 2e9;
const anomaliesMax = 8;
/** If contradicting operations are further apart than this, the time between them is left out. */
const joinedNs = 10e9;

/**
 * The times of a run's anomalies, padded by two seconds, disjoint and in time order. A report embeds the nodes' traces and
 * messages in full only within these windows. Empty if no anomaly has a time.
 */
export function anomalyWindows(
  { checks, faults = [] }: Pick<RunResult, "checks"> & Partial<Pick<RunResult, "faults">>,
  table: OperationTable,
): TimeWindow[] {
  const anomalies = shownAnomalies(checks).slice(0, anomaliesMax);
  const moments = anomalies.flatMap(({ check, anomaly }) => {
    const { operation, related, time } = anomaly;
    const named = [operation, ...related].flatMap((index) => intervalOf(table, index));
    const cause = faults.find(({ id }) => id === suspectedFault(check.attribution, anomaly));
    const times = [time, cause?.injectedAt].filter((at) => typeof at === "number");
    const spans = [...named, ...times.map((at) => ({ from: at, to: at }))];
    if (spans.length === 0) return [];
    const from = Math.min(...spans.map((span) => span.from));
    const to = Math.max(...spans.map((span) => span.to));
    return to - from <= joinedNs ? [{ from, to }] : spans.map(atMostJoined);
  });
  return merged(
    moments.map(({ from, to }) => ({ from: Math.max(0, from - marginNs), to: to + marginNs })),
  );
}

/** Keeps only the first `joinedNs` of a long range. */
function atMostJoined({ from, to }: TimeWindow): TimeWindow {
  return { from, to: Math.min(to, from + joinedNs) };
}

/** From call to completion, or only the call if the operation never completed. */
function intervalOf(table: OperationTable, index: number | undefined): TimeWindow[] {
  const row = index === undefined ? -1 : table.rowOf(index);
  const call = table.call[row];
  if (call === undefined) return [];
  return [{ from: call, to: call + Math.max(0, table.took[row] ?? 0) }];
}

/** Merges windows that touch or overlap. */
export function merged(windows: readonly TimeWindow[]): TimeWindow[] {
  const joined: TimeWindow[] = [];
  for (const window of [...windows].sort((a, b) => a.from - b.from)) {
    const last = joined.at(-1);
    if (last === undefined || window.from > last.to) joined.push(window);
    else joined[joined.length - 1] = { from: last.from, to: Math.max(last.to, window.to) };
  }
  return joined;
}

export function isWithin(windows: readonly TimeWindow[], ns: number): boolean {
  return windows.some(({ from, to }) => from <= ns && ns <= to);
}
