import { isWithin, merged, type TimeWindow } from "../../nodes/anomaly-windows.ts";
import { LogScan } from "../../nodes/log-lines.ts";
import { completeIn, type Inside, type InsideNode } from "../../nodes/recordings.ts";
import type { ViewModel } from "../../view-model.ts";
import { formatMoment } from "../../wording/describe.ts";
import type { LogEntry } from "./log-entries.ts";

// A page has all lines around the anomalies, and the end of each log. This joins the two, and finds what neither has.

/** The end of each log, by node. */
export type LogTexts = Readonly<Record<string, string>>;

/** The lines of one node that the page has. */
export type NodeLines = Pick<InsideNode, "node" | "events" | "traced" | "log"> & {
  /** The periods in which `log` has every line. Null if it has no lines with a time. */
  readonly logged: readonly TimeWindow[] | null;
};

const always: TimeWindow = { from: -Infinity, to: Infinity };

/** `inside` has the lines in the windows around the anomalies. `traced` lists the periods in which it has a node's whole trace. */
export function nodeLines(view: ViewModel, inside: Inside, logs: LogTexts): NodeLines[] {
  const startedMs = Date.parse(view.result.startedAt);
  return [...new Set([...view.result.nodes, ...Object.keys(logs)])].map((node) => {
    const of = inside.nodes.find((one) => one.node === node);
    const { events = [], traced = null, log: near, clockOffset = { at: [], value: [] } } = of ?? {};
    const wall = { ...clockOffset, value: clockOffset.value.map((ms) => ms + inside.firstWall) };
    const isClipped = typeof view.omittedLogBytes[node] === "number";
    const scan = new LogScan([always], { wall, startedMs }, Infinity);
    // A clipped log starts with its first line and a notice.
    for (const line of (logs[node] ?? "").split("\n").slice(isClipped ? 2 : 0)) scan.add(line);
    const end = scan.result();
    const windows = near ? completeIn(inside.windows, near.omitted, near.lines.at(-1)?.at) : [];
    const lines = [...(near?.lines ?? []), ...end.lines.filter(({ at }) => !isWithin(windows, at))];
    const from = isClipped ? (end.lines[0]?.at ?? Infinity) : -Infinity;
    const logged = lines.length === 0 ? null : merged([...windows, { from, to: Infinity }]);
    const { alignment } = end.lines.length === 0 && near?.lines.length ? near : end;
    return { node, events, traced, logged, log: { ...end, lines, alignment } };
  });
}

/** A period for which the page lacks lines that the run's folder has. */
type Gap = TimeWindow & { readonly text: string; readonly ending: string };

const kinds = [
  {
    periods: "traced",
    lines: "trace lines",
    kept: ", except starts and changes of role",
    folder: "trace/",
  },
  { periods: "logged", lines: "log lines", kept: "", folder: "logs/" },
] as const;

/** Nodes that lack the same period share a gap. */
export function gapsOf(sources: readonly NodeLines[], endNs: number): Gap[] {
  return kinds.flatMap(({ periods, lines, kept, folder }) => {
    const groups = new Map<string, TimeWindow & { readonly nodes: string[] }>();
    for (const source of sources) {
      for (const gap of outside(source[periods] ?? [always], endNs)) {
        const key = `${gap.from} ${gap.to}`;
        groups.set(key, { ...gap, nodes: [...(groups.get(key)?.nodes ?? []), source.node] });
      }
    }
    return [...groups.values()].map(({ from, to, nodes }) => {
      const what = `${lines} of ${nodes.length > 1 && nodes.length === sources.length ? "these nodes" : nodes.join(", ")}`;
      const text = `The report omits the ${what} from ${formatMoment(from)} to ${formatMoment(to)}${kept}. See ${folder} in the run's folder.`;
      return { from, to, text, ending: `End of the gap in the ${what}.` };
    });
  });
}

/** The parts of the run that none of these ordered periods covers. */
function outside(periods: readonly TimeWindow[], endNs: number): TimeWindow[] {
  return [0, ...periods.map(({ to }) => to)]
    .map((from, place) => ({ from, to: Math.min(endNs, periods[place]?.from ?? endNs) }))
    .filter(({ from, to }) => from < to);
}

export function gapEntries({ from, to, text, ending }: Gap): LogEntry[] {
  const common = {
    source: "gap",
    kind: "gap",
    node: null,
    operation: null,
    isRoutine: false,
  } as const;
  return [
    { ...common, at: from, text },
    { ...common, at: to, text: ending },
  ];
}
