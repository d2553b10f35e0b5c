import type { FaultBand } from "../../../nodes/fault-bands.ts";
import type { Filter } from "../../filter/filter.ts";
import { firstEndingAt } from "../lanes/lane-summary.ts";
import { coreStretch, homeOf } from "./opening-view.ts";
import { markedNow, type Timeline } from "./timeline-model.ts";
import type { LogView, Sort, TimelineState } from "./timeline-state.ts";
import { between, frame, pan, type Viewport, zoom } from "./viewport.ts";

/** All actions that a reader can perform on the timeline, with any input device. */
export type Moves = {
  readonly show: (viewport: Viewport) => void;
  /** Pans by a share of the visible range, to the right if positive. */
  readonly move: (share: number) => void;
  /** A factor below 1 zooms in. The anchor defaults to the middle. */
  readonly scale: (factor: number, anchor?: number) => void;
  readonly fit: () => void;
  /** Shows the anomaly, and selects its operation that cannot be ordered. */
  readonly jump: () => void;
  /** Selects an operation, and keeps the visible range. */
  readonly select: (index: number | null) => void;
  /** Selects an operation and brings it into view. */
  readonly reveal: (index: number | null) => void;
  readonly zoomToFault: (band: FaultBand) => void;
  /** Moves the merged log to a node's lines at a moment. */
  readonly pointLog: (at: number, node: string | null) => void;
  readonly filterLog: (change: Partial<LogView>) => void;
  /** Selects the next or previous operation in the same lane. */
  readonly step: (by: 1 | -1) => void;
  /** Selects the next or previous operation that matches the filter, in call order. */
  readonly stepMatch: (by: 1 | -1) => void;
  readonly filter: (change: Partial<Filter>) => void;
  /** Selects a time range (a "stretch"), or clears it. */
  readonly mark: (stretch: Viewport | null) => void;
  readonly zoomToStretch: () => void;
  readonly sort: (sort: Sort) => void;
  readonly showAnomaly: (position: number) => void;
  /** Clears the selected range, or the selected operation if there is no range. */
  readonly escape: () => void;
};

/** Shown on both sides of an anomaly that has a moment and no operations. */
const momentNs = 0.5e9;

export function movesOf(timeline: Timeline): Moves {
  const { state, data } = timeline;
  const { endNs } = data.view;
  const change = (part: Partial<TimelineState>) =>
    state.set({ ...state.get(), section: null, ...part });
  const view = () => state.get().viewport;
  const reveal = (index: number | null) =>
    change({ selected: index, ...revealed(timeline, index) });
  return {
    show: (viewport) => change({ viewport }),
    move: (share) => change({ viewport: pan(view(), share * spanOf(view()), endNs) }),
    scale: (factor, anchor) => {
      const around = anchor ?? (view().from + view().to) / 2;
      change({ viewport: zoom(view(), factor, around, endNs) });
    },
    fit: () => change({ viewport: { from: 0, to: endNs } }),
    jump: () => {
      const core = coreStretch(data.view.focuses[state.get().anomaly]);
      if (core === null) return;
      const around = core.from === core.to ? momentNs : 0;
      const viewport = frame(core.from - around, core.to + around, endNs);
      change({ viewport, selected: markedNow(timeline)[0] ?? null });
    },
    select: (selected) => change({ selected }),
    reveal,
    zoomToFault: (band) => change(zoomedToFault(timeline, band)),
    pointLog: (at, node) => change(logAt(timeline, at, node)),
    filterLog: (part) => change({ log: { ...state.get().log, ...part }, section: "logs" }),
    step: (by) => reveal(neighbour(timeline, by)),
    stepMatch: (by) => {
      const index = nextMatch(timeline, by);
      if (index !== null) reveal(index);
    },
    filter: (part) => change({ filter: { ...state.get().filter, ...part } }),
    mark: (stretch) => change({ stretch }),
    zoomToStretch: () => {
      const { stretch } = state.get();
      if (stretch !== null) change({ viewport: between(stretch.from, stretch.to, endNs) });
    },
    sort: (sort) => change({ sort }),
    showAnomaly: (anomaly) => change({ ...openedAt(timeline, anomaly), section: "anomaly" }),
    escape: () => {
      if (state.get().stretch !== null) change({ stretch: null });
      else change({ selected: null });
    },
  };
}

function spanOf({ from, to }: Viewport): number {
  return to - from;
}

type Change = Partial<TimelineState>;

/** The timeline and the log follow the anomaly. */
export function openedAt({ state, data }: Timeline, anomaly: number): Change {
  const log = { ...state.get().log, at: null, nodes: null };
  return { anomaly, viewport: homeOf(data.view, anomaly), log };
}

/** Drops the log's search, which could hide the lines of that moment. */
export function logAt({ state }: Timeline, at: number, node: string | null): Change {
  const nodes = node === null ? null : [node];
  return { log: { ...state.get().log, at: Math.floor(at), nodes, text: "" } };
}

export function zoomedToFault(timeline: Timeline, { from, to }: FaultBand): Change {
  const viewport = frame(from, Math.max(to, from + momentNs), timeline.data.view.endNs);
  return { viewport, ...logAt(timeline, from, null) };
}

/** Returns a viewport that shows the operation, or no change if it is already visible. */
export function revealed({ state, data }: Timeline, index: number | null): Change {
  const { table, view } = data;
  const row = index === null ? -1 : table.rowOf(index);
  if (row === -1) return {};
  const call = table.call[row] as number;
  const end = Math.min(view.endNs, table.endOf(row));
  const { from, to } = state.get().viewport;
  const isInside = call >= from && end <= to;
  const isWideEnough = (to - from) / 400 < end - call;
  if (isInside && isWideEnough) return {};
  // For an operation that never completed, show its beginning.
  const until = table.endOf(row) === Infinity ? Math.min(end, call + 50e6) : end;
  return { viewport: frame(call, until, view.endNs) };
}

function neighbour({ state, data }: Timeline, by: 1 | -1): number | null {
  const { table } = data;
  const { selected, viewport } = state.get();
  const chosen = selected === null ? -1 : table.rowOf(selected);
  const rows = table.laneRows(chosen === -1 ? 0 : (table.lane[chosen] as number));
  const first = firstEndingAt(table, rows, chosen === -1 ? viewport.from : 0);
  const position = chosen === -1 ? first : rows.indexOf(chosen) + by;
  const row = rows[Math.max(0, Math.min(rows.length - 1, position))];
  return row === undefined ? null : (table.index[row] as number);
}

/** Searches from the selected operation, or failing that from the left edge of the viewport. Wraps around at the end. */
function nextMatch({ state, data, matches }: Timeline, by: 1 | -1): number | null {
  const { table } = data;
  const { mask } = matches.get();
  const { selected, viewport } = state.get();
  const chosen = selected === null ? -1 : table.rowOf(selected);
  const start = chosen === -1 ? table.firstCallAt(viewport.from) - (by === 1 ? 1 : 0) : chosen;
  for (let steps = 1; steps <= table.size; steps++) {
    const row = (((start + by * steps) % table.size) + table.size) % table.size;
    if (mask === null || mask[row] === 1) return table.index[row] as number;
  }
  return null;
}
