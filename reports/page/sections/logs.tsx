import type { VNode } from "preact";
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { firstPlace } from "../../first-place.ts";
import { nodeTitle } from "../../nodes/group-nodes.ts";
import { alignments } from "../../nodes/log-lines.ts";
import type { ViewModel } from "../../view-model.ts";
import { formatCount, formatMoment, plural } from "../../wording/describe.ts";
import { Link, OperationLink } from "../address/links.tsx";
import { useObserved } from "../shared/observable.ts";
import { part } from "../shared/parts.ts";
import { Section } from "../shared/table.tsx";
import { momentOf } from "../timeline/model/opening-view.ts";
import type { Timeline } from "../timeline/model/timeline-model.ts";
import type { Moves } from "../timeline/model/timeline-moves.ts";
import { filterEntries, type LogEntry, logEntries, runEntries } from "./log-entries.ts";
import { logId, withMarks } from "./log-excerpt.tsx";
import { gapEntries, gapsOf, type LogTexts, type NodeLines, nodeLines } from "./log-sources.ts";

type Props = { readonly timeline: Timeline; readonly moves: Moves };

/** The nodes' traces and logs merged in time order, and each log as it was written. */
export function Logs({ timeline, moves }: Props): VNode {
  const { view, inside } = timeline.data;
  const [logs, setLogs] = useState<LogTexts | null>(null);
  useEffect(() => {
    part("logs").then(
      (text) => setLogs(JSON.parse(text) as LogTexts),
      () => setLogs({}),
    );
  }, []);
  const sources = useMemo(() => inside && logs && nodeLines(view, inside, logs), [inside, logs]);
  return (
    <Section id="logs" title="Node traces and logs">
      {view.evidence.inside.length > 0 && (
        <p class="incomplete">{view.evidence.inside.join(" ")}</p>
      )}
      <MergedLog timeline={timeline} moves={moves} sources={sources} />
      <FullLogs view={view} logs={logs} />
    </Section>
  );
}

/** The number of rows shown initially, and added on each request for more. */
const rowsAtOnce = 200;
const rowsBefore = 60;
/** The pixels initially visible above the chosen moment. */
const leadPx = 200;

function MergedLog(props: Props & { readonly sources: readonly NodeLines[] | null }): VNode {
  const { timeline, moves, sources } = props;
  const { view, table } = timeline.data;
  const log = useObserved(timeline.state, (state) => state.log);
  const anomaly = useObserved(timeline.state, (state) => state.anomaly);
  const selected = useObserved(timeline.state, (state) => state.selected);
  const { nodes, text, hasRoutine } = log;
  const at = log.at ?? momentOf(view.focuses[anomaly]);
  const shown = useMemo(
    () => (sources ?? []).filter(({ node }) => nodes?.includes(node) ?? true),
    [sources, nodes],
  );
  const gaps = useMemo(() => gapsOf(shown, view.endNs), [shown]);
  const entries = useMemo(() => {
    const ofRun = runEntries(view.bands, view.focuses, table.find(selected ?? -1));
    return logEntries(shown, [...ofRun, ...gaps.flatMap(gapEntries)]);
  }, [shown, selected]);
  const found = useMemo(() => filterEntries(entries, log), [entries, log]);
  const all = sources?.map(({ node }) => node) ?? view.result.nodes;
  const toggle = (node: string) => {
    const next = all.filter((other) => (other === node) !== (nodes ?? all).includes(other));
    moves.filterLog({ nodes: next.length === all.length ? null : next });
  };
  const lacking = gaps.filter(({ from, to }) => from <= at && at < to).map((gap) => gap.text);
  return (
    <div class={view.focuses.length === 0 && log.at === null ? "merged-log unasked" : "merged-log"}>
      <div class="log-bar">
        {all.map((node) => (
          <label key={node}>
            <input
              type="checkbox"
              checked={nodes?.includes(node) ?? true}
              onChange={() => toggle(node)}
            />{" "}
            {node}
          </label>
        ))}
        <button
          type="button"
          disabled={nodes === null}
          onClick={() => moves.filterLog({ nodes: null })}
        >
          All nodes
        </button>
        {view.evidence.hasTraces && (
          <label>
            <input
              type="checkbox"
              checked={hasRoutine}
              onChange={() => moves.filterLog({ hasRoutine: !hasRoutine })}
            />{" "}
            replication
          </label>
        )}
        <input
          type="search"
          placeholder="Search these lines"
          aria-label="Search the merged log"
          value={text}
          onInput={(event) => moves.filterLog({ text: event.currentTarget.value })}
        />
        <span class="log-count" aria-live="polite">
          {formatCount(found.length)} of {formatCount(entries.length)} lines
        </span>
      </div>
      {/* Only another moment or filter scrolls the lines, so that Back finds them where they were. */}
      <Rows
        key={JSON.stringify([at, nodes, text, hasRoutine, sources === null])}
        entries={sources === null ? [] : found}
        anchorNs={at}
      />
      <p class="hint log-clocks">
        {[`The red line marks ${formatMoment(at, 4)}.`, ...lacking, ...clockNotes(shown)].join(" ")}
      </p>
    </div>
  );
}

