import { existsSync, mkdirSync, truncateSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { alertsOf } from "../../reports/campaign/alerts.ts";
import { campaignVerdict, skipReasons } from "../../reports/campaign/campaign.ts";
import { readCampaign } from "../../reports/campaign/files/read-campaign.ts";
import { formatJUnit } from "../../reports/exports/junit.ts";
import { suiteOfCampaign } from "../../reports/exports/suite.ts";
import { loadCampaign } from "../../workloads/src/reader/load-campaign.ts";
import { loadRegistries } from "../simulation/registry/registry.ts";
import { putsWorkload } from "../tools/testing/puts-workload.ts";
import { skippedRun } from "./campaign-records.ts";
import { withFreshSeeds } from "./fresh-seeds.ts";
import { mergeCampaigns } from "./merge-campaigns.ts";
import { openRecord } from "./open-record.ts";
import { shardOf } from "./shards.ts";

const registries = await loadRegistries();
const root = t.testdir({});
let folders = 0;

/** Records a shard whose first `done` runs are valid, and returns its folder. */
async function shard(
  part: string,
  { seeds = "{ count: 8 }", duration = "10s", done = 8, isCut = false, hoursAgo = 0 } = {},
) {
  const text = `{ name: night, workloads: [puts], seeds: ${seeds} }`;
  const workloads = new Map([["puts", putsWorkload(duration)]]);
  const whole = loadCampaign({ file: "night.yaml", text, registries, workloads });
  const campaign = withFreshSeeds(shardOf(whole, part));
  const folder = join(root, `${++folders}`, "shard");
  mkdirSync(folder, { recursive: true });
  const startedAt = new Date(Date.now() - hoursAgo * 3_600_000).toISOString();
  const before = { startedAt, spentMs: 0, runs: [] };
  const record = await openRecord(folder, campaign, { before, notes: {}, onError: t.error });
  for (const cell of campaign.runs.slice(0, done)) {
    const { skipped: _, ...run } = skippedRun(cell, "sim", "");
    await record.add({ ...run, verdict: "valid" });
  }
  for (const cell of isCut ? campaign.runs.slice(done) : [])
    await record.add(skippedRun(cell, "sim", skipReasons.budget));
  await record.close();
  return folder;
}

const merge = (...parts: string[]) =>
  mergeCampaigns(parts, { out: join(root, `${++folders}`, "merged"), notes: {}, baseline: {} });

const [one, two, three] = [await shard("1/3"), await shard("2/3"), await shard("3/3")];

t.test("a merge passes only with every shard, and names the missing ones", async (t) => {
  const partial = await merge(two);
  t.same((await readCampaign(partial.folder))?.merged?.missing, [1, 3]);
  t.equal(campaignVerdict(partial.result), "vacuous");
  t.match(alertsOf(partial.result, []), [{ text: /1\/3, 3\/3/, isAlarm: true }]);
  t.match(formatJUnit(suiteOfCampaign(partial.result)), ' errors="1"');

  truncateSync(join(three, "campaign.json"), 0);
  const { result } = await merge(three, partial.folder, one);
  t.equal(campaignVerdict(result), "valid");
  t.equal(new Set(result.runs.map(({ seed }) => seed)).size, 8);
});

t.test("a shard that was killed does not count as present", async (t) => {
  const { result } = await merge(one, await shard("2/3", { done: 1 }), three);
  t.same(result.merged?.unfinished, [2]);
  t.equal(campaignVerdict(result), "vacuous");
});

t.test("a budget may cut random seeds, but not listed ones", async (t) => {
  for (const [seeds, verdict] of [
    ["{ count: 8 }", "valid"],
    ["1..8", "vacuous"],
  ] as const) {
    const cut = await shard("1/2", { seeds, done: 1, isCut: true, hoursAgo: 5 });
    t.equal(campaignVerdict((await merge(cut, await shard("2/2", { seeds }))).result), verdict);
  }
});

t.test("duplicate shards and shards of other campaigns are errors", async (t) => {
  for (const [other, message] of [
    [await shard("1/3"), /both contain shard 1\/3/],
    [await shard("2/3", { hoursAgo: 24 }), /belongs to another campaign/],
    [await shard("2/4"), /splits into 4 and 3/],
    [await shard("2/3", { seeds: "1..8" }), /not shards of the same campaign/],
    [await shard("2/3", { duration: "11s" }), /not shards of the same campaign/],
  ] as const) {
    await t.rejects(merge(one, other), { name: "InputError", message });
    t.notOk(existsSync(join(root, `${folders}`, "merged")), "nothing is written");
  }
});
