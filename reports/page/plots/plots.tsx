import type { VNode } from "preact";
import { useMemo, useRef } from "preact/hooks";
import type uPlot from "uplot";
import { formatCount, outcomeTitles } from "../../wording/describe.ts";
import { useObserved, useSettled } from "../shared/observable.ts";
import type { PageData } from "../shared/page-data.ts";
import { Section } from "../shared/table.tsx";
import type { Timeline } from "../timeline/model/timeline-model.ts";
import type { Moves } from "../timeline/model/timeline-moves.ts";
import { type Viewport, zoom } from "../timeline/model/viewport.ts";
import type { Palette } from "../timeline/palette.ts";
import { Plot, type PlotWindow } from "./plot.tsx";
import {
  clockColumns,
  lagColumns,
  type Sample,
  sampleLatency,
  scatterColumns,
} from "./plot-data.ts";
import { drawScatter } from "./scatter.ts";

/** About as many points as are distinguishable and can be rendered in a few milliseconds. */
const scatterMax = 12_000;

type Props = { readonly timeline: Timeline; readonly moves: Moves };

/** The plots follow the timeline once it has been still for this long. */
const settleMs = 150;

/** Latency, rate, and what the nodes' traces say of clocks and logs, with the faults behind them. */
export function Plots({ timeline, moves }: Props): VNode {
  const { data } = timeline;
  const { view } = data;
  const isRun = view.history === undefined;
  const { at, latency, rate, open } = view.series;
  const { viewport } = useSettled(timeline.state, settleMs);
  const isWhole = useObserved(
    timeline.state,
    (now) => now.viewport.from <= 0 && now.viewport.to >= view.endNs,
  );
  const dragged = useRef<Viewport | null>(null);
  const window: PlotWindow = {
    // A range that was selected with the pointer is not widened.
    shown: viewport === dragged.current ? viewport : widened(viewport, view),
    marked: viewport,
    show: (stretch) => {
      dragged.current = stretch;
      moves.show(stretch);
    },
    showFault: moves.zoomToFault,
  };
  const common = { bands: view.bands, phases: view.phases, window };
  const fixed = useMemo(
    () => ({
      quantiles: () => [at, latency.median, latency.p95, latency.p99, latency.max],
      rate: () => [at, rate.ok, rate.fail, rate.info],
      open: () => [at, open],
    }),
    [view],
  );
  const ofChecks = useMemo(
    () =>
      view.result.checks
        .flatMap(({ plots = [] }) => plots)
        .map(({ startNs, stepNs, values, ...names }) => ({
          ...names,
          columns: () => [values.map((_, step) => (startNs + step * stepNs) / 1e9), values],
        })),
    [view],
  );
  return (
    <Section id="plots" title={isRun ? "Latency, rate, clocks and logs" : "Latency and rate"}>
      <p class="hint">
        The plots follow the timeline's visible range, with a margin if that range is short. Drag
        over a plot to select another time range, or click a fault to zoom to it.{" "}
        <button type="button" disabled={isWhole} onClick={moves.fit}>
          {isRun ? "Whole run" : "Whole history"}
        </button>
      </p>
      <Scatter data={data} {...common} />
      <Plot
        {...common}
        title="Latency quantiles of successful operations (ms, log scale)"
        columns={fixed.quantiles}
        scale="log"
        height={190}
        lines={(palette) => [
          { label: "median", stroke: palette.ok, width: 2 },
          { label: "p95", stroke: palette.info, width: 1.5, dash: [6, 3] },
          { label: "p99", stroke: palette.fault("partition"), width: 1.2, dash: [3, 2] },
          { label: "max", stroke: palette.muted, width: 1, dash: [2, 3] },
        ]}
      />
      <Plot
        {...common}
        title="Throughput by outcome (operations per second)"
        {...(rate.ok.includes(null) && { note: "a gap means that the clients sent nothing" })}
        columns={fixed.rate}
        scale="from-zero"
        height={160}
        lines={(palette) => [
          { label: "ok", stroke: palette.ok, width: 2 },
          { label: outcomeTitles.fail, stroke: palette.fail, width: 1.5, dash: [6, 3] },
          { label: "unknown", stroke: palette.info, width: 1.5, dash: [2, 3] },
        ]}
      />
      <Plot
        {...common}
        title="Operations in flight"
        columns={fixed.open}
        scale="from-zero"
        height={130}
        lines={(palette) => [{ label: "open", stroke: palette.ok, width: 1.5 }]}
      />
      {ofChecks.map(({ label, ...plot }) => (
        <Plot
          {...common}
          {...plot}
          key={plot.title}
          scale="from-zero"
          height={130}
          lines={(palette) => [{ label, stroke: palette.ok, width: 1.5 }]}
        />
      ))}
      {hasNodePlots(view) && <NodePlots data={data} {...common} />}
    </Section>
  );
}

