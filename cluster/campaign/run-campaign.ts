import { join } from "node:path";
import { messageOf } from "porcupine-ts/internal";
import {
  type CampaignResult,
  type CampaignRun,
  type CanaryResult,
  isPostponed,
  type Notes,
  skipReasons,
} from "../../reports/campaign/campaign.ts";
import type { CampaignSummary } from "../../reports/campaign/campaign-summary.ts";
import { cellKey, cellName } from "../../reports/campaign/cells.ts";
import { withoutRepeatedWords } from "../../reports/campaign/files/claim-digest.ts";
import { plural } from "../../reports/wording/describe.ts";
import type { CampaignRun as Cell } from "../../workloads/src/reader/expand-matrix.ts";
import { runMany, stopReason } from "../run/execute/run-many.ts";
import {
  cellNameOf,
  cellsOf,
  isDisturbed,
  runFolders,
  runLabel,
  skippedRun,
} from "./campaign-records.ts";
import { earlyStops } from "./early-stops.ts";
import { withBaseline, withTimeShare } from "./explorations.ts";
import { continuing } from "./explored-calls.ts";
import type { FolderCampaign } from "./fresh-seeds.ts";
import type { JobPacer, Pacing } from "./job-pacer.ts";
import { type CampaignRecord, openRecord } from "./open-record.ts";
import { type CampaignRunOptions, driverOf, isOpenEnded } from "./plan-campaign.ts";
import { prioritizeRuns } from "./prioritize-runs.ts";
import type { RemoteExecutor } from "./queue/remote-executor.ts";
import { lacksReports, rebuildReports } from "./rebuild-reports.ts";
import { removeOldRuns } from "./remove-old-runs.ts";
import { type ResumeState, runKey } from "./resume-state.ts";
import { areTried, runCanaries } from "./run-canaries.ts";
import { type JobRequest, type JobResult, rerunJob, runJob } from "./run-job.ts";
import { lastLoadMs, type Tracked, trackSearches } from "./search/track-search.ts";
import { shareTime } from "./share-time.ts";
import { type ShrinkRun, shrinkPauses, shrinkRest } from "./shrink-findings.ts";

export type CampaignRequest = {
  readonly campaign: FolderCampaign;
  /** An absolute path that exists and contains a `runs` folder. */
  readonly folder: string;
  /** Null unless the campaign is resumed. */
  readonly before: ResumeState | null;
  /** The users' current notes on findings. */
  readonly notes: Notes;
  /** The notes of findings that do not fail the campaign. */
  readonly baseline?: Notes;
  /** Remote workers that execute the runs instead of this machine. */
  readonly elsewhere?: RemoteExecutor;
  /** Adapts the number of parallel runs to the machine's free CPU and memory, in place of `jobs`. */
  readonly pacer?: JobPacer | undefined;
  /** Executes a run on a thread of its own. Default: this thread. */
  readonly runApart?: typeof runJob | undefined;
  /** Without it, no finding is shrunk. */
  readonly shrinkRun?: ShrinkRun;
  /** Called with the final record of each run, including skipped runs and excluding canaries. */
  readonly onRun?: (run: CampaignRun) => void;
  readonly onCanary?: (canary: CanaryResult) => void;
} & CampaignRunOptions &
  Pick<JobRequest, "drainSignal" | "abortSignal" | "onProgress" | "onNote" | "onError">;

/** One in this many simulated runs gets a folder and a report even if it finds nothing. */
const sampledOf = 100;

export type CampaignEnd = {
  readonly result: CampaignResult;
  /** The errors that ended runs of this start, excluding canaries. */
  readonly runErrors: readonly unknown[];
  /** The runs of this start, including canaries, that were not skipped. */
  readonly ranNow: readonly CampaignRun[];
  /** Errors that stopped the campaign or kept it from writing its files. Already passed to `onError`. */
  readonly errors: readonly unknown[];
  /** Earlier campaigns, oldest first. */
  readonly earlier: readonly CampaignSummary[];
};

/**
 * Runs a campaign's canaries and then its cells in order, `jobs` at a time, and updates the report after each run.
 *
 * An environment failure is recorded, and the next run starts anyway. The remaining runs are recorded as skipped after the
 * first interruption, once the budget is spent, or when the driver has stopped working. Once runs have started, errors are
 * returned and not thrown, so that no error hides a finding.
 */
