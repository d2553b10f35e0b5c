import type { CampaignResult } from "../campaign/campaign.ts";
import type { Scorecard } from "../campaign/scorecard.ts";
import { campaignSections } from "../summary/campaign-sections.ts";
import { runSummary } from "../summary/run-summary.ts";
import { scorecardSummary } from "../summary/scorecard-summary.ts";
import type { ViewModel } from "../view-model.ts";
import { formatMarkdown } from "./markdown.ts";

/** A run's `report.md`, for Slack and pull requests. */
export function formatRunMarkdown(view: ViewModel): string {
  return formatMarkdown(runSummary(view), "report.html");
}

/** A campaign's `report.md`. */
export function formatCampaignMarkdown(
  result: CampaignResult,
  context: Pick<Parameters<typeof campaignSections>[0], "earlier" | "headline"> = {},
): string {
  return formatMarkdown(campaignSections({ result, ...context }), "index.html");
}

export function formatScorecardMarkdown(card: Scorecard): string {
  return formatMarkdown(scorecardSummary(card), "scorecard.html");
}
