import type { Verdict } from "porcupine-ts";
import { alertsOf } from "../campaign/alerts.ts";
import { type CampaignResult, campaignVerdict, vacuousRuns } from "../campaign/campaign.ts";
import type { CampaignSummary } from "../campaign/campaign-summary.ts";
import { systemName } from "../campaign/cells.ts";
import { countsInWords } from "../campaign/count-runs.ts";
import { runTitle } from "../campaign/evidence-gaps.ts";
import { type GoneFinding, goneFindings } from "../campaign/findings/campaign-findings.ts";
import { listFindings } from "../campaign/findings/list-findings.ts";
import { shrunkInWords } from "../campaign/findings/shrinks.ts";
import { campaignHeadline } from "../campaign/headline.ts";
import { plural } from "../wording/describe.ts";
import { pasteable } from "../wording/pasteable.ts";

/** The JSON notification that is sent when a campaign ends. */
export type CampaignMessage = {
  readonly campaign: string;
  /** Whether the reader must act: `Action needed: 1 new finding.` */
  readonly headline: string;
  readonly verdict: Verdict;
  /** `2 of 12 runs invalid, 10 valid`. */
  readonly sentence: string;
  /** ISO 8601. */
  readonly startedAt: string;
  readonly durationMs: number;
  /** Sentences on whether the campaign is reliable. Usually empty. */
  readonly news: readonly string[];
  /** New findings and regressions, each listed once with an example run. */
  readonly findings: readonly NewFinding[];
  readonly gone: readonly GoneFinding[];
  /** Present if the campaign file sets `reportUrl`. */
  readonly reportUrl?: string;
  /** The runs that proved nothing: `kv, own, raft-kv, seed 3`. */
  readonly vacuousRuns: readonly string[];
};

type NewFinding = {
  /** As in `findings.yaml`: `raft-kv, invariant violation, election-safety`. */
  readonly name: string;
  readonly state: "new" | "back";
  readonly sentence: string;
  /** `kv, own, raft-kv with M28, seed 3`. */
  readonly run: string;
  /** The command that reproduces the run, or null if unknown. */
  readonly repeat: string | null;
  /** The shrunk test in plain words. Absent if the finding was not shrunk. */
  readonly shrunk?: string;
};

const findingsMax = 10;

/** `earlier` is in time order. For `trouble`, see `campaignHeadline`. */
export function campaignMessage(
  result: CampaignResult,
  earlier: readonly CampaignSummary[],
  trouble?: string,
): CampaignMessage {
  const { name: campaign, startedAt, durationMs } = result;
  return {
    campaign,
    startedAt,
    durationMs,
    headline: campaignHeadline(result, earlier, trouble).text,
    verdict: campaignVerdict(result),
    sentence: countsInWords(result) || "nothing was run",
    news: alertsOf(result, earlier).map(({ text }) => text),
    findings: newFindings(result, earlier),
    gone: goneFindings(result, earlier),
    vacuousRuns: vacuousRuns(result).runs.map(runTitle),
  };
}

function newFindings(result: CampaignResult, earlier: readonly CampaignSummary[]): NewFinding[] {
  // Runs are not keyed by folder, because a run has no folder after a full disk.
  const repeats = new Map(result.runs.map((run) => [runTitle(run), run.digest?.repeat]));
  return listFindings(result, earlier).new.map((finding) => {
    const state = finding.state === "back" ? "back" : "new";
    const { cell, seed, sentence } = finding.last.run;
    const run = `${cell.workload}, ${cell.schedule}, ${systemName(cell)}, seed ${seed}`;
    const shrunk = finding.shrink?.shrunk && shrunkInWords(finding.shrink.shrunk);
    const repeat = repeats.get(run) ?? null;
    return { name: finding.name, state, sentence, run, repeat, ...(shrunk && { shrunk }) };
  });
}

/** The message in the format of Slack and compatible webhooks: `text` with Slack's markup. */
export function slackMessage(message: CampaignMessage): { readonly text: string } {
  const { campaign, headline, sentence, news, findings, gone, reportUrl } = message;
  const moreGone = gone.length - findingsMax;
  const more = findings.length - findingsMax;
  const lines = [
    `*${escapeSlack(headline)}*`,
    escapeSlack(`${campaign}: ${sentence}`),
    ...findings
      .slice(0, findingsMax)
      .flatMap((finding) => [
        `• ${finding.state === "new" ? "new" : "regression"}: *${escapeSlack(finding.name)}*`,
        `   ${escapeSlack(finding.sentence)}`,
        ...(finding.shrunk === undefined ? [] : [`   ${escapeSlack(finding.shrunk)}`]),
        ...(finding.repeat === null
          ? []
          : [`   \`${escapeSlack(pasteable(finding.repeat, "`"))}\``]),
      ]),
    ...(more > 0 ? [`and ${plural(more, "more new finding")}`] : []),
    ...gone.slice(0, findingsMax).map(({ name, validRuns, lastSeenAt }) => {
      const since = `${plural(validRuns, "valid run")} since ${lastSeenAt.slice(0, 10)}`;
      return `• gone: *${escapeSlack(name)}* (not seen in ${since})`;
    }),
    ...(moreGone > 0 ? [`and ${plural(moreGone, "more finding")} gone`] : []),
    ...news.map(escapeSlack),
    ...(reportUrl ? [`<${escapeSlack(reportUrl).replaceAll("|", "%7C")}|Open the report>`] : []),
  ];
  return { text: lines.join("\n") };
}

/** Text from a history must not notify people, as `<!channel>` would. */
function escapeSlack(text: string): string {
  return text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");
}
