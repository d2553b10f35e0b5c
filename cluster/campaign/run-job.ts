import { existsSync } from "node:fs";
import { mkdir, rename, rm } from "node:fs/promises";
import { basename, dirname, join, relative } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { messageOf } from "porcupine-ts/internal";
import {
  type CampaignRun,
  firstAttemptFolder,
  outcomeOf,
  skipReasons,
} from "../../reports/campaign/campaign.ts";
import { digestOf } from "../../reports/campaign/files/digest.ts";
import { readDigest } from "../../reports/campaign/files/read-digest.ts";
import type { StatusFileWriter } from "../../reports/campaign/files/status-file.ts";
import type { CampaignRun as Cell } from "../../workloads/src/reader/expand-matrix.ts";
import { type AdvisedError, InputError } from "../interfaces/errors.ts";
import { scaled } from "../interfaces/utilities/timeout-scale.ts";
import { codeOf, isDiskFull } from "../run/execute/error-kind.ts";
import { executeInMemory, executeRun, withFolder } from "../run/execute/executor.ts";
import { keepResult } from "../run/execute/salvage-finding.ts";
import type { RunPlan } from "../run/planning/plan-run.ts";
import { folderCommand } from "../run/planning/repeat-command.ts";
import type { RunRequest } from "../run/run-request.ts";
import {
  afterAttempt,
  cellNameOf,
  failedRun,
  finishedRun,
  skippedRun,
  withElapsed,
} from "./campaign-records.ts";
import type { Pacing } from "./job-pacer.ts";
import { type CampaignRunOptions, planCell } from "./plan-campaign.ts";

export type JobRequest = Omit<CampaignRunOptions, "jobs" | "budgetMs"> &
  Pacing &
  Pick<RunRequest, "runDir" | "drainSignal" | "abortSignal" | "onProgress" | "shouldStop"> & {
    /** The campaign's folder. */
    readonly folder: string;
    readonly now: Pick<StatusFileWriter, "begin">;
    /** Whether the run gets a folder and a report even if it finds nothing. */
    readonly isSample: boolean;
    readonly onNote: (line: string) => void;
    /** Called immediately with the error that ended a run without a result. */
    readonly onError: (error: unknown) => void;
  };

/** The campaign's record of a run, and the error that ended the run without a result. */
export type JobResult = { readonly run: CampaignRun; readonly error?: unknown };

const availableWithinMs = scaled(600_000);
const pollMs = 2000;
const removedSentence = "They showed no anomaly, so the campaign removed them.";

/** Executes one run of a campaign, and retries it once after an environment failure. */
export async function runJob(request: JobRequest, cell: Cell): Promise<JobResult> {
  const first = await attempt(request, cell);
  const { environment = "" } = first.run;
  if (outcomeOf(first.run) !== "environment" || request.drainSignal.aborted) return first;
  request.onNote(`retrying after an environment failure: ${environment}`);
  await untilAvailable(request);
  if (request.drainSignal.aborted) return first;
  // Only the first attempt's logs show why it failed.
  const putBack = await setAside(request.runDir, "logs");
  const { run, error } = await attempt(request, cell);
  await putBack("first-attempt-logs");
  return { run: { ...afterAttempt(first.run, run), failedBefore: environment }, error };
}

/** Repeats a run that overload left without a verdict. Its files are kept, because it may show a hang that does not recur. */
export async function rerunJob(
  folder: string,
  first: JobResult,
  execute: () => Promise<JobResult>,
): Promise<JobResult> {
  const { runDir, sentence, verdict } = first.run;
  const putBack = runDir === null ? null : await setAside(join(folder, runDir), ".");
  const { run, error } = await execute().catch(async (thrown: unknown) => {
    await putBack?.(".");
    throw thrown;
  });
  await putBack?.(run.skipped === undefined ? firstAttemptFolder : ".");
  // A resumed campaign repeats an interrupted run.
  if (run.skipped !== undefined) return run.skipped === skipReasons.interrupted ? { run } : first;
  const missed = (verdict === "unknown" || first.run.missedLimitBefore) && {
    missedLimitBefore: true as const,
  };
  return { run: { ...afterAttempt(first.run, run), disturbedBefore: sentence, ...missed }, error };
}

/** Saves a part of a run's folder from the next attempt. Either attempt may end without a folder. */
async function setAside(runDir: string, part: string): Promise<(name: string) => Promise<void>> {
  const aside = join(dirname(runDir), `.${basename(runDir)}-${part}`);
  const remove = (path: string) => rm(path, { recursive: true, force: true });
  await remove(aside);
  await rename(join(runDir, part), aside).catch(() => undefined);
  return async (name) => {
    if (!existsSync(aside)) return;
    const target = join(runDir, name);
    await remove(target);
    // On a full disk, the files stay aside.
    await mkdir(dirname(target), { recursive: true })
      .then(() => rename(aside, target))
      .catch(() => undefined);
  };
}

