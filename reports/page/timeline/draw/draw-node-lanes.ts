import {
  type NodeLane,
  type RoleSpan,
  roleName,
  type StateSpan,
} from "../../../nodes/node-lanes.ts";
import { type Row, toX } from "../model/layout.ts";
import type { Scene } from "../model/scene.ts";
import { type Box, cross, dashes, hatch } from "./draw-marks.ts";
import { wordsOf } from "./draw-words.ts";

/** States of a running node are a dashed line below its role. Link states go above the role instead. */
const atBottom: ReadonlySet<string> = new Set([
  "skewed",
  "away",
  "disk",
  "throttled",
  "impaired",
  "low memory",
  "upgraded",
]);
const onLinks: ReadonlySet<string> = new Set(["slow", "lossy", "reset", "late", "partly-cut"]);
/** States in which the node has no process. */
const isGone: ReadonlySet<string> = new Set(["down", "retired", "exited"]);

/**
 * Draws the lanes of the nodes, and of the shards and roles with their own leaders (electorates). `drawNodeWords` adds the labels
 * later.
 */
export function drawNodes(context: CanvasRenderingContext2D, scene: Scene): void {
  eachNode(scene, (row, lane) => {
    const { roles, states, boxOf } = spansIn(scene, row, lane);
    for (const span of roles) {
      const { x, top, end, height } = boxOf(span);
      context.fillStyle = scene.palette[colourOf(span)];
      // A gap separates one leader from the next.
      context.fillRect(x, top, Math.max(1, end - x - (span.label ? 1 : 0)), height);
    }
    for (const span of states) drawState(context, scene, span.state, boxOf(span));
  });
}

/** Draws the nodes' labels on top of the message arrows, which would otherwise strike through them. */
export function drawNodeWords(context: CanvasRenderingContext2D, scene: Scene): void {
  const { palette, width } = scene;
  eachNode(scene, (row, lane) => {
    const { roles, states, boxOf } = spansIn(scene, row, lane);
    // The lower half is for the commit index.
    const y = row.top + 9;
    const words = wordsOf(context, width);
    for (const span of states) {
      if (span.state === "partly-cut") continue;
      const place = { ...boxOf(span), y, ink: palette.ink, plate: palette.panel };
      words.put([span.state], { ...place, align: "right" });
    }
    for (const span of roles) {
      const colour = colourOf(span);
      const ink = colour === "leader" ? palette.panel : palette.ink;
      const [role, { term }] = [roleName(span), span];
      const texts = term === null ? [role] : [`${role} · term ${term}`, role];
      words.put(texts, { ...boxOf(span), y, ink, plate: palette[colour] });
    }
  });
}

type Lane = Pick<NodeLane, "roles" | "states">;

function eachNode({ layout, view }: Scene, draw: (row: Row, lane: Lane) => void): void {
  for (const [position, row] of layout.electorateRows.entries()) {
    draw(row, { roles: view.electorates[position]?.roles ?? [], states: [] });
  }
  for (const [position, row] of layout.nodeRows.entries()) {
    const lane = view.nodes[position];
    if (lane !== undefined) draw(row, lane);
  }
}

/** The visible spans of a lane, with their positions. */
function spansIn({ viewport, width }: Scene, row: Row, lane: Lane) {
  const isSeen = ({ from, to }: { from: number; to: number }) =>
    to >= viewport.from && from <= viewport.to;
  const boxOf = ({ from, to }: { from: number; to: number }): Box => {
    const x = toX(from, viewport, width);
    return {
      x,
      top: row.top + 2,
      end: Math.max(x + 1, toX(to, viewport, width)),
      height: row.height - 4,
    };
  };
  return { roles: lane.roles.filter(isSeen), states: lane.states.filter(isSeen), boxOf };
}

function colourOf({ role }: RoleSpan): "leader" | "candidate" | "follower" | "panel" {
  if (role === "contested") return "candidate";
  if (role === "unknown") return "panel";
  return role === "leader" || role === "candidate" ? role : "follower";
}

function drawState(
  context: CanvasRenderingContext2D,
  { palette }: Scene,
  state: StateSpan["state"],
  box: Box,
): void {
  const { x, top, height } = box;
  const end = Math.max(x + 2, box.end);
  context.strokeStyle = state === "partly-cut" ? palette.muted : palette.ink;
  if (isGone.has(state)) {
    context.fillStyle = palette.panel;
    context.fillRect(x, top, end - x, height);
    cross(context, { x, top, end, height });
  }
  if (state === "paused") hatch(context, { x, top, end, height }, palette.ink, 6);
  if (atBottom.has(state)) dashes(context, x, end, top + height - 1);
  if (onLinks.has(state)) dashes(context, x, end, top + 1);
  context.lineWidth = 1.5;
  if (state === "cut") context.strokeRect(x, top + 0.5, end - x, height - 1);
}
