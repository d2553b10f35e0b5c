import { symptomsOf } from "../../../reports/campaign/files/digest.ts";
import {
  asLoss,
  covers,
  mayBe,
  nameFinding,
} from "../../../reports/campaign/findings/name-finding.ts";
import { lostWritesIn } from "../../../reports/explanation/totals.ts";
import type { RunResult } from "../../../reports/result.ts";
import type { Mapping } from "../../../workloads/src/yaml/yaml-source.ts";
import type { AnomalyTimes } from "../../run/execute/anomaly-times.ts";
import type { Failure } from "./failure.ts";
import { type Finding, shortName } from "./finding.ts";

// For `repro`, `shrink` and `bisect`, a trial is one run of a stored failure or of a variation. It is not a trial of `explore`.

const interrupted = "the run was interrupted";

/** A variation of a failed run. */
export type Candidate = {
  readonly workload: Mapping;
  readonly seed: number;
  /** Replaces the nodes' image, as `--image` does. */
  readonly image?: string;
  /** A new or empty folder for the run's files. Without it, none are kept. */
  readonly keepIn?: string;
  /** Tests the user's system file as it is now, with its images rebuilt, instead of the run's copy. */
  readonly isCurrent?: boolean;
  /** Receives the folder of the finished run before it is removed. */
  readonly onFinished?: (runDir: string, result: TrialResult) => Promise<void>;
};

export type TrialResult = {
  /** `same` and `other` are failures, of the original kind or not. `undecided` is no evidence either way. */
  readonly outcome: "same" | "other" | "clean" | "undecided";
  /** The name of the finding, or the run's summary, or what went wrong. */
  readonly reason: string;
  /** Absent if the run did not finish. */
  readonly result?: RunResult;
  /** For `same`, if the trial knows them. */
  readonly times?: AnomalyTimes;
  /** Why the run did not finish: an impossible candidate, an environment failure or Ctrl-C. */
  readonly error?: unknown;
};

/** Runs a candidate once. Rejects only for an internal error. */
export type RunCandidate = (candidate: Candidate) => Promise<TrialResult>;

/** An interrupted run can fail but cannot pass, so counting its failure would inflate a rate. */
export function onlyCompleteRuns(trial: RunCandidate): RunCandidate {
  return async (candidate) => {
    const run = await trial(candidate);
    return run.result?.interrupted ? { ...run, outcome: "undecided", reason: interrupted } : run;
  };
}

/**
 * A run has the same failure if it shows the finding and its harm. A lost write can stand for a stale read if both runs lost
 * acknowledged writes, because chance decides which of the two shows first. A milder anomaly never stands for a worse one.
 */
export function classifyTrial(
  { kind, harm, result: original }: Finding & Partial<Pick<Failure, "result">>,
  result: RunResult,
): TrialResult {
  if (result.verdict === "invalid") {
    const [tested = ""] = kind.split(", ");
    const names = nameFinding(tested, symptomsOf(result));
    const shown = (wanted: string) =>
      names.find((one) =>
        [one, asLoss(one)].some(
          (name) => covers(asLoss(wanted), name) || mayBe(asLoss(wanted), name),
        ),
      );
    const hasLoss = (run?: RunResult) => lostWritesIn(run?.checks ?? []) !== undefined;
    const isLoss = mayBe(`${tested}, stale read`, kind) && hasLoss(original) && hasLoss(result);
    const same = shown(kind) ?? (isLoss ? shown(`${tested}, lost write`) : undefined);
    if (same === undefined)
      return { outcome: "other", reason: names[0] ?? result.sentence, result };
    if (harm === undefined || shown(harm)) return { outcome: "same", reason: same, result };
    return { outcome: "other", reason: `${same}, without ${shortName(harm)}`, result };
  }
  const problem = result.interrupted ? interrupted : result.environment[0];
  const isClean = result.verdict === "valid" && problem === undefined;
  return { outcome: isClean ? "clean" : "undecided", reason: problem ?? result.sentence, result };
}
