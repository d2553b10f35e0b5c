import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { type Interval, wilsonInterval } from "../../../reports/campaign/scorecard.ts";
import { plural } from "../../../reports/wording/describe.ts";
import { writeWhole } from "../../../reports/write-whole.ts";
import type { TrialResult } from "./trial.ts";

/** How many runs had each outcome. */
export type Tally = Readonly<Record<TrialResult["outcome"], number>>;

export const noRuns: Tally = { same: 0, other: 0, clean: 0, undecided: 0 };
const outcomes = ["same", "other", "clean", "undecided"] as const;

export function withOutcome(tally: Tally, outcome: TrialResult["outcome"]): Tally {
  return { ...tally, [outcome]: tally[outcome] + 1 };
}

export function addTallies(one: Tally, other: Tally): Tally {
  return Object.fromEntries(outcomes.map((key) => [key, one[key] + other[key]])) as Tally;
}

export function decidedRuns({ same, other, clean }: Tally): number {
  return same + other + clean;
}

/** The 95% interval of the failure's rate. Without a failure, it is the exact one-sided bound. */
export function rateInterval(tally: Tally): Interval {
  const runs = decidedRuns(tally);
  return tally.same === 0 ? [0, 1 - 0.05 ** (1 / runs)] : wilsonInterval(tally.same, runs);
}

export function describeRate(tally: Tally): string {
  const runs = decidedRuns(tally);
  if (runs === 0) return "no conclusive run, so the rate is unknown";
  const [low, high] = rateInterval(tally).map((share) => share * 100) as [number, number];
  const counts = `${tally.same} of ${plural(runs, "run")}`;
  if (tally.same === 0) return `${counts}, so the rate is below ${Math.ceil(high)}%`;
  const rate = Math.round((100 * tally.same) / runs);
  return `${counts} (${rate}%, 95% CI: ${Math.round(low)} to ${Math.round(high)}%)`;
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

/** All repeats of a run, without the run itself. `exact`: the simulator gave the stored history again. */
export type StoredRate = Tally & { readonly exact?: boolean };

const rateFile = "repro.json";

/** Null if the run was never repeated, or if the file is damaged. */
export async function readRate(runDir: string): Promise<StoredRate | null> {
  const stored = await readFile(join(runDir, rateFile), "utf8")
    .then(JSON.parse)
    .catch(() => null);
  if (!outcomes.every((key) => Number.isSafeInteger(stored?.[key]) && stored[key] >= 0)) {
    return null;
  }
  const { exact } = stored;
  return { ...addTallies(noRuns, stored), ...(typeof exact === "boolean" && { exact }) };
}

/** Records repeats of the unchanged run, and returns the total. */
export async function addToRate(runDir: string, more: StoredRate): Promise<StoredRate> {
  const before = await readRate(runDir);
  const total = { ...before, ...more, ...addTallies(before ?? noRuns, more) };
  await writeWhole(join(runDir, rateFile), `${JSON.stringify(total, null, 2)}\n`);
  return total;
}
