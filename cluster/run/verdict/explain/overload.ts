import { stallsIn } from "porcupine-ts/internal";
import { isOfRestarts } from "../../../../reports/explanation/nodes/node-checks.ts";
import type { CpuShortage, RunResult } from "../../../../reports/result.ts";
import { runLines } from "../../../../workloads/src/clients/run-lines.ts";
import { isOfService } from "../checks/availability.ts";
import type { Evaluation } from "../evaluate-run.ts";

/** A check that gave up sooner did not run out of time. */
const slowCheckMs = 1000;

/**
 * Whether this machine was short of CPU. Pressure alone says little, because a run without a `rate` uses all cores. Late timers
 * alone may be this process's own work. A guest's kernel does not count steal time as pressure.
 */
export function isStarved(shortage: CpuShortage | undefined): boolean {
  if (shortage === undefined) return false;
  const { pressurePercent = 100, stealPercent, lagMs, stalledPercent } = shortage;
  const isContended = pressurePercent >= 50 || stealPercent >= 10;
  return stealPercent >= 40 || (isContended && (lagMs >= 20 || stalledPercent >= 10));
}

/** Whether the run was short of CPU, and whether that explains its lack of a verdict. */
export function overloadOf(evaluation: Evaluation): Pick<RunResult, "overload"> {
  const { shortage, extendedMs, hasBackedOff = false } = evaluation.run.load;
  if (shortage === undefined) return {};
  const wasStarved = hasBackedOff || extendedMs !== undefined || isStarved(shortage);
  const isCause = explains(evaluation, wasStarved);
  if (!wasStarved && !isCause) return {};
  return { overload: { ...shortage, ...(extendedMs !== undefined && { extendedMs }), isCause } };
}

function explains({ run, verdict, gaps, checks }: Evaluation, wasStarved: boolean): boolean {
  // A campaign repeats a run that overload explains, which would discard the anomaly.
  if (run.load.hasLiveAnomaly || run.isInterrupted) return false;
  // A gap says why a claim was not tested. It has a `speed` if a slow machine can cause it.
  if (verdict === "vacuous") return wasStarved && gaps.some(({ speed }) => speed !== undefined);
  if (verdict !== "unknown") return false;
  // The system's own backlog explains the verdict.
  const waits = (["drain", "last-round"] as const).flatMap((f) => runLines.named(run.load.ops, f));
  if (waits.some(({ value }) => value.isBehind)) return false;
  const hasStalled = stallsIn(run.load.ops).length > 0;
  return checks.some((check) => {
    const hasLimit = isOfService(check) || isOfRestarts(check) || "withinMs" in (check.stats ?? {});
    const isSlow = wasStarved && check.tookMs >= slowCheckMs;
    return check.verdict === "unknown" && ((hasLimit && hasStalled) || isSlow);
  });
}
