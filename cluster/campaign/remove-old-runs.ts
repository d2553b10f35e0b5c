import { existsSync } from "node:fs";
import { lstat, readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import type { CampaignResult, Notes } from "../../reports/campaign/campaign.ts";
import { readCampaign, readEarlierCampaigns } from "../../reports/campaign/files/read-campaign.ts";
import { readStatusFile } from "../../reports/campaign/files/read-status-file.ts";
import { rewriteRunLog } from "../../reports/campaign/files/run-log.ts";
import { campaignWriter } from "../../reports/store/campaign-folder.ts";
import type { Campaign } from "../../workloads/reader/load-campaign.ts";
import { oldRuns, type RetainedCampaign, type RetainedRun } from "./old-runs.ts";

type FoundCampaign = RetainedCampaign & {
  readonly folder: string;
  readonly result: CampaignResult;
};

/**
 * Removes run folders of earlier campaigns according to `keep`, and returns their number. The current campaign is in `folder`,
 * and `notes` are the current notes on findings. The runs' records and reproduce commands remain.
 */
export async function removeOldRuns(
  folder: string,
  { name, keep }: Campaign,
  notes: Notes,
): Promise<number> {
  if (keep === undefined) return 0;
  const campaigns = await earlierCampaigns(folder, name);
  const old = oldRuns(campaigns, keep, notes);
  for (const campaign of campaigns) {
    const { result } = campaign;
    const ofCampaign = result.runs.filter((run) => old.has(run));
    if (ofCampaign.length === 0) continue;
    for (const { runDir } of ofCampaign)
      await rm(join(campaign.folder, runDir ?? ""), { recursive: true });
    const runs = result.runs.map((run) => (old.has(run) ? { ...run, runDir: null } : run));
    await rewriteRunLog(campaign.folder, runs);
    const write = campaignWriter(
      campaign.folder,
      await readEarlierCampaigns(campaign.folder, result),
    );
    await write({ ...result, runs }, true);
  }
  return old.size;
}

/** Earlier campaigns, newest first, except those that were deleted or are still running. */
async function earlierCampaigns(folder: string, name: string): Promise<FoundCampaign[]> {
  const campaigns: FoundCampaign[] = [];
  const earlier = await readEarlierCampaigns(folder, { name, startedAt: new Date().toISOString() });
  for (const { base } of earlier.toReversed()) {
    if (base === null) continue;
    const path = join(folder, decodeURIComponent(base));
    const result = (await readStatusFile(path)) === null ? await readCampaign(path) : null;
    if (result !== null)
      campaigns.push({ folder: path, result, ...(await measured(path, result)) });
  }
  return campaigns;
}

async function measured(folder: string, { runs }: CampaignResult): Promise<RetainedCampaign> {
  const kept: RetainedRun[] = [];
  // Do not follow a symlink, which may point anywhere.
  const isOwn = (await bytesIn(join(folder, "runs"))) > 0;
  for (const run of isOwn ? runs : []) {
    const { runDir } = run;
    // Never remove a path that comes from a damaged file.
    if (runDir === null || !/^runs\/\w[\w.-]*$/.test(runDir)) continue;
    // The finding links to its shrunk run, even in later campaigns.
    if (existsSync(join(folder, runDir, "shrunk"))) continue;
    const bytes = await bytesIn(join(folder, runDir));
    if (bytes > 0) kept.push({ run, bytes });
  }
  return { bytes: await bytesIn(folder), runs: kept };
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
