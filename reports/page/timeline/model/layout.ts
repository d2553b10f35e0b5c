import type { KubernetesLane } from "../../../kubernetes/kubernetes-view.ts";
import { type FaultBand, stacked } from "../../../nodes/fault-bands.ts";
import type { ViewModel } from "../../../view-model.ts";
import type { Viewport } from "./viewport.ts";

// The timeline's layout in CSS pixels, shared by drawing and hit testing.

/** The width of the column of row names, to the left of the time axis. */
export const gutter = 100;
export const axisHeight = 22;
const leaderRowHeight = 16;
const faultRowHeight = 18;
const nodeRowHeight = 30;
const slimRowHeight = 18;
const markedRowHeight = 26;
const headingHeight = 16;
/** With more nodes, the rows are slim unless they have to show commit indexes. */
const tallRowsMax = 7;
const messageGap = 12;
const groupGap = 10;
const lanesHeightAimed = 340;

export type Row = { readonly top: number; readonly height: number };

export type Layout = {
  readonly height: number;
  /** Null for a load without phases. */
  readonly phaseRow: Row | null;
  /** Labels of leader changes; null when none is known. */
  readonly leaderRow: Row | null;
  readonly faultRows: readonly (Row & { readonly kind: string; readonly bands: FaultBand[] })[];
  /** One row for each shard or role that has its own leader. */
  readonly electorateRows: readonly Row[];
  readonly headings: readonly (Row & { readonly text: string })[];
  readonly nodeRows: readonly Row[];
  readonly kubernetesRows: readonly (Row & KubernetesLane)[];
  /** The area of all client lanes. */
  readonly lanes: Row;
  readonly laneHeight: number;
};

export function layOut(view: ViewModel, hasLeaders: boolean): Layout {
  let top = axisHeight;
  const nextRow = (height: number, gap = 0): Row => {
    const row = { top, height };
    top += height + gap;
    return row;
  };
  const headings: Layout["headings"][number][] = [];
  const addHeading = (text: string) => headings.push({ ...nextRow(headingHeight), text });
  const phaseRow = view.phases.length > 0 ? nextRow(faultRowHeight) : null;
  const leaderRow = hasLeaders ? nextRow(leaderRowHeight) : null;
  const kinds = [...new Set(view.bands.map(({ kind }) => kind))].sort();
  const faultRows = kinds.flatMap((kind) => {
    const rows = stacked(view.bands.filter((band) => band.kind === kind));
    return rows.map((bands) => ({ ...nextRow(faultRowHeight), kind, bands }));
  });
  top += faultRows.length > 0 ? groupGap : 0;
  const kubernetesRows = (view.kubernetes?.lanes ?? []).map((lane) => {
    if (lane.heading !== headings.at(-1)?.text) addHeading(lane.heading);
    const isTall = lane.spans.length > 0 && lane.marks.length > 0;
    return { ...nextRow(isTall ? markedRowHeight : slimRowHeight), ...lane };
  });
  if (view.electorates.length > 0) addHeading("leaders");
  const electorateRows = view.electorates.map(() => nextRow(slimRowHeight));
  const isSlim = view.nodes.length > tallRowsMax && !view.evidence.hasTraces;
  // Message arrows need space between the rows, and messages exist only in traced runs, around anomalies.
  const gap = view.focuses.length > 0 && view.evidence.hasTraces ? messageGap : 0;
  const nodeRows = view.nodes.map(({ heading = "nodes" }) => {
    if (heading !== (headings.at(-1)?.text ?? "nodes")) addHeading(heading);
    return nextRow(isSlim ? slimRowHeight : nodeRowHeight, gap);
  });
  top += nodeRows.length > 0 ? groupGap : 0;
  const count = Math.max(1, view.laneCount);
  const laneHeight = Math.max(6, Math.min(20, Math.floor(lanesHeightAimed / count)));
  const lanes = { top, height: count * laneHeight };
  const height = top + lanes.height + 4;
  return {
    height,
    phaseRow,
    leaderRow,
    faultRows,
    electorateRows,
    headings,
    nodeRows,
    kubernetesRows,
    lanes,
    laneHeight,
  };
}

export function toX(ns: number, view: Viewport, width: number): number {
  return gutter + ((ns - view.from) / (view.to - view.from)) * (width - gutter);
}

export function toTime(x: number, view: Viewport, width: number): number {
  return view.from + ((x - gutter) / (width - gutter)) * (view.to - view.from);
}
