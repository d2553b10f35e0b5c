import { existsSync } from "node:fs";
import { mkdir, readdir } from "node:fs/promises";
import { join, resolve } from "node:path";
import type { CampaignResult } from "../../reports/campaign/campaign.ts";
import { readCampaign } from "../../reports/campaign/files/read-campaign.ts";
import { createRunDir } from "../../reports/store/run-folder.ts";
import { runsFolder } from "../../reports/store/runs-folder.ts";
import { InputError } from "../interfaces/errors.ts";
import { timestamp } from "../run/planning/run-id.ts";
import { type FolderCampaign, withFreshSeeds } from "./fresh-seeds.ts";
import type { CampaignRunOptions } from "./plan-campaign.ts";
import {
  hasRunsLeft,
  type ResumeState,
  readStored,
  resumeStateOf,
  whyDifferent,
} from "./resume-state.ts";

export type Opened = {
  readonly folder: string;
  /** With its final seeds. */
  readonly campaign: FolderCampaign;
  readonly before: ResumeState | null;
  /** An earlier start stopped early or left reports unwritten. */
  readonly isRebuilding?: true;
  /** The campaign in `out`, if it has nothing left to run or to rebuild. */
  readonly finished?: CampaignResult;
};

/**
 * Opens the folder of a campaign: `out`, or a new one in `runsFolder()`. `resume` continues the campaign in `out`, or the
 * latest one of this name. Without `out`, a new campaign starts if the latest one cannot continue, so that a timer can always
 * use the same command. Throws an `InputError` rather than mix two campaigns.
 */
export async function openFolder(
  { out, resume = false }: { readonly out?: string; readonly resume?: boolean },
  requested: FolderCampaign,
  means: CampaignRunOptions & { readonly onNote: (line: string) => void },
): Promise<Opened> {
  const begun = resume ? (out ?? (await latestFolder(requested))) : undefined;
  if (begun !== undefined && existsSync(join(begun, "runs"))) {
    const folder = resolve(begun);
    const stored = await readStored(folder, requested);
    const campaign = withFreshSeeds(requested, stored?.result.seeds);
    if (stored === null) return { folder, campaign, before: null };
    const difference = whyDifferent(stored.result, campaign, means);
    if (difference === null) {
      const opened = { folder, campaign, before: resumeStateOf(stored) };
      if (!stored.isReported) return { ...opened, isRebuilding: true };
      const retryRejected = out !== undefined;
      if (hasRunsLeft(stored, campaign, { ...means, retryRejected })) return opened;
      if (out !== undefined) return { ...opened, finished: stored.result };
    } else if (out !== undefined) {
      throw new InputError(
        `cannot resume ${folder}: ${difference}; choose another folder with --out`,
      );
    }
    means.onNote(
      `starting a new campaign instead of resuming ${begun}: ${difference ?? "it has finished"}`,
    );
  }
  const campaign = withFreshSeeds(requested);
  const run = `${campaign.name}-${timestamp(new Date())}`;
  const folder = await createRunDir(out === undefined ? { run } : { run, out });
  // If two campaigns start at once, only one succeeds in creating this folder.
  await mkdir(join(folder, "runs")).catch((cause: NodeJS.ErrnoException) => {
    if (cause.code !== "EEXIST") throw cause;
    throw new InputError(`${folder} is in use: another campaign has just started there`, { cause });
  });
  return { folder, campaign, before: null };
}

/** Skips merged campaigns and other shards, which may share the directory. */
async function latestFolder({ name, shard }: FolderCampaign): Promise<string | undefined> {
  const entries = await readdir(runsFolder()).catch(() => []);
  const own = entries.filter((entry) => entry.replace(/-\d{8}-\d{6}(-\d+)?$/, "") === name).sort();
  for (const entry of own.reverse()) {
    const folder = join(runsFolder(), entry);
    const found = await readCampaign(folder);
    const isOtherShard = found?.shard !== undefined && found.shard.index !== shard?.index;
    if (found?.merged === undefined && !isOtherShard) return folder;
  }
  return undefined;
}
