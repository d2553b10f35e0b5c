// Checks a finished simulation. `hosted` is present if the nodes ran a user's program, which brings its own checks. After
// `safeUntilNs`, faults have exceeded what the system tolerates, so violations no longer count.
import { type CheckResult, checkers, models, type Op } from "porcupine-ts";
import { checkForGroups, checkWithoutCustom } from "porcupine-ts/internal";
import { matchLines } from "porcupine-ts/node";
import type { CheckerResult } from "../../../reports/result.ts";
import { customCheckOf } from "../../../workloads/src/custom-check.ts";
import type { CheckSpec } from "../../../workloads/src/workload.ts";
import { runCustomCheckNow } from "../../run/custom-code/run-blocking.ts";
import { logsToCheck } from "../../run/verdict/checks/logs-to-check.ts";
import { type Evaluation, evaluateRunNow } from "../../run/verdict/evaluate-run.ts";
import { explainRun } from "../../run/verdict/explain/explain-run.ts";
import type { Judged } from "../../run/verdict/explain/judged.ts";
import type { Invariants, Violation } from "../built-in/raft/invariants.ts";
import { invariantsResult } from "../built-in/raft/trace-check/invariants-result.ts";
import { drawSimulation, type SimPlan } from "./sim-plan.ts";
import { type Simulated, simulate } from "./simulate.ts";

/** The budget counts steps, never time, because a verdict must be the same on every machine. */
const budget = { stepsMax: 20_000_000, configurationsMax: 4_000_000, shouldStop: () => false };

/** Simulates one seed in memory, and computes its verdict. Calls `onSimulated` between the two steps. */
export function simulateAndCheck(
  plan: SimPlan,
  seed: number,
  onSimulated?: () => void,
): { readonly simulated: Simulated; readonly judged: Judged } {
  const simulated = simulate(drawSimulation(plan, seed, { onProgress: null }));
  onSimulated?.();
  return { simulated, judged: judgeSimulated(plan, simulated) };
}

/** Decides the verdict of a simulated run, by the same rules as for any other run. */
export function evaluateSimulated(
  { workload, system, terms }: SimPlan,
  simulated: Simulated,
): Evaluation {
  const { load, unhealthy, invariants, watch, exits, logs, stats, hosted } = simulated;
  const stop = hosted?.stoppedBy();
  const { protocol, checkTraces } = system;
  return evaluateRunNow({
    ...terms,
    workload,
    load,
    ...(stop && { checks: [stop] }),
    // A host reports itself why its nodes did not start.
    ...(unhealthy === null || hosted
      ? {
          checkHistory: (checks, ops) => [
            ...(hosted?.judge(ops, checkHistory) ?? []),
            ...checkHistory(checks, ops),
          ],
        }
      : { bootFailure: unhealthy }),
    checkInvariants: (moments, safeUntilNs) => {
      if (checkTraces === null) return [];
      const before = observedBefore(invariants, safeUntilNs);
      const untilNs = Number.isFinite(safeUntilNs) ? safeUntilNs : null;
      return [invariantsResult(before, { problem: null, notes: [], tookMs: 0, moments, untilNs })];
    },
    checkProtocol: () =>
      protocol && watch ? [{ ...watch.judge(load.ops), checker: protocol.checker, tookMs: 0 }] : [],
    logs: (safeUntilNs) =>
      logsToCheck(logs, { ...load, startedMs: 0, endNs: stats.virtualNs, safeUntilNs }),
    crashes: exits,
  });
}

/** The verdict of a simulated run, with its explanation. */
export function judgeSimulated(plan: SimPlan, simulated: Simulated): Judged {
  const durationMs = Math.round(simulated.stats.virtualNs / 1e6);
  return explainRun(evaluateSimulated(plan, simulated), { durationMs, lives: simulated.lives });
}

/** Returns the invariants without the violations from `untilNs` onwards. */
function observedBefore(invariants: Invariants, untilNs: number): Invariants {
  if (untilNs === Number.POSITIVE_INFINITY) return invariants;
  const isBefore = ({ timeNs }: Violation): boolean => timeNs < untilNs;
  const violations = invariants.violations().filter(isBefore);
  return {
    ...invariants,
    violations: () => violations,
    sample: () => invariants.sample().filter(isBefore),
    violationCount: () => violations.length,
  };
}

export function checkHistory(checks: readonly CheckSpec[], ops: readonly Op[]): CheckerResult[] {
  return checks.map(({ checker, options }) => {
    const custom = customCheckOf({ checker, options });
    if (custom !== null) return runCustomCheckNow(custom, ops);
    return { ...checkSafely(checker, options, ops), checker, tookMs: 0 };
  });
}

/** The verdict is `unknown` if the checker throws. */
function checkSafely(name: string, options: CheckSpec["options"], ops: readonly Op[]): CheckResult {
  const checker = checkers[name];
  if (checker === undefined)
    throw new RangeError(`unknown checker ${name} in a validated workload`);
  try {
    const known = models[String(options["model"])]?.functions ?? checker.functions ?? [];
    // The steps of a regular expression cannot be counted.
    const limits = { ...budget, matchLines };
    return checkForGroups(ops, options, (some) =>
      checkWithoutCustom(some, known, (own) => checker.check(own, options, limits)),
    );
  } catch (error) {
    const summary = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
    return { verdict: "unknown", summary, anomalies: [] };
  }
}
