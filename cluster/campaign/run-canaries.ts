import { type CampaignRun, type CanaryResult, isCaught } from "../../reports/campaign/campaign.ts";
import type { CampaignRun as Cell } from "../../workloads/src/reader/expand-matrix.ts";
import { type Canary, triesMax } from "../../workloads/src/reader/take-canaries.ts";
import { runMany } from "../run/execute/run-many.ts";

// A canary is a planted bug or a weak configuration that a campaign must detect, which shows that its checks still work. It is
// caught once one of its runs is `invalid`.

/** Whether the canaries are finished, so that a resumed campaign can skip them. False if they were interrupted. */
export function areTried(canaries: readonly CanaryResult[] | undefined): boolean {
  return canaries?.every(isFinished) ?? false;
}

function isFinished(canary: CanaryResult): boolean {
  return isCaught(canary) || canary.runs.length === triesMax;
}

/**
 * Runs the canaries one at a time, each until it is caught or at most `triesMax` times. A skipped run, such as one with a bug
 * that its system does not have, does not count as an attempt.
 */
export async function runCanaries(
  canaries: readonly Canary[],
  execute: (cell: Cell) => Promise<CampaignRun>,
  onCanary?: (canary: CanaryResult) => void,
): Promise<CanaryResult[]> {
  const results: CanaryResult[] = [];
  for (const { name, runs: cells } of canaries) {
    const runs: CampaignRun[] = [];
    let skipped: CampaignRun[] = [];
    await runMany(cells, { until: () => isFinished({ name, runs }) }, async (cell) => {
      const run = await execute(cell);
      if (run.skipped === undefined) runs.push(run);
      else skipped = [run];
    });
    const result = { name, runs: runs.length === 0 ? skipped : runs };
    results.push(result);
    onCanary?.(result);
  }
  return results;
}
