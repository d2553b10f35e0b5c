import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { rateFile, readRate } from "../../../reports/store/diagnosis.ts";
import { decidedRuns, type Tally } from "../../../reports/wording/rate.ts";
import { writeWhole } from "../../../reports/write-whole.ts";
import type { TrialResult } from "./trial.ts";

// How often a failure recurs. A tally counts repeats by outcome: the `same` failure, an `other` one, `clean` (passed) or
// `undecided`.

export { describeRate, rateInterval } from "../../../reports/wording/rate.ts";
export { decidedRuns, readRate, type Tally };

export const noRuns: Tally = { same: 0, other: 0, clean: 0, undecided: 0 };
const outcomes = ["same", "other", "clean", "undecided"] as const;

export function allRuns(tally: Tally): number {
  return decidedRuns(tally) + tally.undecided;
}

export function withOutcome(tally: Tally, outcome: TrialResult["outcome"]): Tally {
  return { ...tally, [outcome]: tally[outcome] + 1 };
}

export function addTallies(one: Tally, other: Tally): Tally {
  return Object.fromEntries(outcomes.map((key) => [key, one[key] + other[key]])) as Tally;
}

/**
 * The chance that a version with the measured failure passes this many runs in a row. This is Fisher's exact test, so a rate
 * from few runs demands more clean runs than the same rate from many.
 */
export function missChance(tally: Tally, cleanRuns: number): number {
  const runs = decidedRuns(tally);
  let chance = 1;
  for (let at = 0; at < tally.same; at++) chance *= (runs - at) / (runs + cleanRuns - at);
  return chance;
}

/** The fewest clean runs that show the failure to be absent, with a confidence such as 0.95. */
export function cleanRunsNeeded(tally: Tally, confidence: number): number {
  if (tally.same === 0 || confidence >= 1) return Number.POSITIVE_INFINITY;
  let runs = 1;
  while (missChance(tally, runs) > 1 - confidence) runs++;
  return runs;
}

/** Records repeats of the unchanged run, and returns the total. */
export async function addToRate(folder: string, more: Tally): Promise<Tally> {
  const total = addTallies((await readRate(folder)) ?? noRuns, more);
  await mkdir(folder, { recursive: true });
  await writeWhole(join(folder, rateFile), `${JSON.stringify(total, null, 2)}\n`);
  return total;
}
