import type { FaultBand } from "../../../nodes/fault-bands.ts";
import { describeTargets } from "../../../wording/node-list.ts";
import { toX } from "../model/layout.ts";
import type { Scene } from "../model/scene.ts";
import { wordsOf } from "./draw-words.ts";

/** Draws each fault as a labelled bar in the row of its kind, and tints the timeline below it. */
export function drawFaults(context: CanvasRenderingContext2D, scene: Scene): void {
  const { layout, viewport, width, palette } = scene;
  for (const row of layout.faultRows) {
    const colour = palette.fault(row.kind);
    const words = wordsOf(context, width);
    for (const band of row.bands) {
      const x = toX(band.from, viewport, width);
      // The last pixel stays free, so that a bar does not merge with the next one.
      const end = Math.max(x + 2, toX(band.to, viewport, width) - 1);
      if (end < 0 || x > width) continue;
      context.fillStyle = colour;
      context.globalAlpha = 0.09;
      context.fillRect(x, row.top, end - x, layout.height - row.top);
      context.globalAlpha = 0.85;
      context.fillRect(x, row.top + 2, end - x, row.height - 4);
      context.globalAlpha = 1;
      // A fault whose probe saw no effect is hollow, because it proves nothing.
      if (band.effective === false) {
        context.fillStyle = palette.panel;
        context.fillRect(x + 1.5, row.top + 3.5, end - x - 3, row.height - 7);
      }
      const ink = band.effective === false ? palette.ink : palette.panel;
      words.put(labelsOf(band, scene), { x, end, y: row.top + row.height / 2, ink });
    }
  }
}

/** Candidate labels, from the most to the least detailed. The kind is shown next to the row. */
function labelsOf({ id, label, kind, targets }: FaultBand, { view }: Scene): string[] {
  const withoutKind = label.startsWith(`${kind} `) ? label.slice(kind.length + 1) : label;
  const fault = view.result.faults.find((one) => one.id === id);
  const nodes = fault === undefined ? "" : describeTargets(fault, view.result);
  const shape = withoutKind.endsWith(nodes) ? withoutKind.slice(0, -nodes.length).trim() : "";
  return [label, withoutKind, shape, nodes, targets.join(" ")].filter((text) => text !== "");
}
