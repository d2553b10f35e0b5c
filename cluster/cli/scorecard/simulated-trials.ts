import type { Trial } from "../../../reports/campaign/scorecard.ts";
import type { Workload } from "../../../workloads/workload.ts";
import type { SeedResult } from "../../simulator/sweep/run-seed.ts";
import { type SweepSpec, simulateInWorkers } from "../../simulator/sweep/simulate-in-workers.ts";
import type { RunTrials } from "./trials.ts";

/** Runs the seeds that `next` returns, until none is left. */
type TrialSpec = (options: {
  readonly spec: SweepSpec;
  readonly next: () => number | undefined;
  readonly onResult: (result: SeedResult) => void;
  /** One seed at a time: the next depends on what the one before it showed. */
  readonly isStepwise: boolean;
  readonly abortSignal: AbortSignal;
}) => Promise<void>;

/** Runs trials in simulation, on a dedicated worker thread. */
export const runSimulatedTrials: RunTrials = trialsBy(({ isStepwise, ...options }) =>
  simulateInWorkers({ ...options, jobs: 1, ...(isStepwise ? { seedsAtATime: 1 } : {}) }),
);

/** Simulated trials that `execute` runs. */
export function trialsBy(execute: TrialSpec): RunTrials {
  return async ({ workloads, bug }, seeds, limits) => {
    const { budgetSeconds, runsMax = Number.POSITIVE_INFINITY, drainSignal, abortSignal } = limits;
    const trials: Trial[] = [];
    let spent = 0;
    let started = 0;
    let isCaught = false;
    const next = (): number | undefined => {
      if (isCaught && limits.stopsWhenCaught === true) return undefined;
      if (drainSignal.aborted || spent >= budgetSeconds || started >= runsMax) return undefined;
      return seeds.first + seeds.step * started++;
    };
    let resultMs = performance.now();
    const onResult = (result: SeedResult): void => {
      const sinceMs = performance.now() - resultMs;
      resultMs += sinceMs;
      if ("error" in result) {
        // Errors also use up the budget, so that the loop ends even if every run fails.
        spent += sinceMs / 1000;
        limits.onError(result.seed, result.error);
        return;
      }
      const trial = trialOf(result, workloads);
      spent += trial.seconds;
      isCaught ||= trial.verdict === "invalid";
      trials.push(trial);
    };
    const spec = { workloads, bug, repeats: "none" } as const;
    await execute({
      spec,
      next,
      onResult,
      isStepwise: limits.stopsWhenCaught === true,
      abortSignal,
    });
    return trials;
  };
}

function trialOf(
  result: Exclude<SeedResult, { readonly error: string }>,
  workloads: readonly Workload[],
): Trial {
  const { seed, verdict, caughtBy, faults, simulationMs, checkMs } = result;
  const injected = Object.entries(faults).map(([kind, count]) => [kind, count.injected] as const);
  return {
    seed,
    workload: workloads[seed % workloads.length]?.name ?? "",
    verdict,
    caughtBy,
    seconds: (simulationMs + checkMs) / 1000,
    faults: Object.fromEntries(injected.filter(([, count]) => count > 0)),
  };
}
