import { type CheckResult, checkers, models, type Op, skipCustom } from "porcupine-ts";
import { expectationsOf } from "../../nemesis/verdict/survivable.ts";
import type { CheckerResult } from "../../reports/result.ts";
import { customCheckOf } from "../../workloads/custom-check.ts";
import type { CheckSpec, Workload } from "../../workloads/workload.ts";
import { runCustomCheckNow } from "../checks/run-blocking.ts";
import type { Invariants, Violation } from "../raft/invariants.ts";
import { invariantsResult } from "../raft/trace-check/invariants-result.ts";
import { voterNames } from "../run/planning/node-names.ts";
import { checkAvailability, needsLiveness } from "../run/verdict/availability.ts";
import { judge } from "../run/verdict/judge.ts";
import type { Judged } from "../run/verdict/judged.ts";
import { logsToCheck, withLogs } from "../run/verdict/logs-to-check.ts";
import { namedMoments } from "../run/verdict/named-moments.ts";
import { exitsResult } from "../run/verdict/node-exits.ts";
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

/** Runs all checks on a simulated run: the workload's checkers, Raft's invariants and unexpected node exits. */
export function checkSimulated(
  { workload, subject }: SimPlan,
  simulated: Simulated,
): CheckerResult[] {
  const { load, unhealthy, invariants, watch, exits } = simulated;
  const { safeUntilNs, liveness } = expectationsOf(voterNames(workload), load.records);
  const { logs, stats } = simulated;
  const asked = withLogs(
    workload.check.filter(({ checker }) => liveness || !needsLiveness.has(checker)),
    () => logsToCheck(logs, { ...load, startedMs: 0, endNs: stats.virtualNs, safeUntilNs }),
  );
  const isSafe = safeUntilNs === Number.POSITIVE_INFINITY;
  const ops = judgedOps(workload, simulated);
  const checks =
    unhealthy === null
      ? asked.map((spec) => checkNow(spec, ops))
      : [finding("liveness", unhealthy)];
  if (subject.checkTraces !== null) {
    const before = observedBefore(invariants, safeUntilNs);
    const moments = namedMoments(checks, load.ops);
    const untilNs = isSafe ? null : safeUntilNs;
    checks.push(
      invariantsResult(before, { problem: null, notes: [], tookMs: 0, moments, untilNs }),
    );
  }
  // A node that discovers that it has lost data is allowed to exit.
  if (!isSafe) return checks;
  if (subject.protocol !== undefined && watch !== undefined) {
    checks.push({ ...watch.judge(ops), checker: subject.protocol.checker, tookMs: 0 });
  }
  if (exits.length > 0) checks.push(exitsResult(exits));
  return [...checks, ...checkAvailability(workload, load)];
}

/** Returns the part of the history in which safety is guaranteed. It ends when a node that lost durable data rejoins. */
export function judgedOps(workload: Workload, { load }: Simulated): readonly Op[] {
  const { safeUntilNs } = expectationsOf(voterNames(workload), load.records);
  if (safeUntilNs === Number.POSITIVE_INFINITY) return load.ops;
  return load.ops.filter(({ time }) => time < safeUntilNs);
}

/** Computes the verdict of a simulated run, by the same rules as for any other run. */
export function judgeSimulated(plan: SimPlan, simulated: Simulated): Judged {
  const { workload } = plan;
  const checks = checkSimulated(plan, simulated);
  const { load, stats, unhealthy, lives } = simulated;
  const durationMs = Math.round(stats.virtualNs / 1e6);
  const judged = judge({ workload, load, checks, durationMs, environment: [], lives });
  // If the cluster never came up, that is the only finding, so drop the reasons for a vacuous run.
  return unhealthy === null ? judged : { ...judged, vacuous: [], vacuousCodes: [] };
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

function finding(checker: string, summary: string): CheckerResult {
  return { checker, verdict: "invalid", summary, anomalies: [], tookMs: 0 };
}

function checkNow({ checker: name, options }: CheckSpec, ops: readonly Op[]): CheckerResult {
  const custom = customCheckOf({ checker: name, options });
  if (custom !== null) return runCustomCheckNow(custom, ops);
  return { ...checkSafely(name, options, ops), checker: name, tookMs: 0 };
}

/** The verdict is `unknown` if the checker throws. */
function checkSafely(name: string, options: CheckSpec["options"], ops: readonly Op[]): CheckResult {
  const checker = checkers[name];
  if (checker === undefined)
    throw new RangeError(`unknown checker ${name} in a validated workload`);
  try {
    const known = models[String(options["model"])]?.functions ?? checker.functions ?? [];
    return checker.check(skipCustom(ops, known), options, budget);
  } catch (error) {
    const summary = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
    return { verdict: "unknown", summary, anomalies: [] };
  }
}
