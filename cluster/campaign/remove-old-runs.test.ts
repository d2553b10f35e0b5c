import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import type { CampaignResult, CampaignRun } from "../../reports/campaign/campaign.ts";
import { readCampaign, readEarlierCampaigns } from "../../reports/campaign/files/read-campaign.ts";
import { campaignWriter } from "../../reports/store/campaign-folder.ts";
import { loadCampaign } from "../../workloads/src/reader/load-campaign.ts";
import { loadRegistries } from "../simulation/registry/registry.ts";
import { removeOldRuns } from "./remove-old-runs.ts";

const registries = await loadRegistries();
const workloads = new Map([
  [
    "tiny",
    "{ name: tiny, system: raft-kv, duration: 10s, operations: [{ f: get }], check: [{ checker: linearizable, model: versioned-kv }] }",
  ],
]);
const campaignOf = (more: string) =>
  loadCampaign({
    file: "c.yaml",
    text: `{ name: night, workloads: [tiny], ${more} }`,
    registries,
    workloads,
  });
const remove = (folder: string, keep: string, drainSignal = new AbortController().signal) =>
  removeOldRuns({
    folder,
    campaign: campaignOf(`seeds: [1], ${keep}`),
    notes: {},
    drainSignal,
    onProgress() {},
  });
const operations = { ok: 5, fail: 0, info: 0 };

t.test(
  "old run folders are deleted, but their records and the folders of failures remain",
  async (t) => {
    const run = (seed: number, verdict: CampaignRun["verdict"]): CampaignRun => ({
      ...{ workload: "tiny", schedule: "own", subject: "raft-kv", bug: null, seed, verdict },
      ...{ sentence: "s", runDir: `runs/${seed}`, durationMs: 1, operations },
    });
    const runs = [
      run(1, "valid"),
      run(2, "invalid"),
      { ...run(3, "valid"), runDir: "../precious" },
    ];
    const written = { 1: { "history.jsonl": "{}" }, 2: { "history.jsonl": "{}" } };
    const store = t.testdir({
      old: { runs: written },
      precious: { file: "" },
      tonight: { runs: {} },
    });
    const old = join(store, "old");
    const campaign = {
      whitewater: 1,
      name: "night",
      startedAt: "2026-01-01T00:00:00.000Z",
      durationMs: 1,
    };
    await campaignWriter(old, [])({ ...campaign, runs } as CampaignResult, true);

    const tonight = join(store, "tonight");
    t.equal(await remove(tonight, ""), 0, "without keep, all stays");
    t.equal(await remove(tonight, "keep: { valid: 1 nights }"), 1);

    t.notOk(existsSync(join(old, "runs/1")));
    t.ok(existsSync(join(old, "runs/2")));
    t.ok(existsSync(join(store, "precious/file")), "a damaged file names nothing outside");
    const left = (await readCampaign(old))?.runs;
    t.match(left, [{ runDir: null }, { runDir: "runs/2" }, { runDir: "../precious" }]);
  },
);

t.test("an expired campaign keeps only its summary, and the files of others", async (t) => {
  const runs = () => ({ 1: { "history.jsonl": "{}" }, canary: { "history.jsonl": "{}" } });
  const store = t.testdir({
    1: { runs: runs() },
    2: { runs: runs(), "mine.txt": "" },
    3: { runs: runs() },
  });
  const run = {
    workload: "tiny",
    schedule: "own",
    seed: 1,
    sentence: "",
    durationMs: 1,
    operations,
  };
  for (const day of [1, 2, 3]) {
    const result = {
      ...{
        whitewater: 1,
        name: "night",
        startedAt: `2026-01-0${day}T00:00:00.000Z`,
        durationMs: 1,
      },
      runs: [{ ...run, verdict: "valid", runDir: "runs/1" }],
      canaries: [{ name: "M28", runs: [{ ...run, verdict: "invalid", runDir: "runs/canary" }] }],
    };
    await campaignWriter(join(store, `${day}`), [])(result as CampaignResult, true);
  }
  const [tonight, keep] = [join(store, "4"), "keep: { valid: 1 campaign }"];

  t.equal(await remove(tonight, keep, AbortSignal.abort()), 0, "an interruption stops it");
  t.equal(await remove(tonight, keep), 6);

  t.same(readdirSync(store), ["2", "3", "nights.jsonl"]);
  t.same(readdirSync(join(store, "2")), ["mine.txt"]);
  t.match(await readCampaign(join(store, "3")), { canaries: [{ runs: [{ runDir: null }] }] });
  const trend = await readEarlierCampaigns(tonight, { name: "night", startedAt: "2027" });
  t.same(
    trend.map(({ counts }) => counts.valid),
    [1, 1, 1],
  );
});
