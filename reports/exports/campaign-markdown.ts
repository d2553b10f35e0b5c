import { alertsOf } from "../campaign/alerts.ts";
import { buildsInWords } from "../campaign/builds/comparison-in-words.ts";
import { type CampaignResult, campaignVerdict, type Outcome } from "../campaign/campaign.ts";
import type { CampaignSummary } from "../campaign/campaign-summary.ts";
import { countsInWords } from "../campaign/count-runs.ts";
import { campaignFindings, changesInWords } from "../campaign/findings/campaign-findings.ts";
import { shrunkInWords } from "../campaign/findings/shrinks.ts";
import { startingPoint } from "../campaign/starting-point.ts";
import { eventsInWords } from "../campaign/unreached-events.ts";
import { variantsOfFinding, variantValues } from "../campaign/variants.ts";
import { classNamed } from "../explanation/anomaly-classes.ts";
import { formatDuration } from "../wording/campaign-format.ts";
import { verdictMarks } from "../wording/verdict-mark.ts";
import {
  type Block,
  compose,
  heading,
  paragraph,
  shellInCell,
  strong,
  table,
  text,
} from "./markdown.ts";
import { type Case, suiteOfCampaign } from "./suite.ts";

const sentenceMax = 300;
const worstFirst = ["invalid", "environment", "unknown", "vacuous", "skipped"] as const;
const marks = { ...verdictMarks, environment: "!", skipped: "–" } satisfies Record<Outcome, string>;

/**
 * A campaign's `report.md`, within `bytesMax` bytes: whether the campaign is reliable, what is new, where to start, and every
 * run that was not valid. `earlier` is in time order.
 */
export function formatCampaignMarkdown(
  campaign: CampaignResult,
  bytesMax = 60_000,
  earlier: readonly CampaignSummary[] = [],
): string {
  const { cases } = suiteOfCampaign(campaign);
  const verdict = campaignVerdict(campaign);
  const findings = campaignFindings(campaign, earlier);
  const first = startingPoint(campaign, findings);
  const values = variantValues(campaign);
  const head: Block[] = [
    heading(1, text(`${verdictMarks[verdict]} ${verdict}: campaign ${campaign.name}`)),
    ...alertsOf(campaign, earlier).map((one) =>
      paragraph(one.isAlarm ? strong(one.text) : text(one.text)),
    ),
    paragraph(
      text(`${countsInWords(campaign) || "No runs"}, in ${formatDuration(campaign.durationMs)}.`),
    ),
    paragraph(strong(changesInWords(findings, { result: campaign, earlier }))),
    ...(first === null ? [] : [paragraph(text(`Start with ${first.run}: ${first.sentence}`))]),
    ...findings.flatMap(({ name }) => {
      const rates = variantsOfFinding(values, name).join("; ");
      return rates === "" ? [] : [paragraph(text(`Variants of ${name}: ${rates}.`))];
    }),
    ...findings.flatMap(({ name, runsNow, shrink }) =>
      runsNow > 0 && shrink?.shrunk
        ? [paragraph(text(`Shrunk ${name}: ${shrunkInWords(shrink.shrunk)}`))]
        : [],
    ),
    ...buildsInWords(campaign).map((sentence) => paragraph(text(sentence))),
    ...eventsInWords(campaign).map((sentence) => paragraph(text(sentence))),
  ];
  return compose([head, ...worstFirst.flatMap((outcome) => group(outcome, cases))], {
    bytesMax,
    leftOut: "This report is truncated. See index.html for the rest.",
  });
}

/** Splits into sections of 50 runs, so that as many as fit are shown. */
function group(outcome: Outcome, cases: readonly Case[]): Block[][] {
  const found = cases.filter((one) => one.outcome === outcome);
  const parts: Block[][] = [];
  const isFound = outcome === "invalid";
  const head = ["workload", "run", ...(isFound ? ["anomaly"] : []), "summary"].map(text);
  if (isFound) head.push(text("reproduce"));
  for (let at = 0; at < found.length; at += 50) {
    const rows = found.slice(at, at + 50).map((one) => {
      const title = one.anomaly === null ? "–" : classNamed(one.anomaly).title;
      const { repeat } = one.properties;
      const cells = [one.group, one.name, ...(isFound ? [title] : [])].map(text);
      cells.push(text(one.message.slice(0, sentenceMax)));
      if (isFound) cells.push(repeat === undefined ? text("–") : shellInCell(repeat));
      return cells;
    });
    const title = at === 0 ? [heading(2, text(`${marks[outcome]} ${outcome}`))] : [];
    parts.push([...title, table([head, ...rows])]);
  }
  return parts;
}
