import type { VNode } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import uPlot from "uplot";
import { type FaultBand, stacked } from "../../nodes/fault-bands.ts";
import type { Phase } from "../../operations/load-structure.ts";
import { isOnPaper, paperWidth } from "../shared/print-mode.ts";
import type { Viewport } from "../timeline/model/viewport.ts";
import { onPaletteChange, type Palette, readPalette } from "../timeline/palette.ts";
import { faultLines, type Pointed, Tooltip } from "../timeline/pointing.tsx";
import type { PlotColumns } from "./plot-data.ts";

/** The time range that all plots show, and how to change it. */
export type PlotWindow = {
  readonly shown: Viewport;
  /** The timeline's range, which is marked if it covers only part of the plot. */
  readonly marked: Viewport;
  readonly show: (window: Viewport) => void;
  readonly showFault: (band: FaultBand) => void;
};

export type PlotProps = {
  readonly title: string;
  /** A note for the reader, or null until it is known. Space for its line is reserved. */
  readonly note?: string | null;
  /** Called when the plot first approaches the viewport, and may take a few milliseconds. Null until there is data. */
  readonly columns: (() => PlotColumns) | null;
  readonly lines: (palette: Palette) => readonly uPlot.Series[];
  readonly scale: "log" | "from-zero" | "free";
  readonly height: number;
  readonly bands: readonly FaultBand[];
  readonly phases: readonly Phase[];
  readonly window: PlotWindow;
  readonly figure?: (value: number) => string;
  /** Draws shapes that uPlot does not support over the plot. */
  readonly overlay?: (plot: uPlot, palette: Palette) => void;
};

/** Room for the legend below. */
const legendHeight = 30;
/** A plot renders when it is this close to the viewport. */
const nearPx = "600px";

/** A uPlot plot in reserved space. It is created when it approaches the viewport or is printed. */
export function Plot(props: PlotProps): VNode {
  const box = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | null>(null);
  const window = useRef(props.window);
  window.current = props.window;
  const [pointed, setPointed] = useState<Pointed | null>(null);
  const { columns } = props;
  useEffect(() => {
    const element = box.current;
    if (element === null || columns === null) return;
    let data: uPlot.AlignedData | null = null;
    const make = () => {
      data ??= aligned(columns());
      plot.current?.destroy();
      plot.current = drawn(element, options(props, widthOf(element), window), data, window.current);
      followFaults(plot.current, props.bands, window, setPointed);
    };
    const observer = new ResizeObserver(() =>
      plot.current?.setSize({ width: widthOf(element), height: props.height }),
    );
    observer.observe(element);
    const ends = [
      onceNear(element, () => plot.current === null && make()),
      onPaletteChange(() => (plot.current !== null || isOnPaper.get()) && make()),
      () => observer.disconnect(),
    ];
    return () => {
      for (const end of ends) end();
      plot.current?.destroy();
      plot.current = null;
    };
  }, [columns]);
  const { shown } = props.window;
  useEffect(() => {
    if (plot.current !== null) setWindow(plot.current, shown);
  }, [shown]);
  return (
    <figure>
      <figcaption>
        {props.title}
        {props.note !== undefined && <small> · {props.note ?? "…"}</small>}
      </figcaption>
      <div class="plot" ref={box} style={{ "--height": `${props.height + legendHeight}px` }} />
      {pointed && <Tooltip pointed={pointed} width={box.current?.clientWidth ?? 0} />}
    </figure>
  );
}

