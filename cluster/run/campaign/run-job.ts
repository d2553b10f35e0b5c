import { rename, rm } from "node:fs/promises";
import { join, relative } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { messageOf } from "porcupine-ts";
import { type CampaignRun, outcomeOf, skipReasons } from "../../../reports/campaign/campaign.ts";
import { digestOf } from "../../../reports/campaign/files/digest.ts";
import { readDigest } from "../../../reports/campaign/files/read-digest.ts";
import type { StatusFileWriter } from "../../../reports/campaign/files/status-file.ts";
import type { RunResult } from "../../../reports/result.ts";
import { createRunDir } from "../../../reports/store/run-folder.ts";
import type { CampaignRun as Cell } from "../../../workloads/reader/expand-matrix.ts";
import { ClusterError, InputError } from "../../interfaces/errors.ts";
import { resultOf } from "../lifecycle/result-of.ts";
import { runWatched } from "../lifecycle/run-watched.ts";
import type { RunPlan } from "../planning/plan-run.ts";
import type { AnyDriver, RunRequest, SimulatorThread } from "../run-request.ts";
import { cellNameOf, failedRun, finishedRun, skippedRun } from "./campaign-records.ts";
import { type CampaignRunOptions, planCell } from "./plan-campaign.ts";
import { isDiskFull, keepResult } from "./salvage-finding.ts";

export type JobRequest = CampaignRunOptions &
  Pick<RunRequest, "runDir" | "drainSignal" | "abortSignal" | "onProgress"> & {
    /** The campaign's folder. */
    readonly folder: string;
    readonly now: StatusFileWriter;
    /** The simulator thread; null on other drivers. */
    readonly thread: SimulatorThread | null;
    /** Whether the run gets a folder and a report even if it finds nothing. */
    readonly isSample: boolean;
    readonly onNote: (line: string) => void;
    /** Called immediately with the error that ended a run without a result. */
    readonly onError: (error: unknown) => void;
  };

/** How a started run ended: with a result or with an error. */
export type CellEnd = { readonly result: RunResult } | { readonly error: unknown };

/** The campaign's record of a run. `end` is null if the run never started. */
export type JobResult = { readonly run: CampaignRun; readonly end: CellEnd | null };

const availableWithinMs = 600_000;
const pollMs = 2000;

/** Executes one run of a campaign, and retries it once after an environment failure. */
export async function runJob(request: JobRequest, cell: Cell): Promise<JobResult> {
  const first = await attempt(request, cell);
  const { environment = "" } = first.run;
  if (outcomeOf(first.run) !== "environment" || request.drainSignal.aborted) return first;
  request.onNote(`retrying after an environment failure: ${environment}`);
  await untilAvailable(request);
  if (request.drainSignal.aborted) return first;
  // Only the first attempt's logs show why it failed. Either attempt may have ended without a folder.
  const aside = `${request.runDir}.logs`;
  await rename(join(request.runDir, "logs"), aside).catch(() => undefined);
  const { run, end } = await attempt(request, cell);
  await rename(aside, join(request.runDir, "first-attempt-logs")).catch(() =>
    rm(aside, { recursive: true, force: true }),
  );
  return { run: { ...run, failedBefore: environment }, end };
}

/** A restarted Docker engine takes a while to become available. */
async function untilAvailable(request: {
  driver: AnyDriver;
  drainSignal: AbortSignal;
}): Promise<void> {
  const { driver, drainSignal } = request;
  const untilMs = performance.now() + availableWithinMs;
  while (!drainSignal.aborted && performance.now() < untilMs) {
    if (!("boot" in driver) || (await driver.unavailable()) === null) return;
    await sleep(pollMs);
  }
}

