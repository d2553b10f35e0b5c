import { streakInWords } from "../campaign/alerts.ts";
import { type CampaignResult, isCaught } from "../campaign/campaign.ts";
import { type CampaignSummary, summaryOf } from "../campaign/campaign-summary.ts";
import { countsInWords } from "../campaign/count-runs.ts";
import { campaignHeadline, headlineMarks, headlineTones } from "../campaign/headline.ts";
import { slowdowns, slowdownsInWords } from "../campaign/slower-campaign.ts";
import { formatDay, formatDuration } from "../wording/campaign-format.ts";
import { formatCount, plural } from "../wording/describe.ts";
import { escapeHtml } from "../wording/escape-html.ts";

/** The title and the HTML header of a campaign's page. The page of a running campaign re-renders them. */
export function campaignHead(
  result: CampaignResult,
  earlier: readonly CampaignSummary[],
): { readonly title: string; readonly header: string } {
  const { level, text } = campaignHeadline(result, earlier);
  const isCovered = level !== "act" && result.runs.some(({ verdict }) => verdict === "invalid");
  const details = [
    `${countsInWords(result) || "No runs"}.`,
    ...(isCovered ? ["The baseline covers every finding."] : []),
    ...slowdownsInWords(slowdowns([...earlier, summaryOf(result, "")])),
    ...(level === "fine" ? streakInWords(result, earlier) : []),
  ];
  const items = facts(result).map((line) => `<li>${escapeHtml(line)}</li>`);
  const header = `<header class="verdict campaign ${headlineTones[level]}">
<p class="badge" aria-hidden="true"><span class="mark">${headlineMarks[level]}</span></p>
<h1>${escapeHtml(text)}</h1>
<p>${escapeHtml(details.join(" "))}</p>
<ul class="facts">${items.join("")}</ul>
</header>`;
  return { title: `${text} · ${result.name}`, header };
}

/** For a running campaign, `durationMs` is the time so far. */
function facts({ name, runs, durationMs, startedAt, canaries = [] }: CampaignResult): string[] {
  const operations = runs.reduce((sum, { operations: { ok, fail, info } }) => {
    return sum + ok + fail + info;
  }, 0);
  const drivers = [...new Set(runs.flatMap(({ driver }) => driver ?? []))];
  const caught = canaries.filter(isCaught).length;
  return [
    `${name}, ${formatDay(startedAt)} UTC`,
    `took ${formatDuration(durationMs)}`,
    ...(drivers.length === 0 ? [] : [`driver ${drivers.join(", ")}`]),
    `${formatCount(operations)} operations`,
    ...(canaries.length === 0
      ? []
      : [`${caught} of ${plural(canaries.length, "canary", "canaries")} detected`]),
  ];
}
