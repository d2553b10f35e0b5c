import type { Mark } from "../../../kubernetes/kubernetes-view.ts";
import { type Row, toX } from "../model/layout.ts";
import type { Scene } from "../model/scene.ts";
import { wordsOf } from "./draw-words.ts";

const barHeight = 14;

/** Draws the lanes of Services and pods. Events are below a pod's bar, where they hide no label. */
export function drawKubernetes(context: CanvasRenderingContext2D, scene: Scene): void {
  const { layout, viewport, width, palette } = scene;
  const fills = { ready: palette.follower, unready: palette.panel, overlap: palette.overlap };
  const inks = { ready: palette.ink, unready: palette.muted, overlap: palette.panel };
  for (const row of layout.kubernetesRows) {
    const words = wordsOf(context, width);
    const top = row.top + 2;
    for (const { from, to, look, labels } of row.spans) {
      if (to < viewport.from || from > viewport.to) continue;
      // A short span grows to the left, so that the next one does not cover it.
      const end = toX(to, viewport, width);
      const x = Math.min(toX(from, viewport, width), end - 2);
      context.fillStyle = look === "unready" ? palette.muted : fills[look];
      context.fillRect(x, top, end - x, barHeight);
      context.fillStyle = fills[look];
      context.fillRect(x + 1, top + 1, end - x - 2, barHeight - 2);
      context.fillStyle = look === "overlap" ? palette.overlap : palette.muted;
      context.fillRect(x, top, 1, barHeight);
      // The edges reach down to the operations that the overlap may have affected.
      if (look === "overlap")
        for (const edge of [x, end - 1]) context.fillRect(edge, top, 1, layout.height);
      words.put(labels, { x, end, y: top + barHeight / 2, ink: inks[look] });
    }
    for (const mark of [...row.marks].reverse()) drawMark(context, scene, row, mark);
  }
}

function drawMark(
  context: CanvasRenderingContext2D,
  { viewport, width, palette }: Scene,
  row: Row,
  { at, look }: Mark,
): void {
  if (at < viewport.from || at > viewport.to) return;
  const [x, y] = [toX(at, viewport, width), row.top + row.height - 5];
  context.fillStyle = { event: palette.muted, warning: palette.info, replacement: palette.ink }[
    look
  ];
  context.beginPath();
  if (look === "replacement") context.rect(x - 2, row.top, 3, barHeight + 4);
  if (look === "event") context.arc(x, y, 2, 0, 2 * Math.PI);
  if (look === "warning") {
    context.moveTo(x - 4.5, y);
    context.lineTo(x, y - 4.5);
    context.lineTo(x + 4.5, y);
    context.lineTo(x, y + 4.5);
  }
  context.fill();
}
