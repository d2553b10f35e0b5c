import { existsSync } from "node:fs";
import { join, relative } from "node:path";
import { messageOf } from "porcupine-ts/internal";
import type { Notes, ShrunkTest } from "../../reports/campaign/campaign.ts";
import { summaryOf } from "../../reports/campaign/campaign-summary.ts";
import { cellKey, cellName } from "../../reports/campaign/cells.ts";
import { campaignFindings } from "../../reports/campaign/findings/campaign-findings.ts";
import { listFindings } from "../../reports/campaign/findings/list-findings.ts";
import { isKnown } from "../../reports/campaign/findings/notes.ts";
import { attemptsOf } from "../../reports/campaign/findings/shrinks.ts";
import { driverTraits } from "../../reports/drivers.ts";
import { isOfTrials } from "../../reports/explanation/by-checker/trial-view.ts";
import { formatDuration } from "../../reports/wording/campaign-format.ts";
import { plural } from "../../reports/wording/describe.ts";
import { hideSecrets } from "../interfaces/secrets/secrets.ts";
import { cellNameOf, isRunFolder } from "./campaign-records.ts";
import { budgetsMs } from "./diagnose/shrink/policy.ts";
import type { FolderCampaign } from "./fresh-seeds.ts";
import type { CampaignRecord } from "./open-record.ts";
import { type Drivers, driverOf } from "./plan-campaign.ts";
import { runKey } from "./resume-state.ts";
import type { JobRequest } from "./run-job.ts";

// Decides which findings a campaign shrinks, when, and for how long. The share is the time that the campaign's `shrink` key
// allows, by default 10% of the budget. New findings on real clusters may have priority, which gives them up to half of the
// budget.

type Control = Pick<JobRequest, "driver" | "drainSignal" | "abortSignal" | "onProgress"> & {
  readonly budgetMs: number;
};

/** Shrinks one finding of a stored run, on one cluster at a time. Rejects if it has no result. */
export type ShrinkRun = (
  runDir: string,
  options: Control & {
    readonly finding: string;
    /** The run belongs to an earlier campaign, whose folder may come from another machine. */
    readonly isEarlier: boolean;
  },
) => Promise<ShrunkTest>;

type Request = Control &
  Drivers &
  Pick<JobRequest, "folder" | "onNote"> & {
    readonly campaign: FolderCampaign;
    readonly notes: Notes;
    readonly baseline?: Notes;
    readonly shrinkRun?: ShrinkRun;
  };

type Pending = {
  readonly finding: string;
  readonly runDir: string;
  readonly driver: Control["driver"];
  readonly isEarlier: boolean;
  /** It was never attempted, or it is a regression. */
  readonly isNew: boolean;
};

/** Less time than this would be spent without a result. */
const usefulMs = { simulated: 2000, real: 180_000 };
/** Shrinking ends at most this long after the budget, because a job may have a time limit. */
const lateMsMax = 600_000;
/** Someone is waiting for a campaign that has no budget and is shorter than this. */
const shortCampaignMs = 120_000;

/** Lets shrinking interrupt a campaign's runs. */
type ShrinkPauses = {
  /** Whether no further run may start until `shrink` has been called. */
  isDue(): boolean;
  /** Does the shrinking that is due, if any. No run may be in progress. */
  shrink(): Promise<void>;
};

/** The runs pause for a finding that has priority, and once more when only the share for shrinking is left of the budget. */
export function shrinkPauses(request: Request, record: CampaignRecord): ShrinkPauses {
  // This is decided only once, since listing the findings takes longer than a simulated run.
  let needsRest: boolean | undefined;
  const isRestDue = (): boolean => {
    const shareMs = shareLeftMs(request, record);
    const isLate = shareMs >= leastMs(request) && record.spentMs() >= request.budgetMs - shareMs;
    if (isLate && areVariantsTried(request, record)) {
      needsRest ??= pendingFindings(request, record).length > 0;
    }
    return needsRest === true;
  };
  return {
    isDue: () => isRestDue() || urgentFindings(request, record).length > 0,
    async shrink() {
      await shrinkFindings(request, record, urgentFindings(request, record));
      if (!isRestDue()) return;
      needsRest = false;
      await shrinkFindings(request, record);
    },
  };
}

