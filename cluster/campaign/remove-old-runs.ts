import { existsSync } from "node:fs";
import { lstat, readdir, rm, rmdir } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import type { CampaignResult, CampaignRun, Notes } from "../../reports/campaign/campaign.ts";
import type { CampaignSummary } from "../../reports/campaign/campaign-summary.ts";
import { readCampaignLog } from "../../reports/campaign/files/campaign-log.ts";
import { headerFile, writeHeader } from "../../reports/campaign/files/header.ts";
import {
  readCampaign,
  readEarlierCampaigns,
  rememberCampaigns,
} from "../../reports/campaign/files/read-campaign.ts";
import { readStatusFile } from "../../reports/campaign/files/read-status-file.ts";
import { rewriteRunLog, runLogFile } from "../../reports/campaign/files/run-log.ts";
import { statusFile } from "../../reports/campaign/files/status-file.ts";
import { campaignWriter, removeCampaignReports } from "../../reports/store/campaign-folder.ts";
import { hasShrunkRun } from "../../reports/store/diagnosis.ts";
import type { Campaign } from "../../workloads/src/reader/load-campaign.ts";
import { isRunFolder } from "./campaign-records.ts";
import { oldRuns, type RetainedCampaign, type RetainedRun } from "./old-runs.ts";
import { searchFile } from "./search/stored-search.ts";

// Does the file work for a campaign's `keep`. `old-runs.ts` decides which runs and campaigns have expired.

type FoundCampaign = RetainedCampaign & {
  readonly folder: string;
  readonly result: CampaignResult;
};

type Request = {
  /** The folder of the campaign that is starting. */
  readonly folder: string;
  readonly campaign: Pick<Campaign, "name" | "keep">;
  /** The current notes on findings. */
  readonly notes: Notes;
  readonly drainSignal: AbortSignal;
  readonly onProgress: (line: string) => void;
};

/** Applies `keep` to the earlier campaigns, oldest first, and returns the number of run folders that it removed. */
export async function removeOldRuns(request: Request): Promise<number> {
  const { folder, campaign, notes, drainSignal, onProgress } = request;
  if (campaign.keep === undefined) return 0;
  // The trends and findings of a deleted campaign live on in its summary.
  await rememberCampaigns(folder);
  const now = { name: campaign.name, startedAt: new Date().toISOString() };
  const summaries = await readEarlierCampaigns(folder, now);
  const campaigns = await earlierCampaigns(request, summaries);
  const expired = oldRuns(campaigns, campaign.keep, notes);
  let count = 0;
  for (const one of campaigns.toReversed()) {
    const old = one.runs.filter(({ run }) => expired.runs.has(run));
    if (drainSignal.aborted) break;
    if (old.length === 0 && !expired.campaigns.has(one)) continue;
    onProgress(`deleting old runs of ${basename(one.folder)}`);
    for (const { run } of old) await rm(join(one.folder, run.runDir ?? ""), { recursive: true });
    count += old.length;
    if (expired.campaigns.has(one)) await removeCampaign(one.folder);
    else await forgetRuns(one, expired.runs, summaries);
  }
  return count;
}

/** Removes only Whitewater's own files. Anything else keeps the folder. */
async function removeCampaign(folder: string): Promise<void> {
  await removeCampaignReports(folder);
  for (const file of [searchFile, statusFile, runLogFile, headerFile, "campaign.json"])
    await rm(join(folder, file), { force: true });
  for (const empty of [join(folder, "runs"), folder]) await rmdir(empty).catch(() => undefined);
}

/** Rewrites a campaign's files without links to the folders that are gone. */
async function forgetRuns(
  { folder, result }: FoundCampaign,
  gone: ReadonlySet<CampaignRun>,
  summaries: readonly CampaignSummary[],
): Promise<void> {
  const unlinked = (runs: readonly CampaignRun[]): CampaignRun[] =>
    runs.map((run) => (gone.has(run) ? { ...run, runDir: null } : run));
  const canaries = result.canaries?.map((one) => ({ ...one, runs: unlinked(one.runs) }));
  const next = { ...result, runs: unlinked(result.runs), ...(canaries && { canaries }) };
  await rewriteRunLog(folder, next.runs);
  await writeHeader(folder, next);
  const earlier = summaries
    .filter(({ startedAt }) => startedAt < result.startedAt)
    .map((one) => (existsSync(folderOf(folder, one)) ? one : { ...one, base: null }));
  await campaignWriter(folder, earlier)(next, true);
}

function folderOf(sibling: string, { base }: CampaignSummary): string {
  return join(sibling, decodeURIComponent(base ?? ""));
}

/** Earlier campaigns, newest first, except those that were deleted or are still running. */
async function earlierCampaigns(
  { folder, drainSignal }: Request,
  summaries: readonly CampaignSummary[],
): Promise<FoundCampaign[]> {
  const campaigns: FoundCampaign[] = [];
  const remembered = await readCampaignLog(dirname(folder));
  for (const summary of summaries.toReversed()) {
    if (summary.base === null || drainSignal.aborted) continue;
    const path = folderOf(folder, summary);
    const result = (await readStatusFile(path)) === null ? await readCampaign(path) : null;
    if (result === null) continue;
    const { bytes, runs, isNeeded } = await measured(path, result);
    const isForgotten = !remembered.has(basename(path));
    campaigns.push({ folder: path, result, bytes, runs, isNeeded: isNeeded || isForgotten });
  }
  return campaigns;
}

async function measured(folder: string, result: CampaignResult): Promise<RetainedCampaign> {
  const kept: RetainedRun[] = [];
  const ofCanaries = (result.canaries ?? []).flatMap(({ runs }) => runs);
  // Do not follow a symlink, which may point anywhere. Its runs still need their record.
  const isOwn = (await lstat(join(folder, "runs")).catch(() => null))?.isDirectory();
  let isNeeded = isOwn === false;
  for (const run of isOwn ? [...ofCanaries, ...result.runs] : []) {
    const { runDir } = run;
    if (!isRunFolder(runDir)) continue;
    // The finding links to its shrunk run, even in later campaigns.
    const isShrunk = hasShrunkRun(join(folder, runDir));
    isNeeded ||= isShrunk;
    const bytes = isShrunk ? 0 : await bytesIn(join(folder, runDir));
    if (bytes > 0) kept.push({ run, bytes, isCanary: ofCanaries.includes(run) });
  }
  return { bytes: await bytesIn(folder), runs: kept, isNeeded };
}

/** The recursive size of a folder, without following symlinks. 0 if the path is not a folder. */
async function bytesIn(folder: string): Promise<number> {
  const stat = await lstat(folder).catch(() => null);
  if (stat === null || !stat.isDirectory()) return 0;
  let bytes = stat.size;
  for (const entry of await readdir(folder, { withFileTypes: true })) {
    const path = join(folder, entry.name);
    bytes += entry.isDirectory() ? await bytesIn(path) : (await lstat(path)).size;
  }
  return bytes;
}