function Rows({ entries, anchorNs }: { entries: readonly LogEntry[]; anchorNs: number }): VNode {
  const anchor = firstPlace(entries.length, (place) => (entries[place] as LogEntry).at >= anchorNs);
  const start = Math.max(0, anchor - rowsBefore);
  const [range, setRange] = useState({ from: start, to: start + rowsAtOnce });
  const box = useRef<HTMLElement>(null);
  useLayoutEffect(() => {
    const row = box.current?.querySelector<HTMLElement>(".anchor");
    if (box.current !== null && row) box.current.scrollTop = row.offsetTop - leadPx;
  }, []);
  const { from, to } = range;
  const more = (change: Partial<typeof range>) => () => setRange({ ...range, ...change });
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: what scrolls must be reachable by keys
    <section class="log-rows" ref={box} tabIndex={0} aria-label="Merged log">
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
      {anchor === entries.length && <div class="anchor" />}
      {entries.length > to && (
        <button type="button" onClick={more({ to: to + rowsAtOnce })}>
          {formatCount(entries.length - to)} later
        </button>
      )}
    </section>
  );
}

const marks = { trace: "·", log: "›", fault: "▲", operation: "■", gap: "⋯" };

function Row({ entry, isAnchor }: { entry: LogEntry; isAnchor: boolean }): VNode {
  const { at, source, node, kind, text, operation, band } = entry;
  const ofFault = band && <Link to={({ toFault }) => toFault(band)}>{text}</Link>;
  return (
    <tr class={isAnchor ? `${source} anchor` : source}>
      <td class="number">{formatMoment(at, 4)}</td>
      <td class="log-node">{node ?? "–"}</td>
      <td class="log-kind">
        <span aria-hidden="true">{marks[source]}</span> {kind}
      </td>
      <td class="log-text">
        {operation === null ? (
          (ofFault ?? text)
        ) : (
          <OperationLink index={operation}>{text}</OperationLink>
        )}
      </td>
    </tr>
  );
}

/** Describes how reliable the order of the lines is. */
function clockNotes(sources: readonly NodeLines[]): string[] {
  const notes = Object.entries(alignments).flatMap(([alignment, text]) => {
    const names = sources.filter(({ log }) => log.alignment === alignment).map(({ node }) => node);
    const isNeeded = names.length > 0 && alignment !== "absent";
    return isNeeded ? `Log lines of ${names.join(", ")}: ${text}.` : [];
  });
  return sources.some(({ traced }) => traced) ? ["Traces use the run's clock.", ...notes] : notes;
}

/** The tail of each log. Space for each node is reserved in advance. */
function FullLogs({ view, logs }: { view: ViewModel; logs: LogTexts | null }): VNode {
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
