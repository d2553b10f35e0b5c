import { ClusterError } from "../../interfaces/errors.ts";
import { range, runMany } from "../../run/execute/run-many.ts";
import { decidedRuns, noRuns, type Tally, withOutcome } from "./rate.ts";
import type { TrialResult } from "./trial.ts";

// When `repro` and `bisect` have repeated a failure often enough. A tally counts the repeats by outcome: the `same` failure, an
// `other` one, `clean` (passed) or `undecided`.

export type Repeats = {
  readonly tally: Tally;
  /** The latest run that was neither clean nor the same failure. */
  readonly obstacle?: TrialResult;
  /** This version cannot be tested, or the user pressed Ctrl-C. */
  readonly isCutShort: boolean;
};

/** After this many runs without the failure, its rate is below 10%. */
export const runsToGiveUp = 30;
/** With fewer failures, the rate is so uncertain that it demands very many clean runs. */
const failuresForRate = 5;
const runsForRateMax = 100;
const inconclusiveMax = 3;

/** Repeats a run until the tally is enough, or until it is clear that more runs would be inconclusive too. */
export async function repeatUntil(
  attempt: () => Promise<TrialResult>,
  isEnough: (tally: Tally) => boolean,
  signal: AbortSignal,
  from: Tally = noRuns,
): Promise<Repeats> {
  let repeats: Omit<Repeats, "isCutShort"> = { tally: from };
  const until = (): boolean =>
    isEnough(repeats.tally) ||
    repeats.tally.undecided >= inconclusiveMax + decidedRuns(repeats.tally) ||
    lacksImage(repeats.obstacle?.error);
  await runMany(range(1), { until, signal }, async () => {
    const run = await attempt();
    if (signal.aborted && run.outcome === "undecided") return;
    const isObstacle = run.outcome === "other" || run.outcome === "undecided";
    const tally = withOutcome(repeats.tally, run.outcome);
    repeats = { ...repeats, tally, ...(isObstacle && { obstacle: run }) };
  });
  return { ...repeats, isCutShort: !isEnough(repeats.tally) };
}

/** Other errors can be intermittent, even those of the preflight check. */
function lacksImage(error: unknown): boolean {
  return error instanceof ClusterError && error.code.startsWith("E_IMAGE");
}

/** Whether a rate is known well enough to derive a number of clean runs from it, or to give up. */
export function isRateMeasured(tally: Tally): boolean {
  const runsMax = tally.same === 0 ? runsToGiveUp : runsForRateMax;
  return tally.same >= failuresForRate || decidedRuns(tally) >= runsMax;
}

/** `bad`: the failure occurred. `good`: enough runs passed. A different failure may hide this one, so it never counts as a pass. */
export type VersionVerdict = "good" | "bad" | "undecided";

export function versionVerdict({ same, clean }: Tally, cleanRuns: number): VersionVerdict {
  if (same > 0) return "bad";
  return clean >= cleanRuns ? "good" : "undecided";
}

/** Whether a version needs no more runs: it is good or bad, or it mostly fails in another way. */
export function isSettled(tally: Tally, cleanRuns: number): boolean {
  const isMasked = tally.other >= inconclusiveMax + 2 * tally.clean;
  return versionVerdict(tally, cleanRuns) !== "undecided" || isMasked;
}
