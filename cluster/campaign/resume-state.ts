import { isDeepStrictEqual } from "node:util";
import {
  type CampaignResult,
  type CampaignRun,
  type CanaryResult,
  isPostponed,
  outcomeOf,
} from "../../reports/campaign/campaign.ts";
import { cellKey, cellName } from "../../reports/campaign/cells.ts";
import { inspectCampaign } from "../../reports/campaign/files/read-campaign.ts";
import { readLastStatus, readStatusFile } from "../../reports/campaign/files/read-status-file.ts";
import { readRunLog } from "../../reports/campaign/files/run-log.ts";
import { wasExecuted as isComplete } from "../../reports/campaign/run-figures.ts";
import { hasCampaignReports } from "../../reports/store/campaign-folder.ts";
import type { CampaignRun as Cell } from "../../workloads/src/reader/expand-matrix.ts";
import { InputError } from "../interfaces/errors.ts";
import { cellNameOf, plannedCells } from "./campaign-records.ts";
import type { FolderCampaign } from "./fresh-seeds.ts";
import { type CampaignRunOptions, canRunAny, driverOf, isOpenEnded } from "./plan-campaign.ts";
import { lacksReports } from "./rebuild-reports.ts";
import { areTried } from "./run-canaries.ts";

/** The state left by earlier starts of a resumed campaign. */
export type ResumeState = {
  /** The time of the first start, in ISO 8601. */
  readonly startedAt: string;
  /** The total duration of the earlier starts. */
  readonly spentMs: number;
  /** The runs that need not be repeated. */
  readonly runs: readonly CampaignRun[];
  /** Absent until the canaries have run. */
  readonly canaries?: readonly CanaryResult[];
} & Pick<CampaignResult, "shrinks" | "searches">;

/** Identifies a run. A matrix entry and its stored record have the same key. */
export function runKey(run: CampaignRun | Cell): string {
  const name = "verdict" in run ? cellName(run) : cellNameOf(run);
  return `${cellKey(name)} ${run.seed}`;
}

/** The campaign that `--resume` finds in a folder. */
export type StoredCampaign = {
  readonly result: CampaignResult;
  readonly spentMs: number;
  /** Whether the last start finished normally and wrote every report. */
  readonly isReported: boolean;
};

/**
 * Null if nothing was recorded yet. Writes nothing. Throws an `InputError` if the folder is in use or was written by
 * a newer version.
 */
export async function readStored(
  folder: string,
  campaign: FolderCampaign,
): Promise<StoredCampaign | null> {
  const now = await readStatusFile(folder);
  if (now !== null) {
    throw new InputError(
      `${folder} is in use: process ${now.pid} on ${now.host} is running a campaign there`,
    );
  }
  const { result: found, file } = await inspectCampaign(folder);
  if (file === "foreign") {
    throw new InputError(
      `cannot resume ${folder}: its campaign.json is from a newer version of Whitewater or from another program; choose another folder with --out`,
    );
  }
  const result = found ?? fromLedger(await readRunLog(folder), campaign);
  if (result === null) return null;
  const killed = await readLastStatus(folder);
  const hasEnded = killed === null && result.stopped === undefined;
  const isWritten = hasEnded && file === "current" && hasCampaignReports(folder);
  return {
    result,
    spentMs: Math.max(killed?.spentMs ?? 0, result.durationMs),
    isReported:
      isWritten && !result.runs.some((run) => wasExecuted(run) && lacksReports(folder, run)),
  };
}

/** Earlier versions wrote no header, so the campaign file stands in for it. */
function fromLedger(runs: readonly CampaignRun[], campaign: FolderCampaign): CampaignResult | null {
  if (runs.length === 0) return null;
  const [startedAt = new Date().toISOString()] = runs.flatMap((run) => run.startedAt ?? []).sort();
  const planned = plannedCells(campaign.runs);
  const { name, variants } = campaign;
  return {
    whitewater: 1,
    name,
    startedAt,
    durationMs: 0,
    planned,
    runs,
    ...(variants && { variants }),
  };
}

/** Why the stored campaign cannot continue as this one; null if it can. */
export function whyDifferent(
  found: CampaignResult,
  campaign: FolderCampaign,
  means: CampaignRunOptions,
): string | null {
  const { shard } = found;
  if (shard !== undefined && shard.index !== campaign.shard?.index) {
    return `it contains shard ${shard.index}/${shard.count}`;
  }
  const runs = found.runs.filter(wasExecuted);
  const drivers = new Map(campaign.runs.map((cell) => [runKey(cell), driverOf(cell, means)]));
  // An open-ended search records only the runs that it had time for.
  const matrixOf = (cells: CampaignResult["planned"]) =>
    isOpenEnded(campaign, means) ? cells?.map(cellKey) : cells;
  const isSame =
    found.name === campaign.name &&
    isDeepStrictEqual(matrixOf(found.planned), matrixOf(plannedCells(campaign.runs))) &&
    runs.every((run) => drivers.has(runKey(run)));
  if (!isSame) return `it contains campaign ${found.name}, which has a different matrix`;
  // The order of the dimensions matters too, because it determines which variant a seed chooses.
  if (JSON.stringify(found.variants) !== JSON.stringify(campaign.variants)) {
    return "the `variants` of its systems have changed";
  }
  const other = runs.find((run) => run.driver !== drivers.get(runKey(run))?.name);
  if (other !== undefined) return `its runs used --driver ${other.driver}`;
  // With fewer permissions, the remaining seeds would pass without most of their faults.
  for (const run of runs) {
    const used = run.digest?.access?.allow ?? [];
    const allowed: readonly string[] = drivers.get(runKey(run))?.access?.allow ?? [];
    if (used.some((one) => !allowed.includes(one))) return `its runs used --allow ${used}`;
  }
  return null;
}

/** Runs that were skipped, interrupted or failed by the environment are left out, so that they run again. */
export function resumeStateOf({ result, spentMs }: StoredCampaign): ResumeState {
  const { startedAt, runs, canaries, shrinks, searches } = result;
  // If any canary did not run, all canaries run again.
  const isTried = canaries?.every((canary) => canary.runs.some(wasExecuted)) === true;
  return {
    startedAt,
    spentMs,
    runs: runs.filter(wasExecuted),
    ...(isTried && { canaries }),
    ...(shrinks && { shrinks }),
    ...(searches && { searches }),
  };
}

/**
 * Whether resuming would start a run. Runs beyond the budget and runs that the driver does not support never start.
 * `retryRejected`: also count runs that the machine or a worker rejected before, and would probably reject again.
 */
export function hasRunsLeft(
  { result, spentMs }: StoredCampaign,
  { runs, canaries }: FolderCampaign,
  means: CampaignRunOptions & { readonly retryRejected: boolean },
): boolean {
  if (spentMs >= means.budgetMs) return false;
  const isRejected = (run: CampaignRun): boolean =>
    !means.retryRejected && run.skipped !== undefined && !isPostponed(run);
  const done = new Set(
    result.runs.filter((run) => wasExecuted(run) || isRejected(run)).map(runKey),
  );
  const tried = (result.canaries ?? [])
    .filter((canary) => areTried([canary]) || canary.runs.some(isRejected))
    .map(({ name }) => name);
  const left = [
    ...runs.filter((cell) => !done.has(runKey(cell))),
    ...canaries.flatMap((canary) => (tried.includes(canary.name) ? [] : canary.runs)),
  ];
  return canRunAny(left, means);
}

/** An anomaly counts even if its run was interrupted. */
function wasExecuted(run: CampaignRun): boolean {
  return outcomeOf(run) === "invalid" || isComplete(run);
}