/** A restarted Docker engine takes a while to become available. */
async function untilAvailable({ driver, drainSignal }: JobRequest): Promise<void> {
  const untilMs = performance.now() + availableWithinMs;
  while (!drainSignal.aborted && performance.now() < untilMs) {
    if (!("boot" in driver) || (await driver.unavailable()) === null) return;
    await sleep(pollMs);
  }
}

async function attempt(request: JobRequest, cell: Cell): Promise<JobResult> {
  const { driver, onError, shouldStop, onStall, onCheck } = request;
  const startMs = performance.now();
  try {
    const flags = { ...request.flags, ...(shouldStop === undefined && { keepGoing: true }) };
    const planned = planCell(cell, { ...request, flags });
    // The campaign chooses the length of a boot, so its seed alone does not repeat it.
    const repeat = cell.workload.search?.bootLoadMs
      ? folderCommand(request.runDir, driver.access)
      : planned.repeat;
    const plan = {
      ...planned,
      repeat,
      repeatsAllFindings: true,
      onStall,
      onCheck,
      ...(planned.shouldStop && { shouldStop }),
    };
    const run = await ("simulate" in driver ? runSimulated : runWithFiles)(request, cell, plan);
    return { run: withElapsed(run, performance.now() - startMs) };
  } catch (error) {
    if (error instanceof InputError) {
      return { run: skippedRun(cell, driver.name, error.message) };
    }
    if (isInterruption(error)) {
      return { run: skippedRun(cell, driver.name, skipReasons.interrupted) };
    }
    onError(error);
    const durationMs = Math.round(performance.now() - startMs);
    return { run: failedRun(cell, driver.name, { error, durationMs }), error };
  }
}

/** A failed cleanup after an interruption is an `AggregateError`, which must be reported. */
function isInterruption(error: unknown): boolean {
  return codeOf(error) === "E_INTERRUPTED";
}

/** A simulated run that found nothing needs only its line in the run log. Any other is simulated again for its files. */
async function runSimulated(request: JobRequest, cell: Cell, plan: RunPlan): Promise<CampaignRun> {
  const { result, figures, turns, events } = await executeInMemory(plan, request);
  const digest = { ...digestOf({ result, figures, turns }), events };
  const unwritten = { ...finishedRun(cell, plan.driver.name, result), digest };
  const needsFolder = result.verdict === "invalid" || result.verdict === "unknown";
  if (!needsFolder && !request.isSample) return unwritten;
  // The verdict still holds without the files, and the seed reproduces it.
  const withoutFiles = (environment: string): CampaignRun =>
    needsFolder ? { ...unwritten, environment } : unwritten;
  try {
    const run = await runWithFiles(request, cell, plan);
    // A run's files do not record its protocol events.
    if (!run.interrupted || run.verdict === "invalid")
      return { ...run, digest: { ...run.digest, events } };
  } catch (error) {
    if (!isInterruption(error)) {
      request.onError(error);
      return withoutFiles(messageOf(error));
    }
  }
  await rm(request.runDir, { recursive: true, force: true });
  return withoutFiles("interrupted before its files were written");
}

async function runWithFiles(request: JobRequest, cell: Cell, plan: RunPlan) {
  const { folder, runDir, now, onProgress, onError } = request;
  // Remove the leftovers of a killed run or an environment failure.
  await rm(runDir, { recursive: true, force: true });
  let isCutShort = false;
  const onSalvaged = (error: Error): void => {
    // The complete verdict of a simulated run is already known.
    if (plan.driver.isSimulated) throw error;
    onError(error);
    isCutShort = true;
  };
  const status = { file: now, name: cellNameOf(cell) };
  const run = await withFolder(plan, { ...request, onViolation: onProgress }, runDir);
  const result = await executeRun(run, { status, onSalvaged }).catch(async (error: unknown) => {
    // On a full disk, a run's partial files would leave no space for the campaign's files.
    if (!isDiskFull(error)) throw error;
    await rm(runDir, { recursive: true, force: true });
    const first: AdvisedError = error instanceof AggregateError ? error.errors[0] : error;
    if (first.withoutAdvice !== undefined)
      error.message = first.message = `${first.withoutAdvice} ${removedSentence}`;
    throw error;
  });
  if (result.verdict === "invalid") {
    // A complete run without result.json lists the failed write last. That no longer holds once the file is kept.
    const environment = isCutShort ? result.environment : result.environment.slice(0, -1);
    await keepResult(folder, runDir, { ...result, environment }).catch(onError);
  }
  const files = { runDir: relative(folder, runDir), digest: await readDigest(runDir, result) };
  return { ...finishedRun(cell, plan.driver.name, result), ...files };
}
