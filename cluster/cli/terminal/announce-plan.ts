import type { CampaignSummary } from "../../../reports/campaign/campaign-summary.ts";
import { systemName } from "../../../reports/campaign/cells.ts";
import { formatDay, formatDuration } from "../../../reports/wording/campaign-format.ts";
import { formatCount, plural } from "../../../reports/wording/describe.ts";
import type { Campaign } from "../../../workloads/src/reader/load-campaign.ts";
import { triesMax } from "../../../workloads/src/reader/take-canaries.ts";
import {
  type CampaignPlan,
  type CampaignRunOptions,
  isOpenEnded,
  planCampaign,
} from "../../campaign/plan-campaign.ts";
import type { Output } from "./output.ts";

/** Prints what `campaign --dry-run` shows: the matrix, and the time that it would take. */
export function announceDryRun(
  output: Output,
  campaign: Campaign,
  means: CampaignRunOptions,
  earlier: readonly CampaignSummary[],
): void {
  const plan = planCampaign(campaign, means, earlier);
  announcePlan(
    output,
    isOpenEnded(campaign, means) ? withinBudget(plan, means.budgetMs) : plan,
    means,
  );
}

/** `sim and docker drivers`. */
export function driversInWords({ driver, named }: CampaignRunOptions): string {
  const names = new Set([driver.name, ...(named?.keys() ?? [])]);
  return `${[...names].join(" and ")} driver${names.size > 1 ? "s" : ""}`;
}

/** An open-ended search plans only the runs that fit, and its last boot takes the rest of the budget. */
function withinBudget({ cells, played, ...plan }: CampaignPlan, estimatedMs: number): CampaignPlan {
  // An exploration has one run, and the searches share the rest.
  const single = cells.filter(({ runs }) => runs === 1).length;
  const runs = Math.max(1, Math.ceil((played - single) / (cells.length - single)));
  const own = cells.map((cell) => (cell.runs === 1 ? cell : { ...cell, runs }));
  return { ...plan, played, planned: played, cells: own, estimatedMs };
}

function announcePlan(output: Output, plan: CampaignPlan, means: CampaignRunOptions): void {
  const { driver, budgetMs } = means;
  const { planned, played, estimatedMs, canaries, cells, jobs, measuredAt } = plan;
  const total = plural(planned, "run");
  const isAll = played === planned;
  const count = isAll
    ? `${planned > 1 ? "All " : ""}${total}`
    : `${formatCount(played)} of ${total}`;
  const outlook = Number.isFinite(budgetMs)
    ? `${planned === 1 ? "fits" : "fit"} the ${formatDuration(budgetMs)} budget`
    : "can start";
  const basis = measuredAt
    ? `from the campaign of ${formatDay(measuredAt)}`
    : "a guess until one campaign has run";
  const how = `${driversInWords(means)}, ${plural(jobs, "job")}, ${basis}`;
  output.say(`${count} ${outlook}. Estimated time: ${formatDuration(estimatedMs)} (${how}).`);
  for (const { workload, schedule, runs, loadMs, skipped, ...tested } of cells) {
    const name = `${workload}  schedule=${schedule}  ${systemName(tested)}`;
    output.say(`  ${plural(runs, "run")} of ${formatDuration(loadMs)}: ${name}`);
    if (skipped !== undefined) output.say(`    skipped: ${skipped}`);
  }
  for (const { name, loadMs, skipped } of canaries) {
    const tries = `at most ${triesMax} runs of ${formatDuration(loadMs)}`;
    output.say(`  canary ${name}: ${skipped === undefined ? tries : `cannot run: ${skipped}`}`);
  }
  output.json({ driver: driver.name, ...plan });
}
