import type { VNode } from "preact";
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { nodeTitle } from "../../nodes/group-nodes.ts";
import { alignments } from "../../nodes/log-lines.ts";
import type { Inside } from "../../nodes/recordings.ts";
import type { ViewModel } from "../../view-model.ts";
import { formatCount, formatMoment, plural } from "../../wording/describe.ts";
import { part } from "../shared/parts.ts";
import { Section } from "../shared/table.tsx";
import { filterEntries, type LogEntry, logEntries } from "./log-entries.ts";
import { logId, withMarks } from "./log-excerpt.tsx";

type Props = { readonly view: ViewModel; readonly inside: Inside | null };

/** The nodes' trace and log lines around the anomaly, and their full logs. */
export function Logs({ view, inside }: Props): VNode {
  return (
    <Section id="logs" title="Node traces and logs">
      {view.evidence.inside.length > 0 && (
        <p class="incomplete">{view.evidence.inside.join(" ")}</p>
      )}
      {view.focuses.length > 0 && <Story view={view} inside={inside} />}
      <FullLogs view={view} />
    </Section>
  );
}

/** The number of rows shown initially, and added on each request for more. */
const rowsAtOnce = 200;
const rowsBefore = 60;
/** Up to this many lines need no scroll box. */
const shortMax = 15;
/** The pixels initially visible above the anomaly. */
const leadPx = 260;

function Story({ view, inside }: Props): VNode {
  const entries = useMemo(
    () => (inside === null ? [] : logEntries(inside, view.bands, view.focuses)),
    [inside, view],
  );
  const [text, setText] = useState("");
  const [nodes, setNodes] = useState<ReadonlySet<string> | null>(null);
  const [hasRoutine, setRoutine] = useState(false);
  const found = useMemo(
    () => filterEntries(entries, { nodes, text, hasRoutine }),
    [entries, nodes, text, hasRoutine],
  );
  // Until the lines are loaded, reserve space for many.
  const isShort = inside !== null && entries.length <= shortMax;
  const toggle = (node: string) => {
    const next = new Set(nodes ?? view.result.nodes);
    if (!next.delete(node)) next.add(node);
    setNodes(next.size === view.result.nodes.length ? null : next);
  };
  return (
    <>
      <div class="log-bar">
        {view.result.nodes.map((node) => (
          <label key={node}>
            <input
              type="checkbox"
              checked={nodes === null || nodes.has(node)}
              onChange={() => toggle(node)}
            />{" "}
            {node}
          </label>
        ))}
        <label>
          <input type="checkbox" checked={hasRoutine} onChange={() => setRoutine(!hasRoutine)} />{" "}
          replication
        </label>
        <input
          type="search"
          placeholder="Search these lines"
          aria-label="Search the lines around the anomaly"
          value={text}
          onInput={(event) => setText(event.currentTarget.value)}
        />
        <span class="log-count" aria-live="polite">
          {formatCount(found.length)} of {formatCount(entries.length)} lines
        </span>
      </div>
      <Rows entries={found} anchorNs={anchorOf(view)} isShort={isShort} />
      <p class="hint log-clocks">{inside !== null && clockText(inside, view.evidence.hasTraces)}</p>
    </>
  );
}

/** When the operation that cannot be ordered was called, or when the anomaly happened. */
function anchorOf({ focuses: [focus] }: ViewModel): number {
  const culprit = focus?.operations.find(({ part }) => part === "culprit");
  return culprit?.call ?? focus?.at ?? focus?.from ?? 0;
}

type RowsProps = {
  readonly entries: readonly LogEntry[];
  readonly anchorNs: number;
  readonly isShort: boolean;
};

