import type { CheckedLog } from "porcupine-ts/internal";
import type { FaultRecord } from "../../../../nemesis/verdict/fault-records.ts";
import { stampOf } from "../../../../reports/nodes/log-lines.ts";
import { formatMoment } from "../../../../reports/wording/describe.ts";
import { damagedNodes } from "./failed-restarts.ts";

/** What decides the times of log lines, and which lines count. Times are nanoseconds. */
export type LoggedRun = {
  readonly nodes: readonly string[];
  readonly records: readonly FaultRecord[];
  /** The wall-clock time of the history's time 0. */
  readonly startedMs: number;
  /** A later timestamp comes from a skewed clock or another time zone. */
  readonly endNs: number;
  /** From this time on, nothing is a finding, because the nodes lost more data than the system promises to survive. */
  readonly safeUntilNs: number;
};

/** The driver's first line in a log that exceeded a size limit. */
const clipNotice = /^\[whitewater\] This log is clipped: (.*)\.$/;
/** No cluster takes longer than this to start. */
const earliestNs = -1800e9;

/** Prepares the text of each node's log for the `logs` checker. */
export function logsToCheck(texts: Readonly<Record<string, string>>, run: LoggedRun): CheckedLog[] {
  const clock = { wall: { at: [], value: [] }, startedMs: run.startedMs };
  return run.nodes.map((node) => {
    const written = (texts[node] ?? "").split(/\r?\n/);
    if (written.at(-1) === "") written.pop();
    const lines = written.map((text): CheckedLog["lines"][number] => {
      const stamp = stampOf(text, clock);
      const isInRun = stamp !== null && stamp.at >= earliestNs && stamp.at <= run.endNs;
      return isInRun ? { text: stamp.rest, time: Math.round(stamp.at) } : { text };
    });
    const clipped = clipNotice.exec(written[0] ?? "")?.[1];
    const gaps = clipped === undefined ? [] : [`the log of ${node} is truncated (${clipped})`];
    const untilNs = Math.min(run.safeUntilNs, damagedAt(node, run.records));
    if (Number.isFinite(untilNs)) {
      lines.length = lines.findLastIndex(({ time = untilNs }) => time < untilNs) + 1;
      gaps.push(
        `${node} is not checked after a disk fault or data loss at ${formatMoment(untilNs)}`,
      );
    }
    return { node, lines, ...(gaps.length > 0 && { gap: gaps.join("; ") }) };
  });
}

/** A node is right to panic after a fault has damaged its files or failed its I/O. */
function damagedAt(node: string, records: readonly FaultRecord[]): number {
  const damaging = records.filter((record) => damagedNodes([record]).has(node));
  return Math.min(...damaging.map(({ injectedAt }) => injectedAt ?? 0));
}
