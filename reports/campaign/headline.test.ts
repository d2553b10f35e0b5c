import t from "tap";
import { campaignMessage, slackMessage } from "../exports/campaign-message.ts";
import { formatCampaignMarkdown } from "../exports/markdown-reports.ts";
import { campaignHead } from "../html/campaign-header.ts";
import { syntheticCampaign } from "../testing/synthetic-campaign.ts";
import { type CampaignResult, type CampaignRun, skipReasons } from "./campaign.ts";
import { summaryOf } from "./campaign-summary.ts";
import type { RunDigest } from "./files/digest.ts";
import { campaignHeadline, campaignOutcome } from "./headline.ts";
import { untestedRuns } from "./untested-runs.ts";

const sample = syntheticCampaign({ startedAt: "2026-11-09T01:00:00.000Z", seeds: 1 });
const found = sample.runs[1] as CampaignRun;
const digest = found.digest as RunDigest;
const valid: CampaignRun = { ...found, verdict: "valid", digest: { ...digest, symptoms: [] } };
const vacuous: CampaignRun = { ...valid, verdict: "vacuous" };
const unknown: CampaignRun = { ...valid, verdict: "unknown" };
const starved = { ...vacuous, overload: true as const };
const broken = { ...unknown, environment: "no space left" };
const skipped = { ...unknown, skipped: skipReasons.budget };
const assertion = { checker: "assertions", class: "failed-assertion", rule: "sorted" } as const;
const asserted = { ...found, digest: { ...digest, symptoms: [...digest.symptoms, assertion] } };
const crash = { checker: "exits", class: "gave-up", rule: null } as const;
const crashed = { ...found, digest: { ...digest, symptoms: [...digest.symptoms, crash] } };
const stuck = { checker: "recovery", class: "stuck", rule: null } as const;
const hung = { ...found, digest: { ...digest, symptoms: [...digest.symptoms, stuck] } };
const twice = { checker: "unique-ids", class: "duplicate", rule: null } as const;
const doubled = { ...found, digest: { ...digest, symptoms: [...digest.symptoms, twice] } };
const checks = [{ checker: "recovery", verdict: "unknown", summary: "stalled" }] as const;
const undecided = { ...found, digest: { ...digest, checks } };
const claims = { ids: { required: ["fault/kill"] } };
const byChance = { ...valid, claims: { ids: { optional: ["fault/pause"] } } };
const name = "raft-kv with M28, stale read";
const baseline = { [name]: "ticket 7" };
const canaries = [{ name: "M1", runs: [valid] }];
const merged = { count: 2, fingerprint: "", missing: [2], unfinished: [] };

const campaign = (fields: Partial<CampaignResult>) => ({ ...sample, planned: [], ...fields });
const yesterday = [
  summaryOf(campaign({ runs: [found], startedAt: "2026-11-08T01:00:00.000Z" }), "../"),
];

