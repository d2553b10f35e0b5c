import { type Interval, wilsonInterval } from "../campaign/scorecard.ts";
import { plural } from "./describe.ts";

/** How many repeats of a failed run showed the same failure, another failure or none, and how many were inconclusive. */
export type Tally = Readonly<Record<"same" | "other" | "clean" | "undecided", number>>;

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
