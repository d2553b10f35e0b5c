// The record of an exploration includes what earlier campaigns had tested. The next campaign therefore reads only one record,
// whether it comes from a worker or from merged shards.
import { join } from "node:path";
import type { CampaignRun } from "../../reports/campaign/campaign.ts";
import type { CampaignSummary } from "../../reports/campaign/campaign-summary.ts";
import { cellName } from "../../reports/campaign/cells.ts";
import { readCampaign } from "../../reports/campaign/files/read-campaign.ts";
import { trialStats } from "../../reports/explanation/by-checker/trial-view.ts";
import type { RunResult } from "../../reports/result.ts";
import { fieldsOf, isListOf, isText } from "../../reports/schema/shapes.ts";
import type { CampaignRun as Cell } from "../../workloads/reader/expand-matrix.ts";

/** A short run does not learn all calls, so a name that it lacks expires only by this limit. */
const namesMax = 5000;

export function exploredAfter(
  { workload }: Cell,
  { checks }: Pick<RunResult, "checks">,
): NonNullable<CampaignRun["explored"]> {
  const { tested = [], known = [] } = workload.trials ?? {};
  const held = new Set(tested);
  const open = new Set(known.filter((name) => !held.has(name)));
  for (const { name, status } of trialStats(checks).flatMap(({ faults = [] }) => faults)) {
    if (status === "untested" && held.has(name)) continue;
    held.delete(name);
    open.delete(name);
    (status === "held" ? held : open).add(name);
  }
  return { held: [...held].slice(-namesMax), open: [...open].slice(-namesMax) };
}

/** Continues where the latest campaign left this exploration. The image does not count, because its name may change every night. */
export async function continuing(
  cell: Cell,
  folder: string,
  earlier: readonly CampaignSummary[],
): Promise<Cell> {
  const { workload } = cell;
  const isSame = (name: ReturnType<typeof cellName>) =>
    name.workload === cell.name &&
    name.subject === workload.subject &&
    name.schedule === cell.schedule;
  for (const { base, cells } of cell.isExploration ? earlier.toReversed() : []) {
    if (base === null || !cells.some(({ name }) => isSame(name))) continue;
    const { runs = [] } = (await readCampaign(join(folder, decodeURIComponent(base)))) ?? {};
    const last = runs.findLast((run) => run.explored && isSame(cellName(run)));
    const { held, open } = fieldsOf(last?.explored);
    if (!isListOf(held, isText) || !isListOf(open, isText)) continue;
    const trials = { ...workload.trials, tested: held, known: [...open, ...held] };
    return { ...cell, workload: { ...workload, trials } };
  }
  return cell;
}
