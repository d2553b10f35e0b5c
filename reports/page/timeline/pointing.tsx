import type { VNode } from "preact";
import type { KubernetesLane } from "../../kubernetes/kubernetes-view.ts";
import { type FaultBand, formatTimes } from "../../nodes/fault-bands.ts";
import { nodeTitle } from "../../nodes/group-nodes.ts";
import { type NodeLane, roleName } from "../../nodes/node-lanes.ts";
import { type Inside, insideLines } from "../../nodes/recordings.ts";
import type { Groups } from "../../operations/load-structure.ts";
import type { LaidOperation } from "../../operations/operation.ts";
import {
  describeCall,
  describeResult,
  formatMoment,
  formatTook,
  outcomeName,
  resultOf,
  truncated,
} from "../../wording/describe.ts";
import { clientName, isByPosition } from "../../wording/notation.ts";
import { messageAt } from "./draw/draw-messages.ts";
import { firstEndingAt } from "./lanes/lane-summary.ts";
import { type Row, toTime, toX } from "./model/layout.ts";
import type { Scene } from "./model/scene.ts";

// Hit testing and tooltips for the timeline. A "reach" is how far from a target the pointer may be. An electorate is a group of
// nodes with its own leader, such as a shard. `mask` has a 1 for each operation that matches the filter.

/** What is under the pointer. */
export type Pointed = {
  readonly x: number;
  readonly y: number;
  readonly lines: readonly string[];
  /** The table row, or -1 if the target is not an operation. */
  readonly row: number;
  readonly band?: FaultBand;
  /** Whose log a click chooses. Null for a lane that stands for several nodes. */
  readonly node?: string | null;
};

const reachPx = 3;
const markReachPx = 5;
const marksMax = 5;

export type Where = Pick<
  Scene,
  "view" | "table" | "inside" | "leaders" | "layout" | "viewport" | "width" | "mask" | "isHidden"
> & {
  /** The anomaly's rows, which take priority if several rows are in reach. */
  readonly markedRows: ReadonlySet<number>;
};

/** The operation, fault, node or change of leader at a point of the timeline, or null. */
export function pointAt(
  point: { readonly x: number; readonly y: number },
  where: Where,
): Pointed | null {
  const { layout, view, viewport, width } = where;
  const at = toTime(point.x, viewport, width);
  const reachNs = toTime(point.x + reachPx, viewport, width) - at;
  const isIn = (row: Row) => point.y >= row.top && point.y < row.top + row.height;
  const lines = (said: readonly string[]) => ({ ...point, lines: said, row: -1 });
  if (isIn(layout.lanes)) {
    const lane = Math.floor((point.y - layout.lanes.top) / layout.laneHeight);
    const row = nearest(lane, point.x, where);
    if (row === -1) return null;
    return { ...point, row, lines: operationLines(where.table.at(row), where.view.groups) };
  }
  if (layout.leaderRow !== null && isIn(layout.leaderRow)) {
    const change = where.leaders.findLast(
      (one) => toX(one.at, viewport, width) <= point.x + reachPx,
    );
    return change === undefined
      ? null
      : lines([change.label, `since ${formatMoment(change.at, 3)}`]);
  }
  if (layout.phaseRow !== null && isIn(layout.phaseRow)) {
    const phase = view.phases.find(({ from, to }) => from <= at && at <= to);
    return phase === undefined
      ? null
      : lines([`phase ${phase.name}`, `${formatMoment(phase.from)} to ${formatMoment(phase.to)}`]);
  }
  const band = layout.faultRows
    .find(isIn)
    ?.bands.findLast(({ from, to }) => from - reachNs <= at && at <= to + reachNs);
  if (band !== undefined) return { ...lines(faultLines(band)), band };
  const electorate = view.electorates[layout.electorateRows.findIndex(isIn)];
  if (electorate !== undefined) {
    const members = electorate.members.flatMap((one) =>
      roleLines(one, at).map((role) => `${one.node}: ${role}`),
    );
    return { ...lines([electorate.name, ...members, formatMoment(at, 3)]), node: null };
  }
  const row = layout.kubernetesRows.find(isIn);
  const said = row && kubernetesLines(row, at, toTime(point.x + markReachPx, viewport, width) - at);
  const node = view.result.nodes.find((name) => name === row?.name) ?? null;
  if (said !== undefined) return said.length === 0 ? null : { ...lines(said), node };
  const message = messageAt(point, where);
  if (message !== null) return lines(message);
  const lane = view.nodes[layout.nodeRows.findIndex(isIn)];
  return lane === undefined
    ? null
    : { ...lines(nodeLines(lane, where.inside, at)), node: lane.node };
}

