import { symptomsOf } from "../../../reports/campaign/files/digest.ts";
import { mayBe, nameFinding } from "../../../reports/campaign/findings/name-finding.ts";
import { lostWritesClause } from "../../../reports/explanation/totals.ts";
import type { RunResult } from "../../../reports/result.ts";
import type { Mapping } from "../../../workloads/yaml/yaml-source.ts";
import type { Failure } from "./failure.ts";

/** A variation of a failed run. */
export type Candidate = {
  readonly workload: Mapping;
  readonly seed: number;
  /** Replaces the nodes' image, as `--image` does. */
  readonly image?: string;
  /** A new or empty folder for the run's files. Without it, none are kept. */
  readonly keepIn?: string;
};

export type TrialResult = {
  /** `same` and `other` are failures, of the original kind or not. `undecided` is no evidence either way. */
  readonly outcome: "same" | "other" | "clean" | "undecided";
  /** The name of the finding, or the run's summary, or what went wrong. */
  readonly reason: string;
  /** Absent if the run did not finish. */
  readonly result?: RunResult;
  /** For `same`, if the trial knows it: as in `Failure`. */
  readonly anomalyNs?: number | null;
  /** Why the run did not finish: an impossible candidate, an environment failure or Ctrl-C. */
  readonly error?: unknown;
};

/** Runs a candidate once. Rejects only for an internal error. */
export type Trial = (candidate: Candidate) => Promise<TrialResult>;

/**
 * Two failures are of the same kind if a campaign would list both runs under one finding, or if both lost acknowledged writes.
 * Chance decides whether such a loss first shows as a stale read or as a lost write.
 */
export function judgeTrial(
  { kind, result: original }: Pick<Failure, "kind"> & Partial<Pick<Failure, "result">>,
  result: RunResult,
): TrialResult {
  if (result.verdict === "invalid") {
    const [tested = ""] = kind.split(", ");
    const namesOf = (checks: RunResult["checks"]) => nameFinding(tested, symptomsOf({ checks }));
    const names = namesOf(result.checks);
    const naming = original?.checks.filter((check) => namesOf([check])[0] === kind) ?? [];
    const isLoss = lostWritesClause(naming) !== "" && lostWritesClause(result.checks) !== "";
    const same = names.find((name) => mayBe(name, kind) || mayBe(kind, name));
    const reason = same ?? names[0] ?? result.sentence;
    return { outcome: same !== undefined || isLoss ? "same" : "other", reason, result };
  }
  const problem = result.interrupted ? "the run was interrupted" : result.environment[0];
  const isClean = result.verdict === "valid" && problem === undefined;
  return { outcome: isClean ? "clean" : "undecided", reason: problem ?? result.sentence, result };
}