/** Names the faults under the pointer, and zooms to the latest of them on a click. uPlot swallows the click that ends a drag. */
function followFaults(
  plot: uPlot,
  bands: readonly FaultBand[],
  window: { readonly current: PlotWindow },
  setPointed: (pointed: Pointed | null) => void,
): void {
  const { over } = plot;
  const bandsAt = ({ offsetX }: MouseEvent) => {
    const nsAt = (x: number) => plot.posToVal(x, "x") * 1e9;
    return bands.filter(({ from, to }) => from <= nsAt(offsetX + 2) && nsAt(offsetX - 2) <= to);
  };
  over.onmousemove = (event) => {
    const lines = bandsAt(event).flatMap(faultLines);
    const [x, y] = [over.offsetLeft + event.offsetX, over.offsetTop + event.offsetY + 24];
    setPointed(lines.length === 0 ? null : { x, y, lines, row: -1 });
  };
  over.onmouseleave = () => setPointed(null);
  over.onclick = (event) => {
    const band = bandsAt(event).at(-1);
    if (band !== undefined) window.current.showFault(band);
  };
}

/** Draws synchronously. By default uPlot draws in a microtask, which is too late for printing. */
function drawn(
  box: HTMLElement,
  settings: uPlot.Options,
  data: uPlot.AlignedData,
  { shown }: PlotWindow,
): uPlot {
  return new uPlot(settings, data, (plot, init) => {
    box.append(plot.root);
    plot.batch(() => {
      init();
      setWindow(plot, shown);
    });
  });
}

function widthOf(box: HTMLElement): number {
  return isOnPaper.get() ? paperWidth : box.clientWidth;
}

function setWindow(plot: uPlot, { from, to }: Viewport): void {
  plot.setScale("x", { min: from / 1e9, max: to / 1e9 });
}

function onceNear(element: HTMLElement, callback: () => void): () => void {
  const observer = new IntersectionObserver(
    (entries) => {
      if (!entries.some(({ isIntersecting }) => isIntersecting)) return;
      observer.disconnect();
      callback();
    },
    { rootMargin: nearPx },
  );
  observer.observe(element);
  return () => observer.disconnect();
}

function aligned(columns: PlotColumns): uPlot.AlignedData {
  const [at = [], ...values] = columns.map((column) => [...column]);
  return [at.map((second) => second ?? 0), ...values];
}

const scales: Readonly<Record<PlotProps["scale"], uPlot.Scale>> = {
  log: { distr: 3 },
  "from-zero": { range: (_, __, max) => [0, Math.max(1, max * 1.05)] },
  // A straight line at zero needs room on both sides.
  free: { range: (_, min, max) => [Math.min(min, -5) * 1.05, Math.max(max, 5) * 1.05] },
};

function options(
  props: PlotProps,
  width: number,
  window: { readonly current: PlotWindow },
): uPlot.Options {
  const palette = readPalette();
  const figure = props.figure ?? shortFigure;
  const value = (_: uPlot, number: number | null) => (number === null ? "–" : figure(number));
  const axis = {
    stroke: palette.muted,
    grid: { stroke: palette.line, width: 1 },
    ticks: { show: false },
  };
  return {
    width,
    height: props.height,
    cursor: { sync: { key: "run" }, drag: { x: true, y: false, setScale: false } },
    scales: { x: { time: false }, y: scales[props.scale] },
    axes: [
      { ...axis, size: 30, values: (_, ticks) => ticks.map((tick) => `${tick} s`) },
      {
        ...axis,
        size: 60,
        values: (_, ticks) => ticks.map((tick) => (tick === null ? "" : figure(tick))),
      },
    ],
    series: [
      { label: "time", value: (_, second) => (second === null ? "–" : `${second.toFixed(2)} s`) },
      ...props.lines(palette).map((line) => ({ points: lonely, ...line, value })),
    ],
    hooks: {
      drawClear: [(plot) => drawBands(plot, props.bands, palette)],
      drawAxes: [
        (plot) => drawMarked(plot, window.current.marked, palette),
        (plot) => drawPhases(plot, props.phases, palette),
      ],
      draw: [(plot) => props.overlay?.(plot, palette)],
      setSelect: [(plot) => onSelect(plot, window.current)],
    },
  };
}

