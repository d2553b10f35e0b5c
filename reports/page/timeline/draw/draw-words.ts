import { gutter } from "../model/layout.ts";
import { measure } from "./draw-marks.ts";

/** Labels that share one row. A label that would overlap another is skipped. */
export type Words = {
  /** Draws the first candidate that fits whole between `x` and `end` without overlapping another label, if any. */
  readonly put: (texts: readonly string[], place: WordPlace) => void;
};

type WordPlace = {
  readonly x: number;
  readonly end: number;
  readonly y: number;
  readonly ink: string;
  /** Colour of a plate behind it, for bars with a pattern. */
  readonly plate?: string;
  /** The preferred side. The label may also be placed at the other end. */
  readonly align?: "right";
};

const margin = 4;

/** Creates the labels of one timeline row of this `width`. Add the most important labels first. */
export function wordsOf(context: CanvasRenderingContext2D, width: number): Words {
  const taken: (readonly [from: number, to: number])[] = [];
  const isFree = (from: number, to: number) =>
    taken.every(([start, end]) => to <= start || from >= end);
  const put: Words["put"] = (texts, place) => {
    const left = Math.max(place.x, gutter) + margin;
    const right = Math.min(place.end, width) - margin;
    for (const text of texts) {
      const size = measure(context, text);
      if (left + size > right) continue;
      const ends = place.align === "right" ? [right - size, left] : [left, right - size];
      const x = ends.find((at) => isFree(at - margin, at + size + margin));
      if (x === undefined) continue;
      taken.push([x - margin, x + size + margin]);
      if (place.plate !== undefined) {
        context.fillStyle = place.plate;
        context.fillRect(x - 3, place.y - 6, size + 6, 12);
      }
      context.textAlign = "left";
      context.fillStyle = place.ink;
      context.fillText(text, x, place.y);
      return;
    }
  };
  return { put };
}
