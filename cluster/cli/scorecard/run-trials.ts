import { rm } from "node:fs/promises";
import { join } from "node:path";
import { messageOf } from "porcupine-ts/internal";
import { countFaults } from "../../../reports/campaign/fault-counts.ts";
import type { ScoredRun } from "../../../reports/campaign/scorecard.ts";
import { executeRun, executeSeed, withFolder } from "../../run/execute/executor.ts";
import { range, runMany } from "../../run/execute/run-many.ts";
import { failedCheckers, type SimSummary } from "../../run/execute/sim-summary.ts";
import { findBug, findByName } from "../../run/planning/find-by-name.ts";
import { planRun, type Registries } from "../../run/planning/plan-run.ts";
import type { RunRequest, SimRun, Simulator } from "../../run/run-request.ts";
import type { RunTrials } from "./trials.ts";

/** A real run gets a subfolder of `folder`. */
type Context = Pick<RunRequest, "driver" | "onProgress"> & {
  readonly registries: Registries;
  readonly folder: string;
};

/** Null if the run was interrupted. */
type Ended = ScoredRun | { readonly error: string } | null;

/** Runs the scorecard's trials on any driver. */
export function trialRunner(context: Context): RunTrials {
  const { driver, registries } = context;
  return async ({ workloads, bug: id }, { first, step }, limits) => {
    const { budgetSeconds, runsMax, drainSignal, abortSignal } = limits;
    const trials: ScoredRun[] = [];
    let spentMs = 0;
    const budget = { limitMs: budgetSeconds * 1000, spentMs: () => spentMs };
    const until = () => limits.stopsWhenCaught === true && trials.at(-1)?.verdict === "invalid";
    await runMany(range(1, runsMax), { budget, until, signal: drainSignal }, async (count) => {
      const seed = first + (count - 1) * step;
      const workload = workloads[(count - 1) % workloads.length];
      if (workload === undefined) throw new RangeError("a scorecard needs a workload");
      const system = findByName("system", workload.subject, registries.systems);
      const bug = id === null ? null : findBug(system, id);
      const run = { workload, system, bug, seed, drainSignal, abortSignal };
      const startMs = performance.now();
      const ended = await ("simulate" in driver
        ? simulatedTrial(driver, run)
        : realTrial(context, run).catch((error) => ({ error: messageOf(error) })));
      if (ended === null) return;
      // Errors also use up the budget, so that the loop ends even if every run fails.
      spentMs += "error" in ended ? performance.now() - startMs : ended.seconds * 1000;
      if ("error" in ended) limits.onError(seed, ended.error);
      else trials.push(ended);
    });
    return trials;
  };
}

async function simulatedTrial(driver: Simulator, run: SimRun): Promise<Ended> {
  const result = await executeSeed(driver, run);
  if (result === null || "error" in result) return result;
  return trialOf(run, result, result.simulationMs + result.checkMs);
}

async function realTrial(
  { folder, onProgress, ...context }: Context,
  run: SimRun,
): Promise<ScoredRun> {
  const { workload, bug, seed } = run;
  const startMs = performance.now();
  const plan = planRun({ ...context, ...run, source: workload.name, flags: { bug: bug?.id } });
  const out = join(folder, `${bug?.id ?? "correct"}-${workload.name}-${seed}`);
  // An ablation repeats the same seeds.
  await rm(out, { recursive: true, force: true });
  const request = await withFolder(plan, { ...run, onProgress, onViolation: onProgress }, out);
  const { verdict, checks, faults } = await executeRun(request);
  const outcome = { verdict, caughtBy: failedCheckers(checks), faults: countFaults(faults) };
  return trialOf(run, outcome, performance.now() - startMs);
}

function trialOf(
  { seed, workload }: SimRun,
  { verdict, caughtBy, faults: counts }: Pick<SimSummary, "verdict" | "caughtBy" | "faults">,
  tookMs: number,
): ScoredRun {
  const injected = Object.entries(counts).map(([kind, count]) => [kind, count.injected] as const);
  const faults = Object.fromEntries(injected.filter(([, count]) => count > 0));
  return { seed, workload: workload.name, verdict, caughtBy, seconds: tookMs / 1000, faults };
}
