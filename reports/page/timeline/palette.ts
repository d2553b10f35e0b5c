import { colorOf } from "../shared/fault-color.ts";
import { isOnPaper } from "../shared/print-mode.ts";
import type { Inks } from "./draw/lane-pixels.ts";

const names = [
  "ink",
  "muted",
  "line",
  "panel",
  "ok",
  "fail",
  "info",
  "culprit",
  "leader",
  "follower",
  "candidate",
  "overlap",
] as const;

/** The style sheet's colours, for drawing on a canvas. */
export type Palette = Readonly<Record<(typeof names)[number], string>> & {
  readonly fault: (kind: string) => string;
};

/** Reads the current colours, which depend on the colour scheme. */
export function readPalette(): Palette {
  const styles = getComputedStyle(document.documentElement);
  const read = (name: string) => styles.getPropertyValue(`--${name}`).trim();
  const colours = Object.fromEntries(names.map((name) => [name, read(name)]));
  return {
    ...(colours as Record<(typeof names)[number], string>),
    fault: (kind) => read(colorOf(kind)),
  };
}

/** Calls the listener when the colours may have changed, including for print. Returns a function that unsubscribes. */
export function onPaletteChange(listener: () => void): () => void {
  const scheme = matchMedia("(prefers-color-scheme: dark)");
  scheme.addEventListener("change", listener);
  const stop = isOnPaper.subscribe(listener);
  return () => {
    scheme.removeEventListener("change", listener);
    stop();
  };
}

const faintness = 0.2;
const inksByPalette = new WeakMap<Palette, Inks>();

/** The colours of operations as pixels of an image. */
export function inksOf(palette: Palette): Inks {
  const known = inksByPalette.get(palette);
  if (known !== undefined) return known;
  const canvas = document.createElement("canvas");
  canvas.width = 1;
  canvas.height = 1;
  const context = canvas.getContext("2d", { willReadFrequently: true });
  const pixelOf = (colour: string, alpha: number): number => {
    if (context === null) return 0;
    context.clearRect(0, 0, 1, 1);
    context.fillStyle = colour;
    context.fillRect(0, 0, 1, 1);
    const { data } = context.getImageData(0, 0, 1, 1);
    // Write bytes and read them as one number, which works for either endianness.
    data[3] = Math.round(255 * alpha);
    return new Uint32Array(data.buffer)[0] ?? 0;
  };
  const { ok, fail, info, muted } = palette;
  const inks: Inks = {
    outcomes: [pixelOf(ok, 1), pixelOf(fail, 1), pixelOf(info, 1)],
    faint: [pixelOf(ok, faintness), pixelOf(fail, faintness), pixelOf(info, faintness)],
    other: pixelOf(muted, faintness),
  };
  inksByPalette.set(palette, inks);
  return inks;
}