export async function runCampaign(request: CampaignRequest): Promise<CampaignEnd> {
  const { campaign, folder, onError } = request;
  const { canaries } = campaign;
  const openEnded = isOpenEnded(campaign, request) && { endsAfterMs: request.budgetMs };
  await makeRoom(request);
  const record = await openRecord(folder, campaign, { ...request, ...openEnded });
  const runner = jobRunner(request, record, await trackSearches(request, record));
  const ranNow: CampaignRun[] = [];
  const execute: RunJob = async (cell, isSample) => {
    const run = (pacing?: Pacing) => runner(cell, isSample, pacing);
    const executed = await (request.pacer?.run(run) ?? run());
    if (executed.run.skipped === undefined) ranNow.push(executed.run);
    return executed;
  };
  const runErrors: unknown[] = [];
  const errors: unknown[] = [];
  const fail = (error: unknown): void => {
    errors.push(error);
    onError(error);
  };
  try {
    await rebuildRuns(request, record, fail);
    if (canaries.length > 0 && !areTried(request.before?.canaries)) {
      const attempt = async (cell: Cell) => (await execute(cell, false)).run;
      await record.addCanaries(await runCanaries(canaries, attempt, request.onCanary));
    }
    await runJobs(request, record, execute, runErrors);
    await shrinkRest(request, record);
  } catch (error) {
    fail(error);
    record.stop(messageOf(error));
  }
  await record.close().catch(fail);
  return { result: record.result(), runErrors, ranNow, errors, earlier: record.earlierCampaigns };
}

/** Restores the reports that earlier starts could not write. A replay for that purpose is not a new run. */
async function rebuildRuns(
  request: CampaignRequest,
  record: CampaignRecord,
  onError: CampaignRequest["onError"],
): Promise<void> {
  const { campaign, folder, before, drainSignal } = request;
  const lacking = before?.runs.filter((run) => lacksReports(folder, run)) ?? [];
  if (lacking.length === 0) return;
  const folders = foldersOf(request);
  const cells = new Map(campaign.runs.map((cell) => [runKey(cell), cell]));
  await runMany(lacking, { signal: drainSignal }, async (run) => {
    const cell = cells.get(runKey(run));
    if (cell === undefined) return;
    const listeners = labelled(cell, request);
    listeners.onNote("rebuilding its report");
    const replay = async (): Promise<CampaignRun | null> => {
      const runDir = folders.get(cell);
      const driver = driverOf(cell, request);
      if (!("simulate" in driver) || runDir === undefined) return null;
      const how = { isSample: true, driver, runDir, now: record.now };
      return (await runJob({ ...request, ...listeners, ...how }, cell)).run;
    };
    await rebuildReports(folder, run, replay, listeners.onNote)
      .then((rebuilt) => record.replace(run, rebuilt))
      .catch(onError);
  });
}

/**
 * Executes the remaining runs, `jobs` at a time, and pauses them for shrinking. A run that had no verdict because of CPU starvation
 * is rerun, at last alone and before another run starts. It is not recorded until then, so a killed campaign repeats it on resume.
 */
async function runJobs(
  request: CampaignRequest,
  record: CampaignRecord,
  execute: RunJob,
  runErrors: unknown[],
): Promise<void> {
  const { pacer, elsewhere } = request;
  const room = { jobs: pacer?.jobs ?? request.jobs, hasRoom: pacer?.hasRoom };
  const cells = cellsLeft(request, record.earlierCampaigns);
  const { items: left, charge } = shareTime(cells, record.spentMs);
  let keptCount = 0;
  const compact = withoutRepeatedWords();
  const isEndless = isOpenEnded(request.campaign, request);
  const tried = new Set(record.result().runs.map((run) => cellKey(cellName(run))));
  const keep = async ({ run, error }: JobResult, isSpare: boolean): Promise<void> => {
    if (error !== undefined) runErrors.push(error);
    keptCount++;
    if (isSpare && isPostponed(run)) return;
    await record.add(compact(run));
    request.onRun?.(run);
  };
  const reruns: (() => Promise<void>)[] = [];
  const runCell = async ({ cell, isSample }: CellLeft): Promise<void> => {
    // A search has more seeds than time, so a cell's later seeds are spare, even while its first run is still in progress. A
    // spare run that the campaign does not reach gets no record.
    const isSpare = isEndless && tried.has(cellKey(cellNameOf(cell)));
    tried.add(cellKey(cellNameOf(cell)));
    let last = await execute(cell, isSample);
    const again = () => rerunJob(request.folder, last, () => execute(cell, isSample));
    // The pacer has backed off, so this usually saves draining the machine.
    if (pacer !== undefined && isDisturbed(last.run)) last = await again();
    const rerun = () => again().then((result) => keep(result, isSpare));
    if (!isDisturbed(last.run)) await keep(last, isSpare);
    // One busy worker is no reason to pause the others.
    else if (elsewhere !== undefined) await rerun();
    else reruns.push(rerun);
  };
  const pauses = shrinkPauses(request, record);
  // Every cell needs a record, so `execute` applies the budget and the signal by skipping it.
  while (keptCount < cells.length) {
    await runMany(left, { ...room, until: () => reruns.length > 0 || pauses.isDue() }, (one) =>
      charge(one.cell, runCell(one)),
    );
    for (const rerun of reruns.splice(0)) await rerun();
    await pauses.shrink();
  }
}