/** A value without neighbours is not part of any line, so it is shown as a point. */
const lonely: uPlot.Series.Points = {
  show: true,
  size: 4,
  filter: ({ data }, series) => {
    const values = data[series] ?? [];
    const isThere = (place: number) => (values[place] ?? null) !== null;
    return [...values.keys()].filter(
      (place) => isThere(place) && !isThere(place - 1) && !isThere(place + 1),
    );
  },
};

/** Applies a range that was selected with the pointer to all views. */
function onSelect(plot: uPlot, window: PlotWindow): void {
  const { left, width } = plot.select;
  if (width < 4) return;
  const from = plot.posToVal(left, "x") * 1e9;
  const to = plot.posToVal(left + width, "x") * 1e9;
  plot.setSelect({ left: 0, top: 0, width: 0, height: 0 }, false);
  window.show({ from, to });
}

function shortFigure(value: number): string {
  const size = Math.abs(value);
  if (size >= 10_000) return `${Number((value / 1000).toPrecision(3))}k`;
  return String(Number(value.toPrecision(3)));
}

/** Draws two lines at the ends of the timeline's range. */
function drawMarked(plot: uPlot, { from, to }: Viewport, palette: Palette): void {
  const { left, top, width, height } = plot.bbox;
  const x = plot.valToPos(from / 1e9, "x", true);
  const end = plot.valToPos(to / 1e9, "x", true);
  if (x <= left + 1 && end >= left + width - 1) return;
  const line = Math.max(1, devicePixelRatio);
  plot.ctx.fillStyle = palette.ink;
  plot.ctx.globalAlpha = 0.12;
  plot.ctx.fillRect(x, top, Math.max(line, end - x), height);
  plot.ctx.globalAlpha = 0.7;
  for (const edge of [x, end]) plot.ctx.fillRect(Math.round(edge), top, line, height);
  plot.ctx.globalAlpha = 1;
}

/** Draws a line at each boundary, and the names in the margin above the plot, where they cover no data. */
function drawPhases(
  { ctx, bbox, valToPos }: uPlot,
  phases: readonly Phase[],
  palette: Palette,
): void {
  const ratio = devicePixelRatio;
  const [top, right] = [bbox.top - 13 * ratio, bbox.left + bbox.width];
  ctx.save();
  ctx.font = `${11 * ratio}px system-ui, sans-serif`;
  ctx.textAlign = "left";
  ctx.textBaseline = "top";
  ctx.fillStyle = palette.muted;
  for (const { name, from, to } of phases) {
    const [x = 0, end = 0] = [from, to].map((ns) => Math.round(valToPos(ns / 1e9, "x", true)));
    for (const edge of [x, end].filter((one) => one >= bbox.left && one <= right)) {
      ctx.fillRect(edge, top, ratio, bbox.top + bbox.height - top);
    }
    const start = Math.max(x, bbox.left) + 4 * ratio;
    if (start + ctx.measureText(name).width <= Math.min(end, right)) ctx.fillText(name, start, top);
  }
  ctx.restore();
}

function drawBands(plot: uPlot, bands: readonly FaultBand[], palette: Palette): void {
  const { left, top, width, height } = plot.bbox;
  plot.ctx.save();
  plot.ctx.beginPath();
  plot.ctx.rect(left, top, width, height);
  plot.ctx.clip();
  const stripe = 3 * devicePixelRatio;
  for (const [place, row] of stacked(bands).entries()) {
    for (const { kind, from, to } of row) {
      const x = plot.valToPos(from / 1e9, "x", true);
      const end = plot.valToPos(to / 1e9, "x", true);
      plot.ctx.fillStyle = palette.fault(kind);
      plot.ctx.globalAlpha = 0.12;
      plot.ctx.fillRect(x, top, end - x, height);
      plot.ctx.globalAlpha = 0.9;
      plot.ctx.fillRect(x, top + place * (stripe + 1), end - x, stripe);
    }
  }
  plot.ctx.restore();
}