/** A variant that has had no run is more likely to show a new bug than a shrunk test is to be needed. */
function areVariantsTried({ campaign }: Request, record: CampaignRecord): boolean {
  const varied = campaign.runs.filter(({ variant }) => variant !== undefined);
  const done = new Set(varied.length > 0 ? record.result().runs.map(runKey) : []);
  const alike = Map.groupBy(varied, (cell) => JSON.stringify([cellNameOf(cell), cell.variant]));
  return [...alike.values()].every((cells) => cells.some((cell) => done.has(runKey(cell))));
}

/**
 * Whether new findings may exceed the default share, which is enough in the simulator but allows few real runs. A search needs its
 * time for the bugs behind the first one.
 */
function hasPriority({ campaign, driver, budgetMs }: Request, record: CampaignRecord): boolean {
  const isShort = !Number.isFinite(budgetMs) && record.spentMs() < shortCampaignMs;
  const isSearch =
    Number.isFinite(budgetMs) &&
    campaign.runs.every((run) => run.isExploration ?? run.workload.search);
  return campaign.shrink === undefined && !driver.isSimulated && !isShort && !isSearch;
}

/** The findings that go before further seeds, once every cell has had a run. Without a budget, waiting costs them nothing. */
function urgentFindings(request: Request, record: CampaignRecord): Pending[] {
  const { planned = [], runs, stopped } = record.result();
  const leftMs = Math.min(request.budgetMs - record.spentMs(), halfLeftMs(request, record));
  const hasTime = Number.isFinite(leftMs) && leftMs >= leastMs(request);
  const isStopping = stopped !== undefined || request.drainSignal.aborted;
  if (!hasPriority(request, record) || !hasTime || isStopping) return [];
  const tried = new Set(runs.map((run) => cellKey(cellName(run))));
  if (!planned.every((cell) => tried.has(cellKey(cell)))) return [];
  if (!areVariantsTried(request, record)) return [];
  return pendingFindings(request, record).filter(({ isNew }) => isNew);
}

/**
 * Shrinks the findings that need it, one at a time, and returns how many got no time. No run may be in progress. A failure is
 * recorded and never thrown. An attempt that was interrupted without a result is not recorded, so that it is repeated.
 */
async function shrinkFindings(
  request: Request,
  record: CampaignRecord,
  pending: readonly Pending[] = pendingFindings(request, record),
): Promise<number> {
  const { folder, shrinkRun, drainSignal, abortSignal, onNote } = request;
  for (const [at, { finding, runDir, driver, isEarlier, isNew }] of pending.entries()) {
    if (shrinkRun === undefined || drainSignal.aborted) return 0;
    const startMs = record.spentMs();
    const waiting = pending.length - at;
    const owedMs = isNew && hasPriority(request, record) ? waiting * budgetsMs.real : 0;
    const priorityMs = Math.min(owedMs, halfLeftMs(request, record), request.budgetMs - startMs);
    // The runs that were in progress when the share began must not use it up.
    const shareMs = Math.min(shareLeftMs(request, record), request.budgetMs + lateMsMax - startMs);
    const leftMs = Math.max(priorityMs, shareMs);
    const turns = Math.min(waiting, Math.floor(leftMs / leastMs({ driver })));
    if (turns < 1) return waiting;
    const budgetMs = leftMs / turns;
    onNote(`  shrinking ${finding}, for at most ${formatDuration(budgetMs)}`);
    const onProgress = (line: string): void => request.onProgress(`shrinking: ${line}`);
    const options = { finding, budgetMs, driver, isEarlier, drainSignal, abortSignal, onProgress };
    const outcome = await shrinkRun(join(folder, runDir), options).then(
      (shrunk) => ({ shrunk }),
      (error: unknown) => ({ error: hideSecrets(messageOf(error)) }),
    );
    if (drainSignal.aborted && "error" in outcome) return 0;
    if ("error" in outcome) onNote(`  could not shrink ${finding}: ${outcome.error}`);
    await record.addShrink({ finding, runDir, durationMs: record.spentMs() - startMs, ...outcome });
  }
  return 0;
}

