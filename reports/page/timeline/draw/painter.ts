import type { Observable } from "../../shared/observable.ts";
import { isOnPaper, paperWidth } from "../../shared/print-mode.ts";
import { gutter } from "../model/layout.ts";
import type { Highlights, Scene } from "../model/scene.ts";
import { letteredNow, markedNow, momentNow, type Timeline } from "../model/timeline-model.ts";
import { onPaletteChange, readPalette } from "../palette.ts";
import { drawAxis, drawGutter, drawHeadings } from "./draw-axis.ts";
import type { OperationPainter } from "./draw-client-lanes.ts";
import { operationPainter } from "./draw-client-lanes.ts";
import { drawFaults } from "./draw-faults.ts";
import { drawHighlights } from "./draw-highlights.ts";
import { drawKubernetes } from "./draw-kubernetes.ts";
import { drawLeaderLabels, drawLeaderLines } from "./draw-leaders.ts";
import { drawMessages } from "./draw-messages.ts";
import { drawNodes, drawNodeWords } from "./draw-node-lanes.ts";
import { drawPhases } from "./draw-phases.ts";
import { drawCommits } from "./draw-raft-commit.ts";

/** What the pointer is on. */
export type Pointer = Observable<Highlights["pointer"]>;

/** Keeps the canvas up to date, painting at most once per frame without rendering a component. Returns a cleanup function. */
export function keepPainted(
  timeline: Timeline,
  canvas: HTMLCanvasElement,
  pointer: Pointer,
): () => void {
  // An opaque canvas is cheaper to composite.
  const context = canvas.getContext("2d", { alpha: false });
  if (context === null) return () => {};
  const operations = operationPainter();
  let palette = readPalette();
  let width = 0;
  let frame = 0;

  const paint = () => {
    frame = 0;
    if (width === 0) return;
    const scene = sceneOf(timeline, width, palette);
    drawScene(context, scene, operations);
    drawHighlights(context, scene, highlightsOf(timeline, pointer));
  };
  const request = () => {
    if (frame === 0) frame = requestAnimationFrame(paint);
  };
  const resize = () => {
    width = isOnPaper.get() ? paperWidth : canvas.clientWidth;
    canvas.width = Math.round(width * devicePixelRatio);
    canvas.height = Math.round(timeline.layout.height * devicePixelRatio);
    context.setTransform(devicePixelRatio, 0, 0, devicePixelRatio, 0, 0);
    cancelAnimationFrame(frame);
    // Paint immediately, because resizing clears the canvas.
    paint();
  };
  const observer = new ResizeObserver(resize);
  observer.observe(canvas);
  const ends = [
    timeline.state.subscribe(request),
    timeline.matches.subscribe(request),
    pointer.subscribe(request),
    onPaletteChange(() => {
      palette = readPalette();
      // Resize and paint immediately, because the page may be printing at a different width.
      resize();
    }),
    () => observer.disconnect(),
    () => cancelAnimationFrame(frame),
  ];
  return () => {
    for (const end of ends) end();
  };
}

function sceneOf(timeline: Timeline, width: number, palette: Scene["palette"]): Scene {
  const { data, summary, leaders, layout, state, matches } = timeline;
  const { viewport, filter } = state.get();
  const { mask } = matches.get();
  const isHidden = filter.others === "hidden";
  const { view, table, inside } = data;
  return {
    view,
    table,
    summary,
    inside,
    leaders,
    layout,
    viewport,
    width,
    palette,
    mask,
    isHidden,
    lettered: letteredNow(timeline),
  };
}

function highlightsOf(timeline: Timeline, pointer: Pointer): Highlights {
  const { selected, stretch } = timeline.state.get();
  return {
    selected,
    stretch,
    pointer: pointer.get(),
    marked: markedNow(timeline),
    moment: momentNow(timeline),
  };
}

function drawScene(
  context: CanvasRenderingContext2D,
  scene: Scene,
  operations: OperationPainter,
): void {
  const { width, layout, palette } = scene;
  context.fillStyle = palette.panel;
  context.fillRect(0, 0, width, layout.height);
  context.font = "11px system-ui, sans-serif";
  context.textBaseline = "middle";
  drawAxis(context, scene);
  context.save();
  context.beginPath();
  context.rect(gutter, 0, width - gutter, layout.height);
  context.clip();
  drawPhases(context, scene);
  drawFaults(context, scene);
  drawNodes(context, scene);
  drawKubernetes(context, scene);
  drawCommits(context, scene);
  drawMessages(context, scene);
  drawNodeWords(context, scene);
  operations(context, scene);
  drawLeaderLines(context, scene);
  drawLeaderLabels(context, scene);
  context.restore();
  drawGutter(context, scene);
  context.fillStyle = palette.line;
  context.fillRect(gutter - 1, 0, 1, layout.height);
  drawHeadings(context, scene);
}
