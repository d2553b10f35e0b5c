import type { Verdict } from "porcupine-ts";

// The statistics of `whitewater scorecard`, which measures how often Whitewater detects each planted bug, and whether it reports
// false positives for the correct build. A run "catches" a bug if its verdict is `invalid`.

/** The data that the scorecard needs about one run. */
export type ScoredRun = {
  readonly seed: number;
  readonly workload: string;
  readonly verdict: Verdict;
  /** Seconds on one core, including setup and checks. */
  readonly seconds: number;
  /** The checkers that said `invalid`. */
  readonly caughtBy: readonly string[];
  /** The number of injected faults, by kind. */
  readonly faults: Readonly<Record<string, number>>;
};

/** Both ends of a 95 % confidence interval, 0..1. */
export type Interval = readonly [number, number];

/** The results for one planted bug. */
export type BugScore = {
  readonly id: string;
  readonly subject: string;
  readonly family: string;
  readonly breaks: string;
  /** Runs of generic schedules that ended `invalid`, of all `runs`. */
  readonly caught: number;
  readonly runs: number;
  readonly rate: number;
  readonly interval: Interval;
  /** The time from a fresh start to the first catch, or null if the bug was never caught. */
  readonly medianSecondsToCatch: number | null;
  /** Catches by checker; one run may count for several. */
  readonly caughtBy: Readonly<Record<string, number>>;
  /** Whether the bug's witness script exposes it, or null if it has no witness for this driver. */
  readonly witness: boolean | null;
  /** Why generic schedules are not expected to find it. */
  readonly guided?: string;
  /** The run that caught it with the fewest faults. */
  readonly cheapest: Pick<ScoredRun, "seed" | "workload" | "faults"> | null;
};

/** The results of the correct build over as many runs. Its `invalid` runs are false positives. */
export type CorrectScore = {
  readonly runs: number;
  readonly falseAlarms: number;
  readonly vacuous: number;
  readonly unknown: number;
  /** The runs that ended `invalid`. */
  readonly alarms: readonly Pick<ScoredRun, "seed" | "workload">[];
};

/** The bugs that are no longer detected when one family of faults is disabled. */
export type Ablation = {
  readonly without: string;
  readonly lost: readonly string[];
  /** Also not detected, but in so few runs that they might have been missed even with all faults. */
  readonly undecided: readonly string[];
};

/**
 * Classifies the bugs that were caught with all faults but missed without some. A bug is lost if that many misses have a
 * probability below 5 % at the lower confidence bound of its original rate.
 */
export function compareAblated(
  scores: readonly BugScore[],
  ablated: readonly BugScore[],
): Omit<Ablation, "without"> {
  const missed = ablated.filter(({ caught }) => caught === 0);
  const isLost = ({ id, runs }: BugScore): boolean => {
    const [lowest] = scores.find((score) => score.id === id)?.interval ?? [0];
    return (1 - lowest) ** runs < 0.05;
  };
  const idsOf = (some: readonly BugScore[]): string[] => some.map(({ id }) => id);
  return {
    lost: idsOf(missed.filter(isLost)),
    undecided: idsOf(missed.filter((score) => !isLost(score))),
  };
}

export type Scorecard = {
  readonly driver: string;
  readonly correct: CorrectScore;
  readonly bugs: readonly BugScore[];
  readonly caughtBugs: number;
  /** The number of bugs, excluding those that no schedule can expose. */
  readonly totalBugs: number;
  readonly ablation?: readonly Ablation[];
  /** Set if the measurement was interrupted, so that bugs are missing or did not get their whole budget. */
  readonly interrupted?: true;
  readonly budgetSeconds: number;
  /** When the scorecard was measured, and from which version. */
  readonly measuredAt: string;
  readonly commit: string;
};

/** Wilson's score interval (1927), which is reliable for few runs and at 0 and 1. Returns `[0, 1]` for no runs. */
export function wilsonInterval(hits: number, runs: number): Interval {
  if (runs === 0) return [0, 1];
  const z = 1.959964;
  const share = hits / runs;
  const spread = (z / runs) * Math.sqrt(hits * (1 - share) + (z * z) / 4);
  const middle = share + (z * z) / (2 * runs);
  const scale = 1 + (z * z) / runs;
  return [Math.max(0, (middle - spread) / scale), Math.min(1, (middle + spread) / scale)];
}

/** Counts the trials of one bug, in the order in which they were run. */
export function scoreBug(
  bug: Pick<BugScore, "id" | "subject" | "family" | "breaks" | "witness" | "guided">,
  trials: readonly ScoredRun[],
): BugScore {
  const catches = trials.filter(isCaught);
  const caughtBy: Record<string, number> = {};
  for (const { caughtBy: names } of catches) {
    for (const name of names) caughtBy[name] = (caughtBy[name] ?? 0) + 1;
  }
  const [cheapest] = [...catches].sort((a, b) => faultCount(a) - faultCount(b));
  return {
    ...bug,
    caught: catches.length,
    runs: trials.length,
    rate: trials.length === 0 ? 0 : catches.length / trials.length,
    interval: wilsonInterval(catches.length, trials.length),
    medianSecondsToCatch: median(secondsBetweenCatches(trials)),
    caughtBy,
    cheapest: cheapest
      ? { seed: cheapest.seed, workload: cheapest.workload, faults: cheapest.faults }
      : null,
  };
}

export function scoreCorrect(trials: readonly ScoredRun[]): CorrectScore {
  const falseAlarms = trials.filter(isCaught);
  return {
    runs: trials.length,
    falseAlarms: falseAlarms.length,
    vacuous: trials.filter(({ verdict }) => verdict === "vacuous").length,
    unknown: trials.filter(({ verdict }) => verdict === "unknown").length,
    alarms: falseAlarms.map(({ seed, workload }) => ({ seed, workload })),
  };
}

function isCaught({ verdict }: ScoredRun): boolean {
  return verdict === "invalid";
}

function faultCount({ faults }: ScoredRun): number {
  return Object.values(faults).reduce((sum, count) => sum + count, 0);
}

/** Trials are independent: each catch is followed by a fresh start. */
function secondsBetweenCatches(trials: readonly ScoredRun[]): number[] {
  const seconds: number[] = [];
  let since = 0;
  for (const trial of trials) {
    since += trial.seconds;
    if (!isCaught(trial)) continue;
    seconds.push(since);
    since = 0;
  }
  return seconds;
}

function median(values: readonly number[]): number | null {
  if (values.length === 0) return null;
  const sorted = [...values].sort((a, b) => a - b);
  const upper = sorted[sorted.length >> 1] as number;
  const lower = sorted[(sorted.length - 1) >> 1] as number;
  return (lower + upper) / 2;
}