async function attempt(request: JobRequest, cell: Cell): Promise<JobResult> {
  const { driver, onError } = request;
  const startMs = performance.now();
  try {
    const plan = planCell(cell, request);
    const unwritten = await simulateInMemory(request, cell, plan);
    const isShort = unwritten !== null && !needsFolder(unwritten.run);
    if (isShort && !request.isSample) return unwritten;
    if (unwritten === null)
      return await runWithFiles(request, cell, plan).catch(async (error: unknown) => {
        await dropIfFull(request, error);
        throw error;
      });
    // The verdict still holds without the files, and the seed reproduces it.
    const withoutFiles = (environment: string): JobResult =>
      isShort ? unwritten : { ...unwritten, run: { ...unwritten.run, environment } };
    try {
      const written = await runWithFiles(request, cell, plan);
      if (written.run.interrupted !== true || written.run.verdict === "invalid") {
        return withEventsOf(unwritten.run, written);
      }
    } catch (error) {
      await dropIfFull(request, error);
      if (!isInterruption(error)) {
        onError(error);
        return withoutFiles(messageOf(error));
      }
    }
    await rm(request.runDir, { recursive: true, force: true });
    return withoutFiles("interrupted before its files were written");
  } catch (error) {
    if (error instanceof InputError) {
      return { run: skippedRun(cell, driver.name, error.message), end: null };
    }
    if (isInterruption(error)) {
      return { run: skippedRun(cell, driver.name, skipReasons.interrupted), end: null };
    }
    onError(error);
    const reason = messageOf(error);
    const durationMs = Math.round(performance.now() - startMs);
    return { run: failedRun(cell, driver.name, { reason, durationMs }), end: { error } };
  }
}

/** A run's files do not record its protocol events. */
function withEventsOf({ digest }: CampaignRun, { run, end }: JobResult): JobResult {
  if (digest?.events === undefined || run.digest === undefined) return { run, end };
  return { run: { ...run, digest: { ...run.digest, events: digest.events } }, end };
}

/** On a full disk, a run's partial files would leave no space for the campaign's files. */
async function dropIfFull({ runDir }: JobRequest, error: unknown): Promise<void> {
  if (isDiskFull(error)) await rm(runDir, { recursive: true, force: true });
}

function isInterruption(error: unknown): boolean {
  return error instanceof ClusterError && error.code === "E_INTERRUPTED";
}

/** A simulated run that found nothing needs only its line in the run log. */
function needsFolder({ verdict }: CampaignRun): boolean {
  return verdict === "invalid" || verdict === "unknown";
}

/** Executes a run without writing files. Null if the driver cannot do that. */
async function simulateInMemory(
  { thread, driver, drainSignal }: JobRequest,
  cell: Cell,
  plan: RunPlan,
): Promise<JobResult | null> {
  if (thread === null) return null;
  const startedAt = new Date();
  const { figures, turns, events, ...outcome } = await thread.execute({ ...plan, drainSignal });
  const result = await resultOf(plan, {
    ...outcome,
    startedAt,
    interrupted: false,
    clockErrorNs: 0,
  });
  const digest = { ...digestOf({ result, figures, turns }), ...(events && { events }) };
  return { run: { ...finishedRun(cell, driver.name, result), digest }, end: { result } };
}

async function runWithFiles(request: JobRequest, cell: Cell, plan: RunPlan): Promise<JobResult> {
  const { folder, runDir, now, drainSignal, abortSignal, onProgress } = request;
  // Reuse the warm thread, because code runs slowly on a new one.
  const driver = { ...request.driver, ...(request.thread && { drive: request.thread.drive }) };
  // Remove the leftovers of a killed run or an environment failure.
  await rm(runDir, { recursive: true, force: true });
  await createRunDir({ run: plan.run, out: runDir });
  let isCutShort = false;
  const onSalvaged = (error: Error): void => {
    request.onError(error);
    isCutShort = true;
  };
  const result = await runWatched(
    { ...plan, driver, runDir, drainSignal, abortSignal, onProgress, onViolation: onProgress },
    // The verdict of a simulated run is already known.
    { now, name: cellNameOf(cell), ...(request.thread === null && { onSalvaged }) },
  );
  if (result.verdict === "invalid") {
    // A complete run without result.json lists the failed write last. That no longer holds once the file is kept.
    const environment = isCutShort ? result.environment : result.environment.slice(0, -1);
    await keepResult(folder, runDir, { ...result, environment }).catch(request.onError);
  }
  const digest = await readDigest(runDir, result);
  const run = { ...finishedRun(cell, driver.name, result), runDir: relative(folder, runDir) };
  return { run: { ...run, digest }, end: { result } };
}