function Rows({ entries, anchorNs, isShort }: RowsProps): VNode {
  const anchor = entries.findIndex(({ at }) => at >= anchorNs);
  const start = Math.max(0, (anchor < 0 ? entries.length : anchor) - rowsBefore);
  const [range, setRange] = useState({ from: start, to: start + rowsAtOnce });
  useEffect(() => setRange({ from: start, to: start + rowsAtOnce }), [entries]);
  const box = useRef<HTMLElement>(null);
  // Open at the anomaly, with the preceding lines above it.
  useEffect(() => {
    const row = box.current?.querySelector<HTMLElement>("tr.anchor");
    if (box.current !== null && row) box.current.scrollTop = row.offsetTop - leadPx;
  }, [entries]);
  const { from, to } = range;
  const name = isShort ? "log-rows short" : "log-rows";
  const more = (change: Partial<typeof range>) => () => setRange({ ...range, ...change });
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: what scrolls must be reachable by keys
    <section class={name} ref={box} tabIndex={0} aria-label="Lines around the anomaly">
      {from > 0 && (
        <button type="button" onClick={more({ from: Math.max(0, from - rowsAtOnce) })}>
          {formatCount(from)} earlier
        </button>
      )}
      <table>
        <tbody>
          {entries.slice(from, to).map((entry, position) => (
            <Row key={from + position} entry={entry} isAnchor={from + position === anchor} />
          ))}
        </tbody>
      </table>
      {entries.length > to && (
        <button type="button" onClick={more({ to: to + rowsAtOnce })}>
          {formatCount(entries.length - to)} later
        </button>
      )}
    </section>
  );
}

const marks = { trace: "·", log: "›", fault: "▲", operation: "■" };

function Row({ entry, isAnchor }: { entry: LogEntry; isAnchor: boolean }): VNode {
  const { at, source, node, kind, text, operation } = entry;
  return (
    <tr class={isAnchor ? `${source} anchor` : source}>
      <td class="number">{formatMoment(at, 4)}</td>
      <td class="log-node">{node ?? "–"}</td>
      <td class="log-kind">
        <span aria-hidden="true">{marks[source]}</span> {kind}
      </td>
      <td class="log-text">
        {operation === null ? text : <a href={`#op=${operation}`}>{text}</a>}
      </td>
    </tr>
  );
}

/** Describes how reliable the order of the lines is, and which lines are missing. */
function clockText({ nodes }: Inside, hasTraces: boolean): string {
  const groups = new Map<string, string[]>();
  for (const { node, log } of nodes) {
    if (log.alignment === "absent") continue;
    const text = alignments[log.alignment];
    groups.set(text, [...(groups.get(text) ?? []), node]);
  }
  const omitted = nodes.filter(({ eventsOmitted, log }) => eventsOmitted + log.omitted > 0);
  return [
    ...(hasTraces ? ["Traces use the run's clock."] : []),
    ...[...groups].map(([text, names]) => `Log lines of ${names.join(", ")}: ${text}.`),
    ...omitted.map(
      ({ node, eventsOmitted, log }) =>
        `${formatCount(eventsOmitted + log.omitted)} lines of ${node} are omitted here. See trace/ and logs/ in the run's folder.`,
    ),
  ].join(" ");
}

/** The tail of each log, loaded once the page has settled. Space for each node is reserved in advance. */
function FullLogs({ view }: Pick<Props, "view">): VNode {
  const [logs, setLogs] = useState<Readonly<Record<string, string>> | null>(null);
  useEffect(() => {
    part("logs").then(
      (text) => setLogs(JSON.parse(text) as Record<string, string>),
      () => setLogs({}),
    );
  }, []);
  const all = [...new Set([...view.result.nodes, ...Object.keys(logs ?? {})])];
  return (
    <>
      {all.map((node) => (
        <details key={node} id={logId(node)}>
          <summary>
            Log of {nodeTitle(view.nodes.find((lane) => lane.node === node) ?? { node })}{" "}
            <small>{clippedText(view, node) ?? (logs === null ? "" : sizeOf(logs[node]))}</small>
          </summary>
          {/* biome-ignore lint/a11y/noNoninteractiveTabindex: what scrolls must be reachable by keys */}
          <pre tabIndex={0}>{withMarks(logs?.[node] ?? "", node, view.focuses)}</pre>
        </details>
      ))}
    </>
  );
}

function clippedText({ omittedLogBytes }: ViewModel, node: string): string | null {
  const bytes = omittedLogBytes[node];
  if (typeof bytes !== "number") return null;
  return `truncated: ${plural(bytes, "byte")} omitted. The whole file is logs/${node}.log in the run's folder.`;
}

function sizeOf(log: string | undefined): string {
  return log === undefined ? "was not saved" : plural(log.split("\n").length - 1, "line");
}
