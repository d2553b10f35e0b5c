import { median } from "../median.ts";
import type { CampaignSummary } from "./campaign-summary.ts";
import { systemName } from "./cells.ts";
import { some } from "./evidence-gaps.ts";
import { type Figure, figures } from "./run-figures.ts";

/** How many earlier campaigns are used to estimate normal variation. Older campaigns are not representative. */
const campaigns = { min: 7, max: 14 };
/**
 * The required distance from the earlier campaigns, in standard deviations. With seven earlier campaigns, one unchanged
 * campaign in 300 exceeds it. With more campaigns, fewer do.
 */
const standardDeviations = 4.5;
/** A smaller slowdown is not worth investigating. */
const noticedRatio = 1.2;
/** Shorter times are rounded up to these values, because ratios of tiny times are noise. `gone` is the longest outage. */
const shortestMs = { p50: 0.1, p99: 0.1, gone: 100, served: 0 };

/** A figure that exceeds that of earlier campaigns by more than their normal variation. */
export type Slowdown = {
  /** The system, regardless of its image. */
  readonly subject: string;
  readonly figure: Figure["label"];
  /** The slowdown factor across all cells of the system. */
  readonly ratio: number;
};

type Executed = Pick<CampaignSummary, "counts" | "cells">;

/** Compares the last campaign with the earlier campaigns. `all` is in time order. */
export function slowdowns(all: readonly Executed[]): Slowdown[] {
  const [tonight, before] = [all.at(-1), all.slice(0, -1).slice(-campaigns.max)];
  // A campaign that has just started has few runs per cell, so it varies more than complete campaigns do.
  if (tonight === undefined || runsIn(tonight) < median(before.map(runsIn)) / 2) return [];
  const slower = figures.filter(({ isMoreBetter }) => !isMoreBetter);
  return [...new Set(tonight.cells.map(testedIn))].flatMap((subject) =>
    slower.flatMap(({ id, label }) => {
      const levels = (summary: Executed) => levelsOf(summary, subject, id);
      const ratio = beyondNoise(levels(tonight), before.map(levels));
      return ratio < noticedRatio ? [] : [{ subject, figure: label, ratio }];
    }),
  );
}

function runsIn({ counts: { skipped: _, ...executed } }: Executed): number {
  return Object.values(executed).reduce((sum, count) => sum + count, 0);
}

const shownMax = 3;

/** Describes the slowdowns by system, figure and factor. Returns an empty list if there are none. */
export function slowdownsInWords(found: readonly Slowdown[]): string[] {
  if (found.length === 0) return [];
  const shown = [...found]
    .sort((a, b) => b.ratio - a.ratio)
    .map(
      (one) =>
        `${one.subject}, ${one.figure} (median across runs ${one.ratio.toFixed(1)} times as long)`,
    );
  return [`Slower than in earlier campaigns: ${some(shown, shownMax)}.`];
}

/** Logarithms of times by cell, so that a doubling counts equally in fast and slow cells. */
type Levels = ReadonlyMap<string, number>;

function levelsOf({ cells }: Executed, subject: string, id: Figure["id"]): Levels {
  const levels = new Map<string, number>();
  for (const cell of cells) {
    const value = cell.medians?.[id];
    if (value === undefined || testedIn(cell) !== subject) continue;
    const { workload, schedule } = cell.name;
    levels.set(JSON.stringify([workload, schedule]), Math.log(Math.max(value, shortestMs[id])));
  }
  return levels;
}

function testedIn({ name: { subject, bug } }: CampaignSummary["cells"][number]): string {
  return systemName({ subject, bug });
}

/** The slowdown factor of `last` relative to `others`, or 1 if it is within their normal variation. */
function beyondNoise(last: Levels, others: readonly Levels[]): number {
  const usual = [...last.keys()].flatMap((cell) => {
    const levels = others.flatMap((summary) => summary.get(cell) ?? []);
    return levels.length < campaigns.min ? [] : [{ cell, level: median(levels) }];
  });
  const distance = (summary: Levels): number[] => {
    const steps = usual.flatMap(({ cell, level }) => {
      const own = summary.get(cell);
      return own === undefined ? [] : [own - level];
    });
    return steps.length === 0 ? [] : [mean(steps)];
  };
  const [change] = distance(last);
  const noise = others.flatMap(distance);
  if (change === undefined || noise.length < campaigns.min) return 1;
  const middle = mean(noise);
  const squares = noise.reduce((sum, one) => sum + (one - middle) ** 2, 0);
  const deviation = Math.sqrt(squares / (noise.length - 1));
  const beyond = change - middle;
  return beyond > standardDeviations * deviation ? Math.exp(beyond) : 1;
}

function mean(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length;
}
