import assert from "node:assert/strict";
import { mergeVerdicts, type Verdict } from "porcupine-ts";
import type { CheckerResult, Exercised } from "../../../reports/result.ts";
import { endedInWarmUp, isOfWarmUp } from "./checks/check-phases.ts";
import { selectChecks } from "./checks/select-checks.ts";
import { exercisedIn } from "./exercised.ts";
import { type CheckedRange, checkedRange, type RunEvidence } from "./run-evidence.ts";
import { vacuityInput, vacuousReasons } from "./vacuity-rules.ts";
import type { VacuousReason } from "./vacuous-reasons.ts";

/** A run's verdict and what decided it. `explainRun` adds the words. */
export type Evaluation = {
  readonly run: RunEvidence & CheckedRange;
  readonly verdict: Verdict;
  readonly checks: readonly CheckerResult[];
  readonly vacuous: readonly VacuousReason[];
  readonly exercised: Omit<Exercised, "skipped">;
};

/** Decides the verdict of any run: derives the checked range, and applies the checks and then the vacuity rules. */
export async function evaluateRun(evidence: RunEvidence): Promise<Evaluation> {
  const run = withRange(evidence);
  const checks: CheckerResult[] = [];
  for (const check of selectChecks(run)) checks.push(...(await check(checks)));
  return conclude(run, checks);
}

/** Like `evaluateRun`, for evidence that is in memory. */
export function evaluateRunNow(evidence: RunEvidence): Evaluation {
  const run = withRange(evidence);
  const checks: CheckerResult[] = [];
  for (const check of selectChecks(run)) {
    const results = check(checks);
    assert(!(results instanceof Promise), "evidence in memory is checked without waiting");
    checks.push(...results);
  }
  return conclude(run, checks);
}

function withRange(evidence: RunEvidence): Evaluation["run"] {
  return { ...evidence, ...checkedRange(evidence, evidence.load) };
}

function conclude(run: Evaluation["run"], all: readonly CheckerResult[]): Evaluation {
  const checks = run.isPrefix
    ? all.filter(({ verdict }) => verdict === "invalid")
    : [...(endedInWarmUp(run) ? all.filter(isOfWarmUp) : all), ...unconfirmedStop(run.load, all)];
  const { exercised, vacuous: noFailover } = exercisedIn(run, run.load);
  // Advice to run longer would be wrong for a run that stopped on purpose, which is `invalid` or `unknown` anyway.
  const vacuous = run.load.stoppedEarly
    ? []
    : vacuousReasons({ ...vacuityInput(run), checks, noFailover });
  const verdicts = checks.map(({ verdict }) => verdict);
  if (vacuous.length > 0) verdicts.push("vacuous");
  if (checks.length === 0) verdicts.push("unknown");
  return { run, verdict: mergeVerdicts(verdicts), checks, vacuous, exercised };
}

/** A run that skipped faults because of an anomaly is never valid, so it never counts as evidence that a finding is gone. */
function unconfirmedStop(
  { stoppedEarly }: RunEvidence["load"],
  checks: readonly CheckerResult[],
): CheckerResult[] {
  if (stoppedEarly === undefined || checks.some(({ verdict }) => verdict === "invalid")) return [];
  const summary = `the run stopped early for an anomaly that the final check did not confirm (${stoppedEarly.anomaly}). Run it again with --keep-going`;
  return [{ checker: "live-check", verdict: "unknown", summary, anomalies: [], tookMs: 0 }];
}
