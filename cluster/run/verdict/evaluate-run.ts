import assert from "node:assert/strict";
import type { Verdict } from "porcupine-ts";
import { verdictOf } from "../../../reports/claims/claim.ts";
import type { CheckerResult } from "../../../reports/result.ts";
import { endedInWarmUp, isOfWarmUp } from "./checks/check-phases.ts";
import { unlessLockedOut } from "./checks/lockouts.ts";
import { selectChecks } from "./checks/select-checks.ts";
import type { ClaimRun } from "./claims/family.ts";
import { type Claims, settleClaims } from "./claims/settle-claims.ts";
import { exercisedIn, leadershipIn } from "./evidence/exercised.ts";
import { longestOutages } from "./evidence/longest-outages.ts";
import { type CheckedRange, checkedRange, type RunEvidence } from "./run-evidence.ts";

/** A run's verdict and what decided it. `explainRun` adds the words. */
export type Evaluation = Claims & {
  readonly run: ClaimRun;
  readonly verdict: Verdict;
  readonly checks: readonly CheckerResult[];
};

/** Decides the verdict of any run: derives the checked range, runs the checks, and settles the claims. */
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

function withRange(evidence: RunEvidence): RunEvidence & CheckedRange {
  return { ...evidence, ...checkedRange(evidence, evidence.load) };
}

function conclude(
  range: RunEvidence & CheckedRange,
  results: readonly CheckerResult[],
): Evaluation {
  const all = results.map((check) => unlessLockedOut(check, range.ops));
  const checks = range.isPrefix
    ? all.filter(({ verdict }) => verdict === "invalid")
    : [
        ...(endedInWarmUp(range) ? all.filter(isOfWarmUp) : all),
        ...unconfirmedStop(range.load, all),
      ];
  const leadership = leadershipIn(range.load.ops, range);
  const exercised = exercisedIn(range, leadership);
  const run = {
    ...range,
    checks,
    leadership,
    exercised,
    outages: longestOutages(range, leadership.seats()),
  };
  const settled = settleClaims(run);
  return { ...settled, run, verdict: verdictOf(settled.claims), checks };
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
