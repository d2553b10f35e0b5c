import type {
  CampaignResult,
  CampaignRun,
  CanaryResult,
  Notes,
  PlannedCell,
  ShrinkAttempt,
} from "../../reports/campaign/campaign.ts";
import type { CampaignSummary } from "../../reports/campaign/campaign-summary.ts";
import { cellKey, cellName } from "../../reports/campaign/cells.ts";
import { writeHeader } from "../../reports/campaign/files/header.ts";
import {
  readEarlierCampaigns,
  rememberCampaigns,
} from "../../reports/campaign/files/read-campaign.ts";
import { appendToRunLog, rewriteRunLog } from "../../reports/campaign/files/run-log.ts";
import { openStatusFile, type StatusFileWriter } from "../../reports/campaign/files/status-file.ts";
import { ReportError } from "../../reports/errors.ts";
import { campaignWriter, removeCampaignReports } from "../../reports/store/campaign-folder.ts";
import { plannedCells } from "./campaign-records.ts";
import type { FolderCampaign } from "./fresh-seeds.ts";
import type { ResumeState } from "./resume-state.ts";

/**
 * The files that a campaign writes while it runs: header, run log, `campaign.json` and reports. If the disk is full, the
 * campaign continues in memory and each later write catches up. Only `close` throws.
 */
export type CampaignRecord = {
  readonly now: StatusFileWriter;
  /** Earlier campaigns of the same name, oldest first. */
  readonly earlierCampaigns: readonly CampaignSummary[];
  /** The total duration of all starts. */
  spentMs(): number;
  result(): CampaignResult;
  addCanaries(canaries: readonly CanaryResult[]): Promise<void>;
  addShrink(attempt: ShrinkAttempt): Promise<void>;
  /** Writes the run to disk immediately, so that a killed campaign loses nothing. */
  add(run: CampaignRun): Promise<void>;
  replace(run: CampaignRun, by: CampaignRun): Promise<void>;
  setSearches(searches: NonNullable<CampaignResult["searches"]>): Promise<void>;
  /** Records why the campaign ends early. The first reason counts. */
  stop(reason: string): void;
  /** Writes every file a last time. */
  close(): Promise<void>;
};

export async function openRecord(
  folder: string,
  { name, runs: cells, seeds, shard, maxVacuousPercent, variants, allowsUnreached }: FolderCampaign,
  known: {
    readonly before: ResumeState | null;
    readonly notes: Notes;
    readonly baseline?: Notes;
    /** The budget, if the plan ends with it and not with the seeds. */
    readonly endsAfterMs?: number | undefined;
    readonly onError: (error: unknown) => void;
  },
): Promise<CampaignRecord> {
  const { before, notes, baseline = {}, endsAfterMs } = known;
  await rememberCampaigns(folder).catch((error: unknown) => {
    if (error instanceof ReportError) throw error;
    known.onError(error);
  });
  const { spentMs = 0, startedAt = new Date().toISOString() } = before ?? {};
  const startMs = performance.now() - spentMs;
  const runs: CampaignRun[] = [...(before?.runs ?? [])];
  let { canaries, shrinks, searches } = before ?? {};
  let stopped: string | undefined;
  let isClosed = false;
  const matrix = plannedCells(cells);
  const total = cells.length;
  const now = openStatusFile(
    folder,
    { kind: "campaign", name, total, endsAfterMs },
    { done: runs.length, spentMs },
  );
  const spent = (): number => Math.round(performance.now() - startMs);
  const result = (): CampaignResult => ({
    whitewater: 1,
    name,
    startedAt,
    durationMs: spent(),
    ...(seeds === undefined ? { hasListedSeeds: true } : { seeds }),
    ...(shard !== undefined && { shard }),
    ...(maxVacuousPercent !== undefined && { maxVacuousPercent }),
    ...(allowsUnreached && { allowsUnreached }),
    ...(stopped !== undefined && { stopped }),
    ...(variants !== undefined && { variants }),
    planned: endsAfterMs === undefined ? matrix : soFar(matrix, runs, isClosed),
    notes,
    baseline,
    runs,
    ...(canaries !== undefined && { canaries }),
    ...(shrinks !== undefined && { shrinks }),
    ...(searches !== undefined && { searches }),
  });
  const earlierCampaigns = await readEarlierCampaigns(folder, { name, startedAt });
  const save = saver(folder, result, earlierCampaigns);
  const trySave = reportingOnce(save, known.onError);
  await trySave("all");
  return {
    now,
    earlierCampaigns,
    spentMs: spent,
    result,
    addCanaries: (executed) => {
      canaries = executed;
      return trySave("header");
    },
    addShrink: (attempt) => {
      shrinks = [...(shrinks ?? []), attempt];
      return trySave("header");
    },
    setSearches: (progress) => {
      searches = progress;
      return trySave("header");
    },
    add: (run) => {
      runs.push(run);
      now.done();
      // A search has just written the reports, so they would be throttled, and lack this run until the next one.
      return trySave(searches === undefined ? "run" : "header");
    },
    replace: (run, by) => {
      runs[runs.indexOf(run)] = by;
      return trySave("all");
    },
    stop: (reason) => {
      stopped ??= reason;
    },
    close: () => {
      isClosed = true;
      return save("header").finally(now.close);
    },
  };
}

/** The runs of each cell so far. Until the campaign ends, one more is planned, so that a killed campaign counts as unfinished. */
function soFar(matrix: readonly PlannedCell[], runs: readonly CampaignRun[], isClosed: boolean) {
  return matrix.map((cell) => {
    const count = runs.filter((run) => cellKey(cellName(run)) === cellKey(cell)).length;
    return { ...cell, runs: Math.min(cell.runs, Math.max(1, count + Number(!isClosed))) };
  });
}

/** What has changed since the last write: one more run, the fields of the header, or anything. */
type Change = "run" | "header" | "all";
type Save = (change: Change) => Promise<void>;

/** Reports the first error, and ignores the others. */
function reportingOnce(save: Save, onError: (error: unknown) => void): Save {
  let hasWarned = false;
  return (change) =>
    save(change).catch((error: unknown) => {
      if (!hasWarned) onError(error);
      hasWarned = true;
    });
}

function saver(
  folder: string,
  result: () => CampaignResult,
  earlier: readonly CampaignSummary[],
): Save {
  const writeReports = campaignWriter(folder, earlier);
  let isHeaderDue = false;
  /** The number of runs in the run log; null if the log has to be rewritten. */
  let logged: number | null = null;
  const writeLog = async (): Promise<void> => {
    const current = result();
    if (isHeaderDue) await writeHeader(folder, current);
    isHeaderDue = false;
    if (logged === null) {
      const runs = [...current.runs];
      await rewriteRunLog(folder, runs);
      logged = runs.length;
    }
    for (; logged < current.runs.length; logged++) {
      appendToRunLog(folder, current.runs[logged] as CampaignRun);
    }
  };
  let queue = Promise.resolve();
  return async (change) => {
    const written = queue.then(async () => {
      isHeaderDue ||= change !== "run";
      if (change === "all") logged = null;
      // The reports can be rebuilt from the log, so they give up their space for it.
      await writeLog().catch(() => removeCampaignReports(folder).then(writeLog));
    });
    queue = written.catch(() => undefined);
    await written;
    await writeReports(result(), change !== "run");
  };
}
