import assert from "node:assert/strict";
import type { CellName } from "../../../reports/campaign/campaign.ts";
import type { StatusFileWriter } from "../../../reports/campaign/files/status-file.ts";
import { driverTraits } from "../../../reports/drivers.ts";
import type { RunResult } from "../../../reports/result.ts";
import { createRunDir } from "../../../reports/store/run-folder.ts";
import { runLifecycle } from "../lifecycle/run-lifecycle.ts";
import { resultOf } from "../lifecycle/saved/result-of.ts";
import type { RunPlan } from "../planning/plan-run.ts";
import { timestamp } from "../planning/run-id.ts";
import type { RunRequest, Signals, SimRun, Simulator } from "../run-request.ts";
import { errorKind, isDiskFull } from "./error-kind.ts";
import { findingInPrefix } from "./salvage-finding.ts";
import type { SeedResult, SimDetails, SimOptions, SimSummary } from "./sim-summary.ts";

// Every command executes its runs through this file: with a folder, in memory, or as one seed of many.

/** Creates the run's folder: `out`, which must be new or empty, or a new folder among the user's runs. */
export async function withFolder(
  plan: RunPlan,
  watcher: Signals & Partial<Pick<RunRequest, "onProgress" | "onViolation">>,
  out?: string,
): Promise<RunRequest> {
  const ignore = (): void => undefined;
  const { drainSignal, abortSignal, onProgress = ignore, onViolation = ignore } = watcher;
  // A simulated run has the same id each time, but still needs a new folder. Other ids already give the time.
  const run = driverTraits(plan.driver.name).isDeterministic
    ? `${plan.run}-${timestamp(new Date())}`
    : plan.run;
  const runDir = await createRunDir({ run, ...(out !== undefined && { out }) });
  return { ...plan, runDir, drainSignal, abortSignal, onProgress, onViolation };
}

type ExecuteOptions = {
  /** Where the progress is published for `whitewater serve`, and under which name. */
  readonly status?: { readonly file: Pick<StatusFileWriter, "begin">; readonly name: CellName };
  /** Receives the error if the disk filled up after an anomaly was recorded. The run then still has a result. */
  readonly onSalvaged?: (error: Error) => void;
};

/** Executes a run, and writes its files and its report. */
export async function executeRun(
  request: RunRequest,
  { status, onSalvaged }: ExecuteOptions = {},
): Promise<RunResult> {
  const { workload, driver, seed, runDir } = request;
  const startedAt = new Date();
  const facts = { seed, driver: driver.name, loadMs: workload.durationMs };
  const watch = status?.file.begin({ ...status.name, ...facts });
  const onProgress = (line: string): void => {
    watch?.progress(line);
    request.onProgress(line);
  };
  const onViolation = (line: string): void => {
    watch?.violation(line);
    request.onViolation(line);
  };
  try {
    return await runLifecycle({ ...request, onProgress, onViolation }).finally(watch?.end);
  } catch (error) {
    if (!isDiskFull(error)) throw error;
    const found = await findingInPrefix(request, runDir, { startedAt, reason: error.message });
    if (found === null) throw error;
    onSalvaged?.(error);
    return found;
  }
}

/** Simulates a run without writing files. Its seed reproduces the run when they are needed. */
export async function executeInMemory(
  plan: RunPlan,
  { drainSignal, abortSignal }: Signals,
): Promise<SimDetails & Pick<SimSummary, "events"> & { readonly result: RunResult }> {
  assert("simulate" in plan.driver, "only the simulator runs without files");
  const facts = { startedAt: new Date(), interrupted: false, clockErrorNs: 0 };
  const run = { ...plan, drainSignal, abortSignal };
  const { details, events } = await plan.driver.simulate(run, { hasDetails: true });
  assert(details !== undefined, "the simulator returns the requested details");
  return { ...details, events, result: await resultOf(plan, { ...details, ...facts }) };
}

/** Simulates one seed of many. An internal error fails only that seed. Null if the run was interrupted. */
export async function executeSeed(
  driver: Simulator,
  run: SimRun,
  options: SimOptions = {},
): Promise<SeedResult | null> {
  try {
    return await driver.simulate(run, options);
  } catch (error) {
    if (errorKind(error) === "interrupted") return null;
    if (errorKind(error) !== "ourBug") throw error;
    return { seed: run.seed, error: (error instanceof Error && error.stack) || String(error) };
  }
}
