import type { FaultBand } from "../../../nodes/fault-bands.ts";
import type { ViewModel } from "../../../view-model.ts";
import type { Viewport } from "./viewport.ts";

// The timeline's layout in CSS pixels, shared by drawing and hit testing.

export const gutter = 100;
export const axisHeight = 22;
const leaderRowHeight = 16;
const faultRowHeight = 18;
const nodeRowHeight = 30;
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
  readonly nodeRows: readonly Row[];
  readonly lanes: Row;
  readonly laneHeight: number;
};

export function layOut(view: ViewModel, hasLeaders: boolean): Layout {
  let top = axisHeight;
  const phaseRow = view.phases.length > 0 ? { top, height: faultRowHeight } : null;
  top += phaseRow?.height ?? 0;
  const leaderRow = hasLeaders ? { top, height: leaderRowHeight } : null;
  top += leaderRow?.height ?? 0;
  const kinds = [...new Set(view.bands.map(({ kind }) => kind))].sort();
  const faultRows = kinds.map((kind) => {
    const row = {
      top,
      height: faultRowHeight,
      kind,
      bands: view.bands.filter((band) => band.kind === kind),
    };
    top += faultRowHeight;
    return row;
  });
  top += faultRows.length > 0 ? groupGap : 0;
  // Message arrows need space between the rows, and messages exist only around anomalies.
  const gap = view.focuses.length > 0 ? messageGap : 0;
  const nodeRows = view.nodes.map(() => {
    const row = { top, height: nodeRowHeight };
    top += nodeRowHeight + gap;
    return row;
  });
  top += nodeRows.length > 0 ? groupGap : 0;
  const count = Math.max(1, view.laneCount);
  const laneHeight = Math.max(6, Math.min(20, Math.floor(lanesHeightAimed / count)));
  const lanes = { top, height: count * laneHeight };
  const height = top + lanes.height + 4;
  return { height, phaseRow, leaderRow, faultRows, nodeRows, lanes, laneHeight };
}

export function toX(ns: number, view: Viewport, width: number): number {
  return gutter + ((ns - view.from) / (view.to - view.from)) * (width - gutter);
}

export function toTime(x: number, view: Viewport, width: number): number {
  return view.from + ((x - gutter) / (width - gutter)) * (view.to - view.from);
}