/** A single node that traced no state of its own has nothing to plot. */
function hasNodePlots({ nodes }: PageData["view"]): boolean {
  return nodes.length > 1
    ? nodes.some(({ roles }) => roles.length > 0)
    : nodes.some(({ commits }) => commits.length > 0);
}

/** A plot of rates or quantiles needs at least this many steps to be meaningful. */
const stepsMin = 24;

function widened(viewport: Viewport, { series, endNs }: PageData["view"]): Viewport {
  const [first = 0, second = 0] = series.at;
  const span = Math.min(endNs, stepsMin * (second - first) * 1e9);
  const { from, to } = viewport;
  return to - from >= span ? viewport : zoom(viewport, span / (to - from), (from + to) / 2, endNs);
}

type Common = Pick<Parameters<typeof Plot>[0], "bands" | "phases" | "window">;

function Scatter({ data, ...common }: Common & { readonly data: PageData }): VNode {
  const { table, isRead } = data;
  const sample = useMemo(() => (isRead ? sampleLatency(table, scatterMax) : null), [table, isRead]);
  const columns = useMemo(
    () => (sample === null ? null : () => scatterColumns(table, sample)),
    [table, sample],
  );
  return (
    <Plot
      {...common}
      title="Latency of each operation (ms, log scale)"
      note={sample === null ? null : shareOf(sample)}
      columns={columns}
      scale="log"
      height={230}
      overlay={drawScatter}
      lines={(palette) => [
        { label: "● ok", stroke: palette.ok, ...unlined },
        { label: `□ ${outcomeTitles.fail}`, stroke: palette.fail, ...unlined },
        { label: "▲ unknown", stroke: palette.info, ...unlined },
      ]}
    />
  );
}

/** `drawScatter` draws the points of these series. */
const unlined: uPlot.Series = { paths: () => null, points: { show: false } };

function shareOf({ rows, answered }: Sample): string {
  const drawn = formatCount(rows.length);
  return rows.length === answered
    ? `all ${drawn} completed`
    : `${drawn} of ${formatCount(answered)} completed: the slowest, and an even sample of the rest`;
}

/** Plots from the nodes' traces. Their space is reserved until the traces are loaded. */
function NodePlots({ data, ...common }: Common & { readonly data: PageData }): VNode {
  const { view, inside } = data;
  const clocks = useMemo(
    () => (inside === null ? null : () => clockColumns(inside)),
    [inside], //
  );
  const lags = useMemo(
    () => (inside === null ? null : () => lagColumns(inside, view.nodes, view.endNs)),
    [inside, view],
  );
  const lines = (palette: Palette) =>
    view.result.nodes.map((node, place) => nodeLine(node, place, palette));
  return (
    <>
      <Plot
        {...common}
        title="Clock offset of each node, from its trace (ms)"
        columns={clocks}
        scale="free"
        height={160}
        lines={(palette) =>
          lines(palette).map((line) => ({ ...line, spanGaps: true, points: { show: false } }))
        }
      />
      {/* A single node has no lag to plot. */}
      {view.nodes.length > 1 && (
        <Plot
          {...common}
          title="Replication lag of each node (log entries behind the leader)"
          columns={lags}
          scale="from-zero"
          height={160}
          lines={lines}
        />
      )}
    </>
  );
}

const dashes: readonly number[][] = [[], [6, 3], [2, 3], [8, 3, 2, 3], [12, 3], [1, 2], [4, 4]];

function nodeLine(node: string, place: number, palette: Palette): uPlot.Series {
  const { ok, info, fail, ink, fault } = palette;
  const colours = [ok, info, fault("partition"), fault("pause"), fail, fault("clock"), ink];
  // When the colours repeat, the dashes shift, so that every node has its own combination.
  const dash = dashes[(place + Math.floor(place / colours.length)) % dashes.length] ?? [];
  const stroke = colours[place % colours.length] ?? ink;
  return { label: node, stroke, width: 1.5, ...(dash.length > 0 && { dash }) };
}
