import { median } from "../median.ts";
import { subjectName } from "./cells.ts";
import type { Night } from "./night.ts";
import { type Figure, figures } from "./run-figures.ts";

/** So many nights show how much nights differ by themselves; older ones say little of today. */
const nights = { min: 7, max: 14 };
/**
 * How far a night has to lie from the others, in standard deviations: of seven nights without a change one in 300 does, of
 * more fewer.
 */
const standardDeviations = 4.5;
/** Less is not worth anybody's morning. */
const noticedRatio = 1.2;
/** Shorter times are as good as this one, milliseconds. */
const shortestMs = { p50: 0.1, p99: 0.1, gone: 100, served: 0 };

/** Something takes longer than in the nights before, by more than these differ. */
export type Slowdown = {
  /** What was tested, in whatever image. */
  readonly subject: string;
  readonly figure: Figure["label"];
  /** By which it takes longer, over all its cells. */
  readonly ratio: number;
};

type Played = Pick<Night, "counts" | "cells">;

/** Of the last night against those before it, which are in the order of time. */
export function slowdowns(all: readonly Played[]): Slowdown[] {
  const [tonight, before] = [all.at(-1), all.slice(0, -1).slice(-nights.max)];
  // One that has just begun has had few runs of each cell: they differ more than whole nights do.
  if (tonight === undefined || runsIn(tonight) < median(before.map(runsIn)) / 2) return [];
  const slower = figures.filter(({ isMoreBetter }) => !isMoreBetter);
  return [...new Set(tonight.cells.map(testedIn))].flatMap((subject) =>
    slower.flatMap(({ id, label }) => {
      const levels = (night: Played) => levelsOf(night, subject, id);
      const ratio = beyondNoise(levels(tonight), before.map(levels));
      return ratio < noticedRatio ? [] : [{ subject, figure: label, ratio }];
    }),
  );
}

function runsIn({ counts: { skipped: _, ...played } }: Played): number {
  return Object.values(played).reduce((sum, count) => sum + count, 0);
}

const shownMax = 3;

/** `Slower than in the nights before: raft-kv, p99 latency (median across runs 1.8 times as long).` Empty where nothing is. */
export function slowdownsInWords(found: readonly Slowdown[]): string[] {
  if (found.length === 0) return [];
  const shown = [...found]
    .sort((a, b) => b.ratio - a.ratio)
    .slice(0, shownMax)
    .map(
      (one) =>
        `${one.subject}, ${one.figure} (median across runs ${one.ratio.toFixed(1)} times as long)`,
    );
  const more = found.length - shown.length;
  return [
    `Slower than in the nights before: ${shown.join("; ")}${more > 0 ? `; and ${more} more` : ""}.`,
  ];
}

/** Logarithms of times by cell: a cell that takes twice as long counts the same in fast and slow ones. */
type Levels = ReadonlyMap<string, number>;

function levelsOf({ cells }: Played, subject: string, id: Figure["id"]): Levels {
  const levels = new Map<string, number>();
  for (const cell of cells) {
    const value = cell.medians?.[id];
    if (value === undefined || testedIn(cell) !== subject) continue;
    const { workload, schedule } = cell.name;
    levels.set(JSON.stringify([workload, schedule]), Math.log(Math.max(value, shortestMs[id])));
  }
  return levels;
}

function testedIn({ name: { subject, bug } }: Night["cells"][number]): string {
  return subjectName({ subject, bug });
}

/** How many times as long the cells of a night take as in the others; 1 where these differ as much by themselves. */
function beyondNoise(last: Levels, others: readonly Levels[]): number {
  const usual = [...last.keys()].flatMap((cell) => {
    const levels = others.flatMap((night) => night.get(cell) ?? []);
    return levels.length < nights.min ? [] : [{ cell, level: median(levels) }];
  });
  const distance = (night: Levels): number[] => {
    const steps = usual.flatMap(({ cell, level }) => {
      const own = night.get(cell);
      return own === undefined ? [] : [own - level];
    });
    return steps.length === 0 ? [] : [mean(steps)];
  };
  const [change] = distance(last);
  const noise = others.flatMap(distance);
  if (change === undefined || noise.length < nights.min) return 1;
  const middle = mean(noise);
  const squares = noise.reduce((sum, one) => sum + (one - middle) ** 2, 0);
  const deviation = Math.sqrt(squares / (noise.length - 1));
  const beyond = change - middle;
  return beyond > standardDeviations * deviation ? Math.exp(beyond) : 1;
}

function mean(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length;
}
