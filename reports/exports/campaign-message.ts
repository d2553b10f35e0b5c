import type { Verdict } from "porcupine-ts";
import { type CampaignResult, campaignVerdict, vacuousRuns } from "../campaign/campaign.ts";
import { subjectName } from "../campaign/cells.ts";
import { countsInWords } from "../campaign/count-runs.ts";
import { runTitle } from "../campaign/evidence-gaps.ts";
import { findingsOver } from "../campaign/findings/findings-over.ts";
import { type NotedFinding, withNotes } from "../campaign/findings/notes.ts";
import { type Night, nightOf } from "../campaign/night.ts";
import { nightNews } from "../campaign/night-news.ts";
import { plural } from "../wording/describe.ts";
import { pasteable } from "../wording/pasteable.ts";

/** What others are told of a campaign when it has ended, as plain JSON. */
export type CampaignMessage = {
  readonly campaign: string;
  readonly verdict: Verdict;
  /** `2 of 12 runs invalid, 10 valid`. */
  readonly sentence: string;
  /** ISO 8601. */
  readonly startedAt: string;
  readonly durationMs: number;
  /** Whether the night can be relied on: sentences, most often none. */
  readonly news: readonly string[];
  /** What no night before has shown, or what was gone and came back: each once, with a run that shows it. */
  readonly findings: readonly NewFinding[];
  /** The runs that proved nothing: `kv, own, raft-kv, seed 3`. */
  readonly vacuousRuns: readonly string[];
};

export type NewFinding = {
  /** The same in every night: `raft-kv, broken invariant, election-safety`. */
  readonly name: string;
  readonly state: "new" | "back";
  readonly sentence: string;
  /** `kv, own, raft-kv with M28, seed 3`. */
  readonly run: string;
  /** The command that repeats the run; null where nothing tells it. */
  readonly repeat: string | null;
};

const findingsMax = 10;

/** `earlier` in the order of time. */
export function campaignMessage(
  result: CampaignResult,
  earlier: readonly Night[],
): CampaignMessage {
  const { name: campaign, startedAt, durationMs } = result;
  return {
    ...{ campaign, startedAt, durationMs },
    verdict: campaignVerdict(result),
    sentence: countsInWords(result) || "nothing was run",
    news: nightNews(result, earlier).map(({ text }) => text),
    findings: newFindings(result, earlier),
    vacuousRuns: vacuousRuns(result).runs.map(runTitle),
  };
}

function newFindings(result: CampaignResult, earlier: readonly Night[]): NewFinding[] {
  const all = findingsOver([...earlier, nightOf(result, "")]);
  // Not by folder: a run has none after a full disk.
  const repeats = new Map(result.runs.map((run) => [runTitle(run), run.digest?.repeat]));
  return withNotes(all, result.notes ?? {}).flatMap((finding) => {
    const state = newsOf(finding, earlier.length === 0);
    if (state === null) return [];
    const { cell, seed, sentence } = finding.last.run;
    const run = `${cell.workload}, ${cell.schedule}, ${subjectName(cell)}, seed ${seed}`;
    return [{ name: finding.name, state, sentence, run, repeat: repeats.get(run) ?? null }];
  });
}

/** Of the first night all is new that nobody has noted. */
function newsOf({ state, note, runsNow }: NotedFinding, isFirst: boolean): "new" | "back" | null {
  if (runsNow === 0) return null;
  if (state === "new" || state === "back") return state;
  return isFirst && note === null ? "new" : null;
}

/** The same as Slack, and what understands its webhooks, takes it: `text` with its few marks. */
export function slackMessage(message: CampaignMessage): { readonly text: string } {
  const { campaign, verdict, sentence, news, findings } = message;
  const more = findings.length - findingsMax;
  const lines = [
    `*${verdict}*: campaign ${escapeSlack(campaign)}: ${escapeSlack(sentence)}`,
    ...news.map((line) => `*${escapeSlack(line)}*`),
    ...findings
      .slice(0, findingsMax)
      .flatMap((finding) => [
        `• ${finding.state === "new" ? "new" : "came back"}: ${escapeSlack(finding.sentence)} (${escapeSlack(finding.run)})`,
        ...(finding.repeat === null
          ? []
          : [`   \`${escapeSlack(pasteable(finding.repeat, "`"))}\``]),
      ]),
    ...(more > 0 ? [`and ${plural(more, "more new finding")}`] : []),
  ];
  return { text: lines.join("\n") };
}

/** What came from a history must not call people: `<!channel>` would. */
function escapeSlack(text: string): string {
  return text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");
}
