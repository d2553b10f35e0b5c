import { clientName, isByPosition } from "../../../wording/notation.ts";
import { axisHeight, gutter, type Row, toX } from "../model/layout.ts";
import type { Scene } from "../model/scene.ts";
import { fit, measure } from "./draw-marks.ts";
import { laneNames } from "./lane-name.ts";

const labelGap = 6;

export function drawAxis(context: CanvasRenderingContext2D, scene: Scene): void {
  const { viewport, width, layout, palette } = scene;
  const seconds = (viewport.to - viewport.from) / 1e9;
  const stepMin = isByPosition() ? 1 : 0;
  const step = Math.max(stepMin, niceStep(seconds / Math.max(2, (width - gutter) / 110)));
  const decimals = Math.max(0, Math.min(6, -Math.floor(Math.log10(step))));
  const first = Math.ceil(viewport.from / 1e9 / step);
  const last = Math.floor(viewport.to / 1e9 / step);
  context.textAlign = "center";
  let free = gutter;
  for (let tick = first; tick <= last; tick++) {
    const x = Math.round(toX(tick * step * 1e9, viewport, width));
    context.fillStyle = palette.line;
    context.fillRect(x, axisHeight - 4, 1, layout.height);
    context.fillStyle = palette.muted;
    const text = `${(tick * step).toFixed(decimals)}${isByPosition() ? "" : " s"}`;
    const half = context.measureText(text).width / 2;
    const middle = Math.max(gutter + half, Math.min(width - half, x));
    // Long labels at the edge are pushed inwards. Skip a label instead of overlapping two.
    if (middle - half < free) continue;
    free = middle + half + labelGap;
    context.fillText(text, middle, axisHeight / 2 - 1);
  }
}

/** 1, 2 or 5 times a power of ten, at least `atLeast`. */
function niceStep(atLeast: number): number {
  const power = 10 ** Math.floor(Math.log10(atLeast));
  return ([1, 2, 5].find((digit) => digit * power >= atLeast) ?? 10) * power;
}

/**
 * Draws the name of each row in the gutter, the column to the left of the timeline. An electorate is a shard or role with its own
 * leader.
 */
export function drawGutter(context: CanvasRenderingContext2D, scene: Scene): void {
  const { layout, palette, view } = scene;
  context.textAlign = "right";
  context.fillStyle = palette.muted;
  const right = gutter - 8;
  const room = gutter - 12;
  if (isByPosition()) context.fillText("position", right, axisHeight / 2 - 1);
  const { phaseRow } = layout;
  const label = (row: Row, text = "") =>
    context.fillText(fit(context, text, room), right, row.top + row.height / 2);
  if (phaseRow !== null) label(phaseRow, "phase");
  for (const row of layout.faultRows) label(row, row.kind);
  // Long names of shards and Services tend to differ at the end.
  const labelEnd = (row: Row, name = "") =>
    label(row, measure(context, name) <= room ? name : `…${name.slice(-11)}`);
  for (const row of layout.kubernetesRows) labelEnd(row, row.name);
  for (const [position, row] of layout.electorateRows.entries()) {
    labelEnd(row, view.electorates[position]?.name);
  }
  for (const [position, row] of layout.nodeRows.entries()) {
    const { node, zone } = view.nodes[position] ?? {};
    const texts = zone === undefined ? [] : [`${node} · zone ${zone}`, `${node} · ${zone}`];
    label(row, texts.find((text) => measure(context, text) <= room) ?? node);
  }
  drawLaneNames(context, scene, { right, room });
}

export function drawHeadings(context: CanvasRenderingContext2D, scene: Scene): void {
  context.save();
  context.font = `bold ${context.font}`;
  context.textAlign = "left";
  for (const { top, height, text } of scene.layout.headings) {
    context.fillStyle = scene.palette.panel;
    context.fillRect(0, top, context.measureText(text).width + 2 * labelGap, height);
    context.fillStyle = scene.palette.ink;
    context.fillText(text, labelGap, top + height / 2 + 1);
  }
  context.restore();
}

/** Height of a name. */
const namePx = 12;

/** Labels the anomaly's lanes first, with their letters, and then as many other lanes as fit. */
function drawLaneNames(
  context: CanvasRenderingContext2D,
  { layout, table, view, viewport, lettered, palette }: Scene,
  { right, room }: { readonly right: number; readonly room: number },
): void {
  const middleOf = (lane: number) => layout.lanes.top + (lane + 0.5) * layout.laneHeight;
  const taken: number[] = [];
  const plain = context.font;
  context.font = `bold ${plain}`;
  context.fillStyle = palette.culprit;
  for (const [lane, { letters, process }] of [...lanesOf(lettered, table)].sort(byLane)) {
    // If two labels are close, the lower label moves down.
    const y = Math.max(middleOf(lane), (taken.at(-1) ?? 0) + namePx);
    taken.push(y);
    const client = clientName(process);
    const text = [
      `${letters} ${view.groups[process] ?? "client"} ${client}`,
      `${letters} c. ${client}`,
      letters,
    ].find((one) => context.measureText(one).width <= room);
    if (text !== undefined) context.fillText(text, right, y);
  }
  context.font = plain;
  context.fillStyle = palette.muted;
  const every = Math.ceil(namePx / layout.laneHeight);
  for (let lane = 0; lane < view.laneCount; lane += every) {
    const y = middleOf(lane);
    if (taken.some((other) => Math.abs(other - y) < namePx)) continue;
    const names = laneNames(table, lane, viewport, view.groups);
    const text = names.find((one) => measure(context, one) <= room);
    context.fillText(text ?? fit(context, names.at(-1) ?? "", room), right, y);
  }
}

type LaneLetters = Map<number, { letters: string; process: number }>;

const byLane = ([a]: [number, unknown], [b]: [number, unknown]) => a - b;

function lanesOf(lettered: Scene["lettered"], table: Scene["table"]): LaneLetters {
  const lanes: LaneLetters = new Map();
  for (const { row, letter, process } of lettered) {
    const lane = table.lane[row] as number;
    lanes.set(lane, { process, letters: `${lanes.get(lane)?.letters ?? ""}${letter}` });
  }
  return lanes;
}
