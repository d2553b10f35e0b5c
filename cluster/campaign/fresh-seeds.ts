import { randomInt } from "node:crypto";
import type { CampaignResult } from "../../reports/campaign/campaign.ts";
import { runsMax } from "../../workloads/src/reader/campaign-schema.ts";
import { hasListedSeed } from "../../workloads/src/reader/expand-matrix.ts";

import type { Campaign } from "../../workloads/src/reader/load-campaign.ts";

/** A campaign as one folder holds it: possibly one shard, with the seeds that were chosen for it. */
export type FolderCampaign = Campaign & Pick<CampaignResult, "shard" | "seeds" | "allowsUnreached">;

/**
 * Replaces the placeholders 1..N of `seeds: { count: N }` with the `recorded` range, or with a range that starts at
 * random. A range keeps the record short, and `--seeds` accepts it. Shards need no coordination: each takes its own
 * positions of the matrix, whatever the seeds are.
 */
export function withFreshSeeds(campaign: FolderCampaign, recorded?: string): FolderCampaign {
  const { freshSeeds: count, runs, withSeed = (run, seed) => ({ ...run, seed }) } = campaign;
  if (count === undefined) return campaign;
  const first =
    recorded === undefined ? randomInt(2 ** 32 - runsMax) : Number.parseInt(recorded, 10);
  return {
    ...campaign,
    seeds: `${first}..${first + count - 1}`,
    runs: runs.map((run) => (hasListedSeed(run) ? run : withSeed(run, first + run.seed - 1))),
  };
}