export function faultLines(band: FaultBand): string[] {
  const seen = { true: "took effect", false: "had no effect", null: "not verified" };
  return [band.label, `${band.id}, ${formatTimes(band)}, ${seen[`${band.effective}`]}`];
}

/** Tooltip lines for the state of a Service or pod at a time, and for the marks within reach. */
function kubernetesLines({ spans, marks }: KubernetesLane, at: number, reachNs: number): string[] {
  const span = spans.findLast(({ from, to }) => from <= at && at <= to);
  const near = marks.filter((mark) => Math.abs(mark.at - at) <= reachNs);
  const shown = near.slice(0, marksMax).sort((a, b) => a.at - b.at);
  return [
    ...(span ? [span.text, `${formatMoment(span.from)} to ${formatMoment(span.to)}`] : []),
    ...shown.map((mark) => `${formatMoment(mark.at)} · ${mark.text}`),
    ...(near.length > marksMax ? [`and ${near.length - marksMax} more`] : []),
  ];
}

/** The row at `x` of a lane, or -1; narrow ones can be hit within a few pixels. */
function nearest(lane: number, x: number, where: Where): number {
  const { table, view, viewport, width, mask, isHidden, markedRows } = where;
  const rows = table.laneRows(lane);
  let best = -1;
  let bestScore = Infinity;
  const first = firstEndingAt(table, rows, toTime(x - reachPx, viewport, width));
  for (let position = first; position < rows.length; position++) {
    const row = rows[position] as number;
    const start = toX(table.call[row] as number, viewport, width);
    if (start > x + reachPx) break;
    const end = toX(Math.min(view.endNs, table.endOf(row)), viewport, width);
    const distance = Math.max(0, start - x, x - end);
    const isOther = mask !== null && mask[row] === 0;
    if (distance > reachPx || (isOther && isHidden)) continue;
    const score = distance + (isOther ? reachPx + 1 : 0) - (markedRows.has(row) ? 2 * reachPx : 0);
    if (score < bestScore) {
      best = row;
      bestScore = score;
    }
  }
  return best;
}

const valueCharactersMax = 300;

/** Tooltip lines for an operation. */
function operationLines(operation: LaidOperation, groups: Groups): string[] {
  const { index, process, node, call, return: returned, error } = operation;
  const group = groups[process] === undefined ? "" : ` (${groups[process]})`;
  const took = returned === null ? "no response" : `took ${formatTook(returned - call)}`;
  const until = returned === null ? "" : ` to ${formatMoment(returned, 6)}`;
  return [
    describeCall(operation),
    `→ ${describeResult(operation)}`,
    `op ${index} · client ${clientName(process)}${group}${node === null ? "" : ` · ${node}`} · ${outcomeName(operation)}`,
    `${formatMoment(call, 6)}${until}${returned !== null && isByPosition() ? "" : `, ${took}`}`,
    ...(error === null ? [] : [`error ${truncated(error, valueCharactersMax)}`]),
    ...value("argument", operation.input),
    ...value("result", resultOf(operation)),
  ];
}

function value(name: string, content: unknown): string[] {
  if (content === undefined || content === null) return [];
  return [`${name} ${truncated(JSON.stringify(content), valueCharactersMax)}`];
}

const tooltipWidth = 300;

export function Tooltip({ pointed, width }: { pointed: Pointed; width: number }): VNode {
  const left = Math.max(0, Math.min(pointed.x + 14, width - tooltipWidth));
  return (
    <div class="tooltip" role="tooltip" style={{ left: `${left}px`, top: `${pointed.y + 16}px` }}>
      {pointed.lines.map((line, position) => (
        <div key={position}>{line}</div>
      ))}
    </div>
  );
}

function roleLines({ roles }: Pick<NodeLane, "roles">, at: number): string[] {
  const role = roles.findLast(({ from, to }) => from <= at && at <= to);
  return role ? [`${roleName(role)}${role.term === null ? "" : `, term ${role.term}`}`] : [];
}

/** Tooltip lines for a node's state at a time. */
function nodeLines(lane: NodeLane, inside: Inside | null, at: number): string[] {
  const states = lane.states.filter(({ from, to }) => from <= at && at <= to);
  const now = [...roleLines(lane, at), ...insideLines(inside, lane.node, at)];
  const during = states.map(({ state, fault }) => (fault === "" ? state : `${state} (${fault})`));
  return [nodeTitle(lane), ...now, ...during, formatMoment(at, 3)];
}
