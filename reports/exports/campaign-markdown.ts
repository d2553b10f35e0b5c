import { alertsOf } from "../campaign/alerts.ts";
import { buildsInWords } from "../campaign/builds/comparison-in-words.ts";
import {
  type CampaignResult,
  type CampaignRun,
  type Outcome,
  outcomeOf,
  outcomes,
} from "../campaign/campaign.ts";
import { type CampaignSummary, summaryOf } from "../campaign/campaign-summary.ts";
import { anomalyClassOf, runInWords } from "../campaign/cells.ts";
import { claimColumns, claimRows, claimsInWords } from "../campaign/claims-in-words.ts";
import { countsInWords } from "../campaign/count-runs.ts";
import type { CampaignFinding } from "../campaign/findings/campaign-findings.ts";
import { isSeen } from "../campaign/findings/findings-over.ts";
import { findingTitle, listFindings, listTitles } from "../campaign/findings/list-findings.ts";
import { shrunkInWords } from "../campaign/findings/shrinks.ts";
import { campaignHeadline, type Headline, headlineMarks } from "../campaign/headline.ts";
import { searchesInWords } from "../campaign/search-progress.ts";
import { slowdowns, slowdownsInWords } from "../campaign/slower-campaign.ts";
import { timeInWords } from "../campaign/spent-time.ts";
import { statesInWords } from "../campaign/states.ts";
import { eventsInWords } from "../campaign/unreached-events.ts";
import { type VariantValue, variantsOfFinding, variantValues } from "../campaign/variants.ts";
import { classNamed } from "../explanation/anomaly-classes.ts";
import { formatDuration } from "../wording/campaign-format.ts";
import { outcomeMarks } from "../wording/verdict-mark.ts";
import {
  type Block,
  compose,
  heading,
  list,
  paragraph,
  prose,
  shellInCell,
  short,
  table,
  text,
} from "./markdown.ts";

const claimsMax = 30;
const listed = outcomes.filter((outcome) => outcome !== "valid");

/**
 * A campaign's `report.md`, within `bytesMax` bytes: the headline, the findings, what was not tested, and every run that was
 * not valid. `earlier` is in time order.
 */
export function formatCampaignMarkdown(
  campaign: CampaignResult,
  bytesMax = 60_000,
  earlier: readonly CampaignSummary[] = [],
  headline: Headline = campaignHeadline(campaign, earlier),
): string {
  const { name, durationMs, runs } = campaign;
  const lists = listFindings(campaign, earlier);
  const absent = lists.absent.filter(({ goneSince }) =>
    [null, campaign.startedAt].includes(goneSince),
  );
  const nights = [...earlier, summaryOf(campaign, "")];
  const values = variantValues(campaign);
  const describe = (finding: CampaignFinding): string => findingInWords(finding, values);
  const counts = `${countsInWords(campaign) || "no runs"}, in ${formatDuration(durationMs)}`;
  const head: Block[] = [
    heading(1, text(`${headlineMarks[headline.level]} ${headline.text}`)),
    paragraph(text(`${name}: ${counts}.`)),
  ];
  const sections = [
    ...section(listTitles.new, lists.new.map(describe)),
    ...section(listTitles.known, lists.known.map(describe)),
    ...section(listTitles.absent, absent.map(describe)),
    ...section("Notes", [
      ...alertsOf(campaign, earlier).map((alert) => alert.text),
      ...slowdownsInWords(slowdowns(nights)),
      ...buildsInWords(campaign),
      ...eventsInWords(campaign),
      ...statesInWords(campaign),
      ...searchesInWords(campaign),
      ...timeInWords(campaign).map((parts) => `The time went to ${parts}.`),
    ]),
  ];
  const groups = listed.flatMap((outcome) => group(outcome, runs));
  return compose([head, ...sections, ...claims(campaign, nights), ...groups], {
    bytesMax,
    leftOut: "This report is truncated. See index.html for the rest.",
  });
}

function section(title: string, items: readonly string[]): Block[][] {
  return items.length === 0 ? [] : [[heading(2, text(title)), list(items.map(prose))]];
}

/** Lists only the claims with notes, because the others held in every run. */
function claims(campaign: CampaignResult, nights: readonly CampaignSummary[]): Block[][] {
  const tally = claimsInWords(campaign, nights);
  if (tally === null) return [];
  const noted = claimRows(campaign, nights).filter((row) => row.at(-1) !== "");
  const rows = [claimColumns, ...noted.slice(0, claimsMax)];
  const shown =
    noted.length === 0 ? [] : [table(rows.map((row) => row.map((cell) => prose(short(cell)))))];
  return [[heading(2, text(tally)), ...shown, paragraph(text("index.html lists every claim."))]];
}

function findingInWords(finding: CampaignFinding, values: readonly VariantValue[]): string {
  const { name, last, shrink } = finding;
  if (!isSeen(finding)) return findingTitle(finding);
  return [
    `${findingTitle(finding)}: ${last.run.sentence}`,
    ...variantsOfFinding(values, name).map((rates) => `Variants: ${rates}.`),
    ...(shrink?.shrunk ? [`Shrunk: ${shrunkInWords(shrink.shrunk)}`] : []),
  ].join(" ");
}

/** Splits into sections of 50 runs, so that as many as fit are shown. */
function group(outcome: Outcome, runs: readonly CampaignRun[]): Block[][] {
  const found = runs.filter((run) => outcomeOf(run) === outcome);
  const parts: Block[][] = [];
  const isFound = outcome === "invalid";
  const head = (isFound ? ["run", "anomaly", "summary", "reproduce"] : ["run", "reason"]).map(text);
  for (let at = 0; at < found.length; at += 50) {
    const rows = found.slice(at, at + 50).map((run) => {
      const { skipped, environment, sentence, digest } = run;
      const name = text(runInWords(run));
      if (!isFound) return [name, prose(short(skipped ?? environment ?? sentence))];
      const anomaly = anomalyClassOf(run);
      const title = text(anomaly === null ? "–" : classNamed(anomaly).title);
      return [
        name,
        title,
        prose(short(sentence)),
        digest?.repeat ? shellInCell(digest.repeat) : text("–"),
      ];
    });
    const title = at === 0 ? [heading(2, text(`${outcomeMarks[outcome]} ${outcome}`))] : [];
    parts.push([...title, table([head, ...rows])]);
  }
  return parts;
}
