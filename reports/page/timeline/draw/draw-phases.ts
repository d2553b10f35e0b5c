import { toX } from "../model/layout.ts";
import type { Scene } from "../model/scene.ts";
import { wordsOf } from "./draw-words.ts";

/** Phases are grey, because the colours belong to the faults. A line at each boundary crosses all rows. */
export function drawPhases(context: CanvasRenderingContext2D, scene: Scene): void {
  const { layout, viewport, width, palette, view } = scene;
  if (layout.phaseRow === null) return;
  const { top, height } = layout.phaseRow;
  const words = wordsOf(context, width);
  for (const { name, from, to } of view.phases) {
    const x = Math.round(Math.max(0, toX(from, viewport, width)));
    const end = Math.round(Math.min(width, toX(to, viewport, width)));
    if (end < x) continue;
    context.fillStyle = palette.line;
    context.fillRect(x, top + 1, end - x, height - 3);
    context.fillStyle = palette.muted;
    for (const edge of [x, end]) context.fillRect(edge, top + 1, 1, layout.height);
    words.put([name, `${name.slice(0, 3)}…`], { x, end, y: top + height / 2, ink: palette.ink });
  }
}