/** Shrinks what is left after the last run, and says why any finding stays as it is. */
export async function shrinkRest(request: Request, record: CampaignRecord): Promise<void> {
  const all = unshrunkFindings(request, record);
  for (const { finding } of all.filter((one) => !isShrinkable(one)))
    request.onNote(`  ${finding} cannot be shrunk, because it ran on an existing cluster`);
  const waiting = await shrinkFindings(request, record, all.filter(isShrinkable));
  if (waiting > 0)
    request.onNote(
      `  no time was left to shrink ${plural(waiting, "finding")}; to allow more, raise the budget or set \`shrink\` in the campaign file, such as \`shrink: 15m\``,
    );
}

function leastMs({ driver }: Pick<Request, "driver">): number {
  return driver.isSimulated ? usefulMs.simulated : usefulMs.real;
}

function shrinkingMs(record: CampaignRecord): number {
  return (record.result().shrinks ?? []).reduce((sum, one) => sum + one.durationMs, 0);
}

/** Otherwise two rare findings would leave a search of half an hour no time to search. */
function halfLeftMs({ budgetMs }: Request, record: CampaignRecord): number {
  return budgetMs / 2 - shrinkingMs(record);
}

/** Without a budget, a percentage refers to the time that the runs took. */
function shareLeftMs({ campaign, budgetMs }: Request, record: CampaignRecord): number {
  const { shrink = { percent: 10 } } = campaign;
  const usedMs = shrinkingMs(record);
  // At least half of the budget is for runs, even if --budget shortens it.
  if ("durationMs" in shrink) return Math.min(shrink.durationMs, budgetMs / 2) - usedMs;
  const runsMs = record.spentMs() - usedMs;
  const wholeMs = Number.isFinite(budgetMs) ? budgetMs : runsMs < shortCampaignMs ? 0 : runsMs;
  return (wholeMs * shrink.percent) / 100 - usedMs;
}

/** Shrinking needs a fresh cluster for each attempt. */
function isShrinkable({ driver }: Pending): boolean {
  return !driverTraits(driver.name).borrowsNodes;
}

function pendingFindings(request: Request, record: CampaignRecord): Pending[] {
  return unshrunkFindings(request, record).filter(isShrinkable);
}

/** New findings come first. Any other finding gets a new attempt only when it has recurred. */
function unshrunkFindings(request: Request, record: CampaignRecord): Pending[] {
  const { folder, campaign, shrinkRun, notes, baseline } = request;
  const isOff = Object.values(campaign.shrink ?? {}).includes(0);
  if (shrinkRun === undefined || isOff) return [];
  const result = record.result();
  const campaigns = [...record.earlierCampaigns, summaryOf(result, "")];
  const listed = listFindings(result, record.earlierCampaigns).new.map(({ name }) => name);
  const all = campaignFindings(result, record.earlierCampaigns).flatMap(
    ({ name, state, runs, last }) => {
      const attempts = attemptsOf(name, campaigns);
      const isTried = attempts.some(({ startedAt }) => startedAt >= last.startedAt);
      // A regression may have another cause.
      const isDone = state !== "back" && attempts.some(({ shrunk }) => shrunk?.isMinimal);
      const isNoted = isKnown(name, notes) || isKnown(name, baseline);
      // A symptom that only accompanies a known finding can still be new.
      if (runs === 0 && !listed.includes(name)) return [];
      if (state === "gone" || isNoted || isTried || isDone) return [];
      if (last.run.symptoms.some(isOfTrials)) return [];
      const isEarlier = last.base !== "";
      if (last.base === null || !isRunFolder(last.run.runDir)) return [];
      // Shards would all write into the same earlier run.
      if (isEarlier && campaign.shard !== undefined) return [];
      const path = join(folder, decodeURIComponent(last.base), last.run.runDir);
      const isNew = attempts.length === 0 || state === "back";
      const cell = campaign.runs.find((one) => cellKey(cellNameOf(one)) === cellKey(last.run.cell));
      const driver = cell ? driverOf(cell, request) : request.driver;
      const pending = { finding: name, runDir: relative(folder, path), driver, isEarlier, isNew };
      return existsSync(path) ? [{ ...pending, attempts: attempts.length }] : [];
    },
  );
  return all.sort((a, b) => Number(b.isNew) - Number(a.isNew) || a.attempts - b.attempts);
}
