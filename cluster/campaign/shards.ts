import { createHash } from "node:crypto";
import {
  type CampaignResult,
  type MergedShards,
  skipReasons,
} from "../../reports/campaign/campaign.ts";
import { plural } from "../../reports/wording/describe.ts";
import { withoutFolders } from "../../workloads/src/fault-files.ts";
import type { Campaign } from "../../workloads/src/reader/load-campaign.ts";
import { InputError } from "../interfaces/errors.ts";
import { cellNameOf, pairKey } from "./campaign-records.ts";
import type { FolderCampaign } from "./fresh-seeds.ts";

// `campaign --shard 1/4` runs a part of a campaign on one machine, and `merge` joins the parts. These are not a store's shards.

/** A folder given to `merge`. */
export type Part = { readonly folder: string; readonly result: CampaignResult };

/** Assigns runs round-robin. Runs that are compared go to the same shard, and every shard runs the canaries. */
export function shardOf(campaign: Campaign, shard: string | undefined): FolderCampaign {
  if (shard === undefined) return campaign;
  const [index = 0, count = 0] = /^\d{1,4}\/\d{1,4}$/.test(shard)
    ? shard.split("/").map(Number)
    : [];
  if (index < 1 || index > count) {
    throw new InputError(
      `--shard must be INDEX/COUNT, such as 1/4 for the first of four machines, got ${shard}`,
    );
  }
  const pairs = [...new Set(campaign.runs.map(pairKey))];
  const own = new Set(pairs.filter((_, at) => at % count === index - 1));
  const runs = campaign.runs.filter((run) => own.has(pairKey(run)));
  if (runs.length === 0) {
    throw new InputError(
      `--shard ${shard}: the campaign has only ${plural(campaign.runs.length, "run")}`,
    );
  }
  // Shards beyond the number of runs are rejected above, so `merge` must not wait for them.
  const used = Math.min(count, pairs.length);
  return { ...campaign, runs, shard: { index, count: used, fingerprint: fingerprintOf(campaign) } };
}

/** Covers the matrix, the seeds as written and the workloads' contents, but no path that differs between machines. */
function fingerprintOf({
  runs,
  canaries,
  freshSeeds,
  maxVacuousPercent,
  variants,
}: Campaign): string {
  const hash = createHash("sha256");
  hash.update(JSON.stringify([freshSeeds, maxVacuousPercent, canaries.map(({ name }) => name)]));
  if (variants !== undefined) hash.update(JSON.stringify(variants));
  for (const run of runs) hash.update(JSON.stringify([cellNameOf(run), run.seed]));
  for (const workload of new Set(runs.map((run) => run.workload))) {
    // The search of a system file has that file's path among its flags.
    const search = workload.episodeCount === undefined ? workload.search : workload.search?.text;
    hash.update(JSON.stringify({ ...withoutFolders(workload), search }));
  }
  return hash.digest("hex").slice(0, 16);
}

/**
 * Which shards these folders lack. Undefined if none of them records a shard. Throws an `InputError` for a shard that
 * is given twice, and for shards of different campaigns.
 */
export function mergeShards(parts: readonly Part[]): MergedShards | undefined {
  const first = parts.find(({ result }) => splitOf(result) !== undefined);
  const split = first && splitOf(first.result);
  if (first === undefined || split === undefined) return undefined;
  const { count, fingerprint } = split;
  const folders = new Map<number, string>();
  const unfinished: number[] = [];
  for (const { folder, result } of parts) {
    const difference = differenceFrom(split, result);
    if (difference !== null) {
      throw new InputError(
        `${folder} and ${first.folder} are not shards of the same campaign: ${difference}. Run every shard with the same files, --seeds and shard count`,
      );
    }
    const own = result.shard ? [result.shard.index] : others(count, result.merged?.missing ?? []);
    for (const index of own) {
      const other = folders.get(index);
      if (other !== undefined) {
        throw new InputError(
          `${other} and ${folder} both contain shard ${index}/${count}: pass each shard once`,
        );
      }
      folders.set(index, folder);
    }
    unfinished.push(...(result.merged?.unfinished ?? (isUnfinished(result) ? own : [])));
  }
  const missing = others(count, [...folders.keys()]);
  return { count, fingerprint, missing, unfinished: unfinished.sort((a, b) => a - b) };
}

/** Whether the campaign stopped early or was killed. A spent budget is a regular end. */
export function isUnfinished({ stopped, planned = [], runs }: CampaignResult): boolean {
  // Earlier versions did not record `stopped`.
  const isStopped =
    stopped !== undefined || runs.some((run) => run.skipped === skipReasons.interrupted);
  return isStopped || runs.length < planned.reduce((sum, cell) => sum + cell.runs, 0);
}

type Split = Pick<MergedShards, "count" | "fingerprint">;

function splitOf({ shard, merged }: CampaignResult): Split | undefined {
  return shard ?? merged;
}

function differenceFrom({ count, fingerprint }: Split, result: CampaignResult): string | null {
  const own = splitOf(result);
  if (own === undefined) return "only the second records a shard";
  if (own.count !== count) return `they belong to splits into ${own.count} and ${count} shards`;
  return own.fingerprint === fingerprint ? null : "their matrix, seeds or workloads differ";
}

/** The shards from 1 to `count` that are not among `those`. */
function others(count: number, those: readonly number[]): number[] {
  return Array.from({ length: count }, (_, at) => at + 1).filter((k) => !those.includes(k));
}