type RunJob = (cell: Cell, isSample: boolean, pacing?: Pacing) => Promise<JobResult>;

/** Returns a function that runs a cell, or skips it if the campaign is stopping. */
function jobRunner(request: CampaignRequest, record: CampaignRecord, track: Tracked): RunJob {
  const { folder, budgetMs, drainSignal, elsewhere, runApart = runJob } = request;
  const folders = foldersOf(request);
  const stopFor = earlyStops(request.campaign, record);
  // Why the driver is unavailable, as found after an environment failure. Runs are skipped while it is set.
  let broken: string | null = null;
  // The last boots end with the budget. A boot that started during their checks would only exceed it.
  const isPaced = request.pacer !== undefined && isOpenEnded(request.campaign, request);
  const marginMs = isPaced ? Math.min(lastLoadMs, budgetMs / 10) : 0;
  const budget = { limitMs: budgetMs - marginMs, spentMs: record.spentMs };
  const whyNot = (): string | null => {
    const reason = stopReason({ signal: drainSignal, budget });
    return reason === null ? broken : skipReasons[reason];
  };
  return async (cell, isSample, pacing) => {
    const reason = whyNot();
    const listeners = labelled(cell, request);
    const runDir = folders.get(cell) ?? folder;
    const driver = driverOf(cell, request);
    const how = { isSample, driver, runDir, now: record.now, whyNot };
    const cellRequest = {
      ...request,
      ...listeners,
      ...how,
      ...pacing,
      shouldStop: "boot" in driver && reason === null ? stopFor(cell) : undefined,
    };
    const timed = withTimeShare(cell, request.campaign.runs, request, record.spentMs());
    const executed =
      reason === null
        ? await track(
            await continuing(
              withBaseline(timed, request.baseline),
              folder,
              record.earlierCampaigns,
            ),
            (own) => elsewhere?.execute(cellRequest, own) ?? runApart(cellRequest, own),
          )
        : { run: skippedRun(cell, driver.name, reason) };
    const { skipped, environment } = executed.run;
    if (environment !== undefined && "boot" in driver) broken = await driver.unavailable();
    const isCutShort =
      skipped !== undefined || executed.run.interrupted || environment !== undefined;
    if (drainSignal.aborted && isCutShort) record.stop("it was interrupted");
    else if (broken !== null && skipped === broken) record.stop(broken);
    return executed;
  };
}

function foldersOf({ campaign, folder }: CampaignRequest): Map<Cell, string> {
  const all = cellsOf(campaign);
  const names = runFolders(all);
  return new Map(all.map((cell, at) => [cell, join(folder, "runs", names[at] ?? "")]));
}

type CellLeft = { readonly cell: Cell; readonly isSample: boolean };

/** Under a budget, the most valuable runs go first. */
function cellsLeft(
  { campaign, before, budgetMs }: CampaignRequest,
  earlierCampaigns: readonly CampaignSummary[],
): CellLeft[] {
  const executed = new Set(before?.runs.map(runKey));
  const cells = campaign.runs.map((cell, at) => ({ cell, isSample: at % sampledOf === 0 }));
  const ordered = Number.isFinite(budgetMs) ? prioritizeRuns(cells, earlierCampaigns) : cells;
  return ordered.filter(({ cell }) => !executed.has(runKey(cell)));
}

/** A failure to remove old runs is reported, and does not stop the campaign. */
async function makeRoom(request: CampaignRequest): Promise<void> {
  const { onNote, onError } = request;
  const count = await removeOldRuns(request).catch(onError);
  if (count) onNote(`deleted ${plural(count, "run folder")} of earlier campaigns (see \`keep\`)`);
}

/** Labels the output, because parallel runs print at the same time. */
function labelled(
  cell: Cell,
  { onProgress, onNote }: CampaignRequest,
): Pick<CampaignRequest, "onProgress" | "onNote"> {
  return {
    // The progress line has little space.
    onProgress: (line) => onProgress(`${cell.name} seed=${cell.seed}: ${line}`),
    onNote: (line) => onNote(`    ${runLabel(cellNameOf(cell), cell.seed, cell.variant)}: ${line}`),
  };
}
