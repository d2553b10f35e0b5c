import { gutter, toTime } from "./model/layout.ts";
import type { Moves } from "./model/timeline-moves.ts";
import { pan, type Viewport } from "./model/viewport.ts";

const clickReachPx = 3;
/** How much a turn of the wheel by one pixel zooms. */
const wheelStep = 1.002;

export type Surface = {
  readonly canvas: HTMLCanvasElement;
  readonly moves: Moves;
  readonly endNs: number;
  readonly viewport: () => Viewport;
  readonly onHover: (point: { readonly x: number; readonly y: number } | null) => void;
  readonly onClick: (point: { readonly x: number; readonly y: number }) => void;
};

/** A drag in progress. `mark` selects a time range, and `x` and `start` are the position and the visible range at its start. */
type Held = {
  readonly kind: "pan" | "mark";
  readonly x: number;
  readonly start: Viewport;
  isMoved: boolean;
};

/**
 * Handles drag to pan, Shift-drag to select a range, and pinch or wheel to zoom, and distinguishes them from hovering and
 * clicking. Returns a cleanup function.
 */
export function followGestures(surface: Surface): () => void {
  const { canvas } = surface;
  const stop = new AbortController();
  const fingers = new Map<number, number>();
  let held: Held | null = null;

  const down = (event: PointerEvent) => {
    if (event.button !== 0) return;
    canvas.setPointerCapture(event.pointerId);
    fingers.set(event.pointerId, event.offsetX);
    const kind = event.shiftKey ? "mark" : "pan";
    held = { kind, x: event.offsetX, start: surface.viewport(), isMoved: fingers.size > 1 };
  };
  const move = (event: PointerEvent) => {
    if (fingers.size === 2 && fingers.has(event.pointerId)) {
      pinch(surface, fingers, event);
      return;
    }
    if (held === null) {
      surface.onHover({ x: event.offsetX, y: event.offsetY });
      return;
    }
    held.isMoved ||= Math.abs(event.offsetX - held.x) > clickReachPx;
    if (!held.isMoved) return;
    surface.onHover(null);
    drag(surface, held, event.offsetX);
  };
  const up = (event: PointerEvent) => {
    fingers.delete(event.pointerId);
    if (held?.isMoved === false && event.type === "pointerup") {
      surface.onClick({ x: event.offsetX, y: event.offsetY });
    }
    held = null;
  };
  const listen = { signal: stop.signal };
  canvas.addEventListener("pointerdown", down, listen);
  canvas.addEventListener("pointermove", move, listen);
  canvas.addEventListener("pointerup", up, listen);
  canvas.addEventListener("pointercancel", up, listen);
  canvas.addEventListener("pointerleave", () => surface.onHover(null), listen);
  canvas.addEventListener("dblclick", (event) => zoomAt(surface, 0.4, event.offsetX), listen);
  const wheel = (event: WheelEvent) => turn(surface, event);
  // The listener is not passive, so that it can stop the page from scrolling.
  canvas.addEventListener("wheel", wheel, { signal: stop.signal, passive: false });
  return () => stop.abort();
}

function widthOf({ canvas }: Surface): number {
  return canvas.clientWidth;
}

function drag(surface: Surface, { kind, x, start }: Held, nowX: number): void {
  const width = widthOf(surface);
  const perPixel = (start.to - start.from) / (width - gutter);
  if (kind === "pan") {
    surface.moves.show(pan(start, (x - nowX) * perPixel, surface.endNs));
    return;
  }
  const at = (px: number) =>
    Math.max(0, Math.min(surface.endNs, toTime(Math.max(gutter, px), start, width)));
  const [from, to] = [at(Math.min(x, nowX)), at(Math.max(x, nowX))];
  if (from < to) surface.moves.mark({ from: Math.round(from), to: Math.round(to) });
}

/** Zooms so that the content under both fingers stays under them. */
function pinch(surface: Surface, fingers: Map<number, number>, event: PointerEvent): void {
  const [first = 0, second = 0] = [...fingers.values()];
  fingers.set(event.pointerId, event.offsetX);
  const [nextFirst = 0, nextSecond = 0] = [...fingers.values()];
  const before = Math.max(10, Math.abs(second - first));
  const after = Math.max(10, Math.abs(nextSecond - nextFirst));
  const shown = surface.viewport();
  const width = widthOf(surface);
  const middle = toTime((nextFirst + nextSecond) / 2, shown, width);
  const moved = toTime((first + second) / 2, shown, width) - middle;
  surface.moves.show(pan(shown, moved, surface.endNs));
  surface.moves.scale(before / after, middle);
}

/**
 * The wheel zooms while the canvas has focus or Ctrl is held, which is also how browsers report a touchpad pinch. A sideways
 * wheel pans. Otherwise the page scrolls.
 */
function turn(surface: Surface, event: WheelEvent): void {
  const isZoom = event.ctrlKey || event.metaKey || document.activeElement === surface.canvas;
  const isSideways = event.shiftKey || Math.abs(event.deltaX) > Math.abs(event.deltaY);
  if (!(isSideways || isZoom)) return;
  event.preventDefault();
  const { deltaX, deltaY } = event;
  if (isSideways) surface.moves.move((deltaX || deltaY) / (widthOf(surface) - gutter));
  // A touchpad pinch reports a few pixels where a wheel reports a hundred.
  else zoomAt(surface, wheelStep ** (event.ctrlKey ? 4 * deltaY : deltaY), event.offsetX);
}

function zoomAt(surface: Surface, factor: number, x: number): void {
  surface.moves.scale(factor, toTime(x, surface.viewport(), widthOf(surface)));
}
