import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import type { CampaignRun } from "../../../reports/campaign/campaign.ts";
import { countRuns } from "../../../reports/campaign/count-runs.ts";
import { searchesInWords } from "../../../reports/campaign/search-progress.ts";
import type { CampaignRun as Cell } from "../../../workloads/src/reader/expand-matrix.ts";
import { readCampaign } from "../../cli/read-campaign.ts";
import { dockerDriver } from "../../drivers/docker/docker-driver.ts";
import { loadRegistries } from "../../simulation/registry/registry.ts";
import { openRecord } from "../open-record.ts";
import { isOpenEnded } from "../plan-campaign.ts";
import { loadMsOf, trackSearches } from "./track-search.ts";

const text =
  "{ system: My.Store, image: none, port: 80, client: none, model: register, operations: [read, write] }";
const root = t.testdir({ "system.yaml": text });
const { campaign, registries } = await readCampaign(
  { file: join(root, "system.yaml"), text },
  await loadRegistries(),
  { overrides: { seeds: { count: 9 } } },
);
const means = { registries, driver: dockerDriver(), flags: {}, jobs: 1, budgetMs: 1_800_000 };

/** Runs a campaign in which each boot has one episode that logs one of these templates. */
async function runSearch(name: string, templates: readonly string[], budgetMs = means.budgetMs) {
  const folder = join(root, name);
  mkdirSync(join(folder, "runs"), { recursive: true });
  const [notes, lengthsMs]: [string[], unknown[]] = [[], []];
  const onError = (error: unknown) => t.error(error);
  const record = await openRecord(folder, campaign, {
    before: null,
    notes: {},
    onError,
    endsAfterMs: budgetMs,
  });
  const onNote = (line: string) => notes.push(line);
  const track = await trackSearches({ ...means, budgetMs, folder, onError, onNote }, record);
  for (const [at, template] of templates.entries()) {
    const { run } = await track(campaign.runs[at] as Cell, async ({ workload, seed }) => {
      lengthsMs.push(workload.search?.bootLoadMs);
      const episode = { situation: `${at + 1}. kill leader`, isTested: true };
      writeFileSync(
        join(folder, "runs/episodes.json"),
        JSON.stringify({
          loadMs: 100_000,
          episodes: [episode],
          logTemplates: [template],
          errors: { timeout: 15, [template]: 1 },
        }),
      );
      const cell = {
        workload: "search",
        schedule: "own",
        subject: workload.subject,
        bug: null,
        seed,
      };
      const operations = { ok: 1, fail: 0, info: 0 };
      return {
        run: {
          ...cell,
          verdict: "valid",
          sentence: "",
          runDir: "runs",
          durationMs: 1,
          operations,
        } as CampaignRun,
      };
    });
    await record.add(run);
  }
  const running = record.result();
  await record.close();
  return { running, result: record.result(), notes, lengthsMs };
}

t.test("the campaign of a system file searches until its budget is spent", async (t) => {
  t.match(campaign, { name: "my-store-search", budgetMs: 1_800_000 });
  t.ok(isOpenEnded(campaign, means));
  t.notOk(isOpenEnded(campaign, { ...means, budgetMs: Infinity }));
});

t.test("only what no earlier boot or campaign has reached counts as new", async (t) => {
  const first = await runSearch("first", ["voting", "<b>snapshot *"]);
  const second = await runSearch("second", ["voting", "voting"]);

  t.match(searchesInWords(first.result), [
    /1 new kind of fault sequence and 2 new log templates\. .* more time is likely to find more/,
  ]);
  t.match(searchesInWords(second.result), [
    /2 of 2 fault sequences took full effect\. The search reached no new kind of fault sequence or log template\./,
  ]);
  t.match(second.result.searches, [
    { start: { episodes: 2 }, points: { length: 4 }, newTemplates: { length: 0 } },
  ]);
  t.match(countRuns(second.running), { planned: 3, notRun: 1 }, "a killed search is unfinished");
  t.match(countRuns(second.result), { planned: 2, notRun: 0 });
});

t.test("a damaged state is reported, and the one before it is used", async (t) => {
  writeFileSync(join(root, "second/search.json"), '{ "whitewater": 1, "searches": [{}] }');
  const { notes, result, lengthsMs } = await runSearch("third", ["voting"], 130_000);

  t.match(notes, [/ignores .*second.search\.json, which is damaged/]);
  t.match(result.searches, [{ start: { episodes: 2 } }]);
  t.ok(Number(lengthsMs[0]) > 100_000, "the last boot takes the rest of the budget");
});

t.test("a state whose names have details is read too", async (t) => {
  const file = join(root, "third/search.json");
  const stored = JSON.parse(readFileSync(file, "utf8"));
  stored.searches[0].knowledge = {
    situations: [["kill leader", 3]],
    lines: [["joined", { episodes: 1 }]],
    signals: [],
    novel: [],
  };
  writeFileSync(file, JSON.stringify(stored));
  const { notes, result } = await runSearch("fourth", ["joined", "left"]);

  t.same(notes, []);
  t.same(result.searches?.[0]?.newTemplates, ["left"]);
});

t.test("the summary names the rare errors of this campaign's clients", async (t) => {
  await runSearch("errors-1", ["no such table"]);
  const { result } = await runSearch("errors-2", ["no leader", "malformed", "no leader"]);

  t.match(searchesInWords(result).slice(1), [
    'The rarest errors of clients were "malformed" (1 time), "no leader" (2 times). If a correct',
  ]);
  t.same(result.searches?.[0]?.errors?.at(-1), { template: "timeout", count: 45, run: "runs" });
});

t.test("slow starts lengthen a boot, but only to a tenth of the budget", async (t) => {
  const lengthsMs = [600_000, 1_800_000, 18_000_000].map((budgetMs) =>
    loadMsOf(60_000, budgetMs, 0),
  );

  t.same(lengthsMs, [100_000, 180_000, 480_000]);
});
