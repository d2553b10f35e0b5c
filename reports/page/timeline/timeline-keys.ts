import type { Moves } from "./model/timeline-moves.ts";

const keyPan = 0.15;
export const keyZoom = 0.6;

/** The help text for the keys that work while the timeline has focus. */
export const keyHelp: readonly (readonly [keys: string, does: string])[] = [
  ["← →", "pan"],
  ["↑ ↓ or + −", "zoom"],
  ["0", "show all"],
  ["a", "anomaly"],
  ["n p", "next, previous operation in the lane"],
  ["N P", "next, previous match"],
  ["m", "select the visible range"],
  ["z", "zoom to the selected range"],
  ["Esc", "clear the range, then the selection"],
  ["/", "search"],
];

/** Performs a key's action, and leaves all other keys to the browser. */
export function onKey(
  event: KeyboardEvent,
  moves: Moves,
  more: { readonly search: () => void; readonly mark: () => void },
): void {
  if (event.ctrlKey || event.metaKey || event.altKey) return;
  const actions = new Map<string, () => void>([
    ["ArrowLeft", () => moves.move(-keyPan)],
    ["ArrowRight", () => moves.move(keyPan)],
    ["ArrowUp", () => moves.scale(keyZoom)],
    ["ArrowDown", () => moves.scale(1 / keyZoom)],
    ["+", () => moves.scale(keyZoom)],
    ["-", () => moves.scale(1 / keyZoom)],
    ["0", moves.fit],
    ["Home", moves.fit],
    ["a", moves.jump],
    ["n", () => moves.step(1)],
    ["p", () => moves.step(-1)],
    ["N", () => moves.stepMatch(1)],
    ["P", () => moves.stepMatch(-1)],
    ["m", more.mark],
    ["z", moves.zoomToStretch],
    ["/", more.search],
    ["Escape", moves.escape],
  ]);
  const action = actions.get(event.key);
  if (action === undefined) return;
  event.preventDefault();
  action();
}
