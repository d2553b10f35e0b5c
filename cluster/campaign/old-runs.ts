import { type CampaignRun, type Notes, outcomeOf } from "../../reports/campaign/campaign.ts";
import { isKnownRun } from "../../reports/campaign/findings/notes.ts";
import type { Keep } from "../../workloads/src/reader/keep.ts";

// The policy of a campaign's `keep`. It touches no files: `remove-old-runs.ts` measures the folders and deletes what this
// selects.

/** A run whose folder still exists inside its campaign's folder. */
export type RetainedRun = {
  readonly run: CampaignRun;
  readonly bytes: number;
  readonly isCanary?: boolean;
};

/** An earlier campaign of the same name. `bytes` includes all its runs. */
export type RetainedCampaign = {
  readonly bytes: number;
  readonly runs: readonly RetainedRun[];
  /** It has a shrunk run, runs in another place, or a summary that the trends lack. */
  readonly isNeeded?: boolean;
};

/** What `keep` deletes: run folders, and the campaigns that then have none left, with their reports. */
export type Expired = {
  readonly runs: Set<CampaignRun>;
  readonly campaigns: Set<RetainedCampaign>;
};

/**
 * Selects what to delete when a new campaign starts: runs that did not fail, in campaigns beyond `keep.nights` and in the oldest
 * campaigns until the total fits `keep.bytes`. `nights` is sorted newest first. If `keep` allows it, a failure that `notes` mark
 * as known expires like any other run. Pure.
 */
export function oldRuns(nights: readonly RetainedCampaign[], keep: Keep, notes: Notes): Expired {
  const isLetGo = (run: CampaignRun): boolean => !keep.isNotedKept && isKnownRun(run, notes);
  const expired: Expired = { runs: new Set(), campaigns: new Set() };
  let bytes = nights.reduce((sum, campaign) => sum + campaign.bytes, 0);
  for (const [at, campaign] of [...nights.entries()].reverse()) {
    // The campaign that is starting counts as the first.
    const isOld = (): boolean => at + 1 >= keep.nights || bytes > keep.bytes;
    let restBytes = campaign.bytes;
    for (const { run, bytes: ofRun, isCanary } of campaign.runs) {
      if (!isOld() || (isFailure(run) && !isCanary && !isLetGo(run))) continue;
      expired.runs.add(run);
      bytes -= ofRun;
      restBytes -= ofRun;
    }
    const isEmpty = campaign.runs.every(({ run }) => expired.runs.has(run));
    // The next search and exploration continue from the files of the latest campaign.
    if (at === 0 || !isOld() || !isEmpty || campaign.isNeeded) continue;
    expired.campaigns.add(campaign);
    bytes -= restBytes;
  }
  return expired;
}

function isFailure(run: CampaignRun): boolean {
  const outcome = outcomeOf(run);
  return outcome === "invalid" || outcome === "unknown" || run.missedLimitBefore === true;
}
