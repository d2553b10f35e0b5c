import { type CampaignRun, type Notes, outcomeOf } from "../../reports/campaign/campaign.ts";
import { isKnownRun } from "../../reports/campaign/findings/notes.ts";
import type { Keep } from "../../workloads/reader/keep.ts";

/** A run whose folder still exists inside its campaign's folder. */
export type RetainedRun = { readonly run: CampaignRun; readonly bytes: number };

/** An earlier campaign of the same name. `bytes` includes all its runs. */
export type RetainedCampaign = { readonly bytes: number; readonly runs: readonly RetainedRun[] };

/**
 * Selects the run folders to delete when a new campaign starts: runs that did not fail, in campaigns beyond `keep.nights` and
 * in the oldest campaigns until the total fits `keep.bytes`. `nights` is sorted newest first. If `keep` allows it, a failure
 * that `notes` mark as known expires like any other run. Pure.
 */
export function oldRuns(
  nights: readonly RetainedCampaign[],
  keep: Keep,
  notes: Notes,
): Set<CampaignRun> {
  const isLetGo = (run: CampaignRun): boolean => !keep.isNotedKept && isKnownRun(run, notes);
  const old = new Set<CampaignRun>();
  let bytes = nights.reduce((sum, campaign) => sum + campaign.bytes, 0);
  for (const [at, { runs }] of [...nights.entries()].reverse()) {
    for (const { run, bytes: ofRun } of runs) {
      // The campaign that is starting counts as the first.
      const isOld = at + 1 >= keep.nights || bytes > keep.bytes;
      if (!isOld || (isFailure(run) && !isLetGo(run))) continue;
      old.add(run);
      bytes -= ofRun;
    }
  }
  return old;
}

function isFailure(run: CampaignRun): boolean {
  const outcome = outcomeOf(run);
  return outcome === "invalid" || outcome === "unknown" || run.missedLimitBefore === true;
}
