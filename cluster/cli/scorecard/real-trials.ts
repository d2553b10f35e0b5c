import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { messageOf } from "porcupine-ts";
import type { Trial } from "../../../reports/campaign/scorecard.ts";
import type { RunResult } from "../../../reports/result.ts";
import type { FullRegistries } from "../../registry/registry.ts";
import { runLifecycle } from "../../run/lifecycle/run-lifecycle.ts";
import { planRun } from "../../run/planning/plan-run.ts";
import type { AnyDriver } from "../../run/run-request.ts";
import type { RunTrials } from "./trials.ts";

/** Executes trials as whole runs on a real driver, each in a subfolder of `folder`. */
export function runRealTrials(context: {
  readonly registries: FullRegistries;
  readonly driver: AnyDriver;
  readonly folder: string;
  readonly onProgress: (line: string) => void;
}): RunTrials {
  const { registries, driver, folder, onProgress } = context;
  return async ({ workloads, bug }, seeds, limits) => {
    const { budgetSeconds, runsMax = Number.POSITIVE_INFINITY, drainSignal, abortSignal } = limits;
    const trials: Trial[] = [];
    const startMs = performance.now();
    const isSpent = (): boolean => (performance.now() - startMs) / 1000 >= budgetSeconds;
    for (let count = 0; count < runsMax && !isSpent() && !drainSignal.aborted; count++) {
      const seed = seeds.first + count * seeds.step;
      const workload = workloads[count % workloads.length];
      if (workload === undefined) throw new RangeError("a scorecard needs a workload");
      const beganMs = performance.now();
      try {
        const runDir = join(folder, `${bug ?? "correct"}-${workload.name}-${seed}`);
        await mkdir(runDir, { recursive: true });
        const flags = bug === null ? {} : { bug };
        const plan = planRun({ workload, source: workload.name, flags, registries, driver, seed });
        const request = {
          ...plan,
          runDir,
          drainSignal,
          abortSignal,
          onProgress,
          onViolation: onProgress,
        };
        const result = await runLifecycle(request);
        trials.push(trialOf(result, workload.name, (performance.now() - beganMs) / 1000));
      } catch (error) {
        limits.onError(seed, messageOf(error));
      }
      if (limits.stopsWhenCaught === true && trials.at(-1)?.verdict === "invalid") break;
    }
    return trials;
  };
}

function trialOf(result: RunResult, workload: string, seconds: number): Trial {
  const { seed, verdict, checks } = result;
  const faults: Record<string, number> = {};
  for (const { fault, injectedAt } of result.faults) {
    if (injectedAt !== null) faults[fault] = (faults[fault] ?? 0) + 1;
  }
  const caughtBy = checks.filter((check) => check.verdict === "invalid").map((one) => one.checker);
  return { seed, workload, verdict, seconds, caughtBy, faults };
}