const cases: [string, Partial<CampaignResult>, typeof yesterday?][] = [
  ["No new findings in 2 runs. No action needed.", { runs: [valid, valid] }],
  ["No new findings in 2 runs. No action needed.", { runs: [found, valid], baseline }],
  ["Action needed: 1 new finding.", { runs: [found, found] }],
  ["Action needed: 1 new finding.", { runs: [asserted] }],
  ["Action needed: 1 new finding.", { runs: [asserted], baseline }, yesterday],
  ["Action needed: 1 regression.", { runs: [found], notes: { [name]: "fixed" } }, yesterday],
  ["1 known finding is not in the baseline. No new findings.", { runs: [found] }, yesterday],
  ["baseline, and 1 of 2 runs proved nothing.", { runs: [found, vacuous] }, yesterday],
  ["1 new finding, and the environment failed in 1 of 2 runs.", { runs: [found, broken] }],
  ["Action needed: the canary M1 was missed", { runs: [found], baseline, canaries }],
  ["Action needed: the campaign stopped early.", { runs: [valid], stopped: "it was interrupted" }],
  ["Action needed: 1 shard is missing or unfinished.", { runs: [valid], merged }],
  ["Action needed: 1 of 2 runs proved nothing.", { runs: [valid, unknown, skipped] }],
  ["Action needed: the environment failed in 1 of 2 runs.", { runs: [valid, broken, skipped] }],
  ["Action needed: 2 of 3 runs proved nothing.", { runs: [valid, vacuous, unknown] }],
  ["proved nothing (the machine was overloaded in 1 run).", { runs: [valid, starved] }],
  ["Action needed: nothing was tested.", { runs: [skipped] }],
  ["passed, but only 1 of 3 runs tested anything.", { runs: [valid, skipped, skipped] }],
  ["Action needed: 1 of 2 combinations", { runs: [valid, { ...skipped, schedule: "clocks" }] }],
  [
    "Action needed: 1 of 2 combinations",
    { runs: [valid, { ...skipped, skipped: "unsupported", schedule: "clocks" }] },
  ],
  ["Action needed: 1 of 2 runs never ran.", { runs: [valid, skipped], hasListedSeeds: true }],
  ["Action needed: 1 new finding.", { runs: [doubled], baseline }],
  ["Action needed: 1 new finding.", { runs: [crashed], baseline }, yesterday],
  ["Action needed: 1 new finding.", { runs: [hung], baseline }],
  [
    "Action needed: 1 new finding.",
    {
      runs: [{ ...found, digest: { ...digest, symptoms: [crash, stuck] } }],
      baseline: { "raft-kv with M28, exits": "" },
    },
  ],
  [
    "No action needed",
    { runs: [hung], baseline: { ...baseline, "raft-kv with M28, recovery": "" } },
  ],
  ["passed, but the system missed a time limit", { runs: [{ ...valid, missedLimitBefore: true }] }],
  [
    "unnoticed (the machine was overloaded in 1 run).",
    { runs: [valid], canaries: [{ name: "M1", runs: [starved] }] },
  ],
  [
    "Action needed: a run with a known finding also had an inconclusive check",
    { runs: [undecided, valid], baseline },
  ],
  ["1 combination was only partly tested", { runs: [{ ...found, claims }], baseline }],
  ["No action needed", { runs: [{ ...found, claims }, found], baseline }],
  [
    "Worth a look: the campaign passed, but 1 optional claim was never tested.",
    { runs: [byChance] },
  ],
  [
    "No action needed",
    { runs: [byChance, { ...valid, claims: { ids: { held: ["fault/pause"] } } }] },
  ],
  ["No action needed", { runs: [{ ...valid, claims: { ids: { excluded: ["fault/pause"] } } }] }],
  ["Not finished: 1 of 99 runs done.", { runs: [valid], planned: sample.planned ?? [] }],
];

t.test("the page, Markdown and Slack open with the same headline", async (t) => {
  for (const [expected, fields, earlier = []] of cases) {
    const result = campaign(fields);
    const { text } = campaignHeadline(result, earlier);

    t.match(text, expected);
    t.match(campaignHead(result, earlier).header, `<h1>${text}</h1>`);
    t.match(formatCampaignMarkdown(result, { earlier }).split("\n")[0], text);
    t.equal(slackMessage(campaignMessage(result, earlier)).text.split("\n")[0], `*${text}*`);
  }
});

t.test(
  "every mix of runs asks for action exactly if it fails, and reassures only with evidence",
  async (t) => {
    const kinds = [valid, found, asserted, vacuous, unknown, broken, skipped];
    const settings = [{}, { baseline }, { canaries }, { baseline, canaries }, { merged }];
    const wrong: string[] = [];
    for (let mix = 0; mix < 2 ** kinds.length; mix++) {
      const runs = kinds.filter((_, at) => mix & (1 << at));
      for (const result of settings.map((more) => campaign({ runs, ...more }))) {
        const { text } = campaignHeadline(result, yesterday);
        const isBlind = runs.includes(broken) || result.canaries || result.merged;
        const mustWorry =
          isBlind || runs.includes(asserted) || !(runs.includes(valid) || runs.includes(found));
        if (text.startsWith("Action needed") === (campaignOutcome(result) === "valid"))
          wrong.push(text);
        if (text.includes("undefined") || (mustWorry && /No (new|action)/.test(text)))
          wrong.push(text);
      }
    }
    t.same(wrong, []);
  },
);

t.test("untested runs are grouped by reason, with overload first", async (t) => {
  const few = [7, 12].map((count) => ({ ...vacuous, sentence: `only ${count} writes` }));
  const groups = untestedRuns(campaign({ runs: [valid, found, vacuous, ...few, broken, starved] }));

  t.same(
    groups.flat().map(({ title, count }) => `${title} ${count}`),
    ["Overloaded machine 1", "Environment failure 1", "Vacuous 2", "Vacuous 1"],
  );
});
