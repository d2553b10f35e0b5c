import t from "tap";
import { campaignMessage, slackMessage } from "../exports/campaign-message.ts";
import { formatCtrf } from "../exports/ctrf.ts";
import { formatJUnit } from "../exports/junit.ts";
import { formatCampaignMarkdown } from "../exports/markdown-reports.ts";
import { suiteOfCampaign } from "../exports/suite.ts";
import { campaignHead } from "../html/campaign-header.ts";
import { syntheticCampaign } from "../testing/synthetic-campaign.ts";
import { alertsOf } from "./alerts.ts";
import { type CampaignResult, type CampaignRun, campaignVerdict } from "./campaign.ts";
import { summaryOf } from "./campaign-summary.ts";

const all = syntheticCampaign({ startedAt: "2026-12-01T12:00:00.000Z", seeds: 1 });
const runs = all.runs.filter(({ verdict }) => verdict === "valid");
const summary = (day: number, more: Partial<CampaignResult> = {}): CampaignResult => ({
  ...all,
  startedAt: `2026-12-${String(day).padStart(2, "0")}T12:00:00.000Z`,
  runs,
  ...more,
});
const texts = (result: CampaignResult, ...earlier: CampaignResult[]): string[] =>
  alertsOf(
    result,
    earlier.map((one) => summaryOf(one, "../")),
  ).map(({ text }) => text);

t.test("a missed canary makes a campaign vacuous, unless it found an anomaly", async (t) => {
  const found = { ...(runs[0] as (typeof runs)[0]), verdict: "invalid" as const };
  const missed = { name: "M28", runs };
  const caught = { name: "M1", runs: [found] };

  const blind = summary(1, { canaries: [missed, caught] });
  t.equal(campaignVerdict(blind), "vacuous");
  t.match(texts(blind), [/^The canary M28 was missed: \d runs found nothing\./]);
  t.equal(campaignVerdict(summary(1, { canaries: [caught] })), "valid");
  t.equal(campaignVerdict({ runs: [...runs, found], canaries: [missed] }), "invalid");
});

t.test(
  "missing and vacuous campaigns are reported, and otherwise the number of passes",
  async (t) => {
    const [one, two, three] = [summary(1), summary(2), summary(3)];

    t.same(texts(summary(4), one, two, three), ["4 campaigns in a row have passed."]);
    t.same(texts(one), []);
    t.same(texts(summary(6), one, two, three), [
      "2 scheduled campaigns are missing: none ran on 2026-12-04, 2026-12-05.",
    ]);
    t.same(texts(summary(4), one, summary(2, { runs: [] }), summary(3, { runs: [] })), [
      "The previous 2 campaigns proved nothing.",
    ]);
  },
);

/** `count` runs of one cell, of which the first `vacuous` proved nothing. */
function cell(schedule: string, count: number, vacuous: number): CampaignRun[] {
  return Array.from({ length: count }, (_, seed) => ({
    ...(runs[0] as CampaignRun),
    schedule,
    seed,
    verdict: seed < vacuous ? "vacuous" : "valid",
  }));
}

t.test(
  "a campaign is vacuous above its share of vacuous runs, or with a vacuous cell",
  async (t) => {
    t.equal(campaignVerdict({ runs: cell("own", 10, 2) }), "valid");
    t.equal(campaignVerdict({ runs: cell("own", 10, 3) }), "vacuous");
    t.equal(campaignVerdict({ runs: cell("own", 10, 3), maxVacuousPercent: 30 }), "valid");
    t.equal(campaignVerdict({ runs: cell("own", 120, 1), maxVacuousPercent: 0 }), "vacuous");
    const skipped = cell("later", 90, 0).map((run) => ({ ...run, skipped: "no time" }));
    t.equal(campaignVerdict({ runs: [...cell("own", 10, 3), ...skipped] }), "vacuous");

    const blindCell = summary(1, { runs: [...cell("own", 100, 0), ...cell("clocks", 2, 2)] });
    t.equal(campaignVerdict({ ...blindCell, maxVacuousPercent: 100 }), "vacuous");
    t.match(alertsOf(blindCell, []), [{ text: /vacuous in .*clocks/, isAlarm: true }]);
    t.match(formatJUnit(suiteOfCampaign(blindCell)), ' errors="2"');
  },
);

t.test("every output passes a campaign with a few vacuous runs, and lists them", async (t) => {
  const result = summary(1, { runs: cell("own", 120, 2) });
  const suite = suiteOfCampaign(result);

  t.match(campaignMessage(result, []), { verdict: /^valid$/, vacuousRuns: [/seed 0$/, /seed 1$/] });
  t.match(campaignHead(result, []).header, /No action needed.*2 of 120 runs vacuous/s);
  t.match(formatCampaignMarkdown(result), /2 of 120 runs proved nothing.*seed 0.*seed 1/);
  t.match(formatJUnit(suite), ' failures="0" errors="0" skipped="2"');
  t.match(JSON.parse(formatCtrf(suite)).results.summary, { passed: 118, failed: 0, other: 2 });
  t.same(texts(summary(2), result), ["2 campaigns in a row have passed."]);
});

t.test("a backtick in a command does not end Slack's code span", async (t) => {
  const repeat = "npx whitewater run 'a`b'";
  const findings = [{ name: "n", state: "new" as const, sentence: "s", run: "r", repeat }];
  const { text } = slackMessage({ ...campaignMessage(summary(1), []), findings });
  t.equal(text.match(/`/g)?.length, 2);
});
