import { alertsOf } from "../campaign/alerts.ts";
import { type CampaignResult, campaignVerdict, isCaught } from "../campaign/campaign.ts";
import type { CampaignSummary } from "../campaign/campaign-summary.ts";
import { countsInWords } from "../campaign/count-runs.ts";
import { campaignFindings, changesInWords } from "../campaign/findings/campaign-findings.ts";
import { type StartingPoint, startingPoint } from "../campaign/starting-point.ts";
import { fileHref, formatDuration } from "../wording/campaign-format.ts";
import { formatCount, plural } from "../wording/describe.ts";
import { escapeHtml } from "../wording/escape-html.ts";
import { verdictMarks } from "../wording/verdict-mark.ts";

/**
 * The HTML header of a campaign's page: whether the campaign is reliable, the verdict, what is new, and where to start. The
 * page of a running campaign re-renders it.
 */
export function campaignHeader(
  result: CampaignResult,
  earlier: readonly CampaignSummary[],
): string {
  const verdict = campaignVerdict(result);
  const findings = campaignFindings(result, earlier);
  const changes = changesInWords(findings, { result, earlier });
  const news = alertsOf(result, earlier)
    .map(({ text, isAlarm }) => `<p class="${isAlarm ? "alarm" : "news"}">${escapeHtml(text)}</p>`)
    .join("");
  const lines = facts(result)
    .map((line) => `<li>${escapeHtml(line)}</li>`)
    .join("");
  return `<header class="verdict ${verdict}">${news}
<p class="badge">
<span class="mark" aria-hidden="true">${verdictMarks[verdict]}</span> <span class="word">${verdict}</span></p>
<h1>${escapeHtml(headline(result))}</h1>
<p class="changes">${escapeHtml(changes)}</p>
${startingPointHtml(startingPoint(result, findings))}<ul class="facts">${lines}</ul>
</header>`;
}

function startingPointHtml(first: StartingPoint | null): string {
  if (first === null) return "";
  const { run, sentence, runDir } = first;
  const name = escapeHtml(run);
  const page =
    runDir === null
      ? name
      : `<a href="${escapeHtml(fileHref("", runDir, "report.html"))}">${name}</a>`;
  return `<p class="first">Start with ${page}: ${escapeHtml(sentence)}</p>\n`;
}

/** `Campaign nightly: 2 of 12 runs invalid, 10 valid.` */
function headline(campaign: CampaignResult): string {
  const { name, runs } = campaign;
  if (runs.length === 0) return `Campaign ${name} has no finished runs.`;
  return `Campaign ${name}: ${countsInWords(campaign)}.`;
}

/** The facts next to the headline, one line each. For a running campaign, `durationMs` is the time so far. */
function facts({ runs, durationMs, startedAt, canaries = [] }: CampaignResult): string[] {
  const operations = runs.reduce((sum, { operations: { ok, fail, info } }) => {
    return sum + ok + fail + info;
  }, 0);
  const drivers = [...new Set(runs.flatMap(({ driver }) => driver ?? []))];
  const caught = canaries.filter(isCaught).length;
  return [
    ...(canaries.length === 0
      ? []
      : [`${caught} of ${plural(canaries.length, "canary", "canaries")} detected`]),
    `${formatCount(operations)} operations`,
    formatDuration(durationMs),
    ...(drivers.length === 0 ? [] : [`driver ${drivers.join(", ")}`]),
    startedAt.replace("T", " ").replace(/\.\d+Z$/, " UTC"),
  ];
}
