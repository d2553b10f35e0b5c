import { firstPlace } from "../first-place.ts";
import { median } from "../median.ts";
import { differences, sums } from "../operations/differences.ts";
import type { TraceLine } from "../result.ts";
import type { RunFiles } from "../run-files.ts";
import { truncated } from "../wording/describe.ts";
import { isWithin, type TimeWindow } from "./anomaly-windows.ts";
import type { NodeLog } from "./log-lines.ts";
import type { Messages } from "./messages.ts";
import type { NodeTrace, Steps } from "./trace-scan.ts";

// Prepares what the nodes recorded (traces, logs and messages) for the run's page. The windows are the time ranges around the
// anomalies. `Steps` is a value over time, in which `value[i]` holds from `at[i]`. `mono` is nanoseconds since the run began.

/** The nodes' internal activity. The page loads this part after its first paint. */
export type Inside = {
  readonly nodes: readonly InsideNode[];
  /** The periods for which messages, trace lines and log lines are shown. Empty without an anomaly. */
  readonly windows: readonly TimeWindow[];
  readonly messages: Messages;
  /** The wall clock from which `clockOffset` counts, in the unit of `NodeTrace.wall`. */
  readonly firstWall: number;
};

export type InsideNode = {
  readonly node: string;
  readonly commitIndex: Steps;
  readonly lastLogIndex: Steps;
  /** How many milliseconds the node's wall clock was ahead of the others, taking their first records as the baseline. */
  readonly clockOffset: Steps;
  /** Its trace in the windows, and its starts and changes of role outside them. */
  readonly events: readonly NodeEvent[];
  /** The periods in which `events` has the whole trace. Null if the node left no trace. */
  readonly traced: readonly TimeWindow[] | null;
  /** Its log in the windows. */
  readonly log: NodeLog;
};

/** A trace line formatted for display. */
type NodeEvent = { readonly at: number; readonly kind: string; readonly text: string };

const noSteps: Steps = { at: [], value: [] };
const noLog: NodeLog = { lines: [], alignment: "absent", omitted: 0 };
const fieldCharsMax = 60;

/** Returns one entry per node of the result, in the same order. Pure. */
export function insideOf(files: Pick<RunFiles, "result" | "around">): Inside {
  const { result, around } = files;
  const { traces } = around;
  const firstWall = median(Object.values(traces).flatMap(({ wall }) => wall.value.slice(0, 1)));
  return {
    windows: around.windows,
    messages: around.messages,
    firstWall,
    nodes: result.nodes.map((node) => {
      const of: NodeTrace | undefined = traces[node];
      const wall = of?.wall ?? noSteps;
      const traced = of ? completeIn(around.windows, of.omitted, of.window.at(-1)?.mono) : null;
      const landmarks = (of?.lines ?? []).filter(
        ({ kind, mono }) => (kind === "role" || kind === "start") && !isWithin(traced ?? [], mono),
      );
      return {
        node,
        commitIndex: of?.commitIndex ?? noSteps,
        lastLogIndex: of?.lastLogIndex ?? noSteps,
        clockOffset: { at: wall.at, value: wall.value.map((ms) => round(ms - firstWall)) },
        events: [...(of?.window ?? []), ...landmarks].map(eventOf),
        traced,
        log: around.logs[node] ?? noLog,
      };
    }),
  };
}

/** The part of the windows for which a scan kept every line. If it omitted lines, that ends at the last one that it kept. */
export function completeIn(
  windows: readonly TimeWindow[],
  omitted: number,
  lastAt = 0,
): readonly TimeWindow[] {
  if (omitted === 0) return windows;
  return windows.flatMap(({ from, to }) =>
    from > lastAt ? [] : { from, to: Math.min(to, lastAt) },
  );
}

/** Digests and the fields common to all lines do not help a reader. */
const leftOut: ReadonlySet<string> = new Set(
  ["mono", "wall", "node", "inc", "seq", "kind", "hash", "hashes", "replies"], //
);

function eventOf(line: TraceLine): NodeEvent {
  const text = Object.entries(line)
    .filter(([name, value]) => !leftOut.has(name) && value !== null && value !== undefined)
    .map(([name, value]) => `${name} ${shown(value)}`)
    .join(", ");
  return { at: line.mono, kind: line.kind, text };
}

function shown(value: unknown): string {
  return truncated(typeof value === "string" ? value : JSON.stringify(value), fieldCharsMax);
}

function round(ms: number): number {
  return Math.round(ms * 10) / 10;
}

/** Serializes to JSON with delta-encoded times, which deflate much better. */
export function packInside(inside: Inside): string {
  const { nodes, messages } = inside;
  return JSON.stringify({
    ...inside,
    messages: {
      ...messages,
      sent: differences(messages.sent),
      received: messages.received.map((ns, row) => ns - (messages.sent[row] ?? 0)),
    },
    nodes: nodes.map((node) => recoded(node, differences)),
  });
}

export function unpackInside(text: string): Inside {
  const inside = JSON.parse(text) as Inside;
  const sent = sums(inside.messages.sent);
  return {
    ...inside,
    messages: {
      ...inside.messages,
      sent,
      received: inside.messages.received.map((step, row) => step + (sent[row] ?? 0)),
    },
    nodes: inside.nodes.map((node) => recoded(node, sums)),
  };
}

/** Clock offsets are fractions, whose deltas would not sum back exactly, so only their times are recoded. */
function recoded(node: InsideNode, code: (values: readonly number[]) => number[]): InsideNode {
  const steps = ({ at, value }: Steps): Steps => ({ at: code(at), value: code(value) });
  return {
    ...node,
    commitIndex: steps(node.commitIndex),
    lastLogIndex: steps(node.lastLogIndex),
    clockOffset: { ...node.clockOffset, at: code(node.clockOffset.at) },
  };
}

/** The value that holds at a moment; null before the first one. */
export function valueAt({ at, value }: Steps, ns: number): number | null {
  const position = firstAfter(at, ns) - 1;
  return value[position] ?? null;
}

/** The index of the first time after `ns` in ascending times, or their count if there is none. */
export function firstAfter(at: readonly number[], ns: number): number {
  return firstPlace(at.length, (place) => (at[place] as number) > ns);
}

/** Smaller differences between clocks are measurement noise. */
const clockNoiseMs = 20;

/** Display lines for what a node's trace shows at a time, other than its role. */
export function insideLines(inside: Inside | null, node: string, ns: number): string[] {
  const of = inside?.nodes.find((one) => one.node === node);
  if (of === undefined) return [];
  const commitIndex = valueAt(of.commitIndex, ns);
  const lastLogIndex = valueAt(of.lastLogIndex, ns);
  const offsetMs = valueAt(of.clockOffset, ns) ?? 0;
  const side = offsetMs > 0 ? "ahead" : "behind";
  return [
    ...(commitIndex === null ? [] : [`commitIndex ${commitIndex}`]),
    ...(lastLogIndex === null ? [] : [`log ends at ${lastLogIndex}`]),
    ...(Math.abs(offsetMs) < clockNoiseMs
      ? []
      : [`wall clock ${(Math.abs(offsetMs) / 1000).toFixed(2)} s ${side}`]),
  ];
}
