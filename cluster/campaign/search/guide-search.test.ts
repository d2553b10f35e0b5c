import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import type { CampaignRun } from "../../../reports/campaign/campaign.ts";
import { countRuns } from "../../../reports/campaign/count-runs.ts";
import { searchesInWords } from "../../../reports/campaign/search-progress.ts";
import type { CampaignRun as Cell } from "../../../workloads/reader/expand-matrix.ts";
import { readCampaign } from "../../cli/read-campaign.ts";
import { dockerDriver } from "../../drivers/docker/docker-driver.ts";
import { loadRegistries } from "../../registry/registry.ts";
import { openRecord } from "../open-record.ts";
import { isOpenEnded } from "../plan-campaign.ts";
import { guideSearches } from "./guide-search.ts";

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
  const [notes, guides]: [string[], NonNullable<Cell["workload"]["search"]>["guide"][]] = [[], []];
  const onError = (error: unknown) => t.error(error);
  const record = await openRecord(folder, campaign, {
    before: null,
    notes: {},
    onError,
    isOpenEnded: true,
  });
  const onNote = (line: string) => notes.push(line);
  const guide = await guideSearches({ ...means, budgetMs, folder, onError, onNote }, record);
  for (const [at, template] of templates.entries()) {
    const { run } = await guide(campaign.runs[at] as Cell, async ({ workload, seed }) => {
      guides.push(workload.search?.guide);
      const episode = {
        situation: "1. a",
        isTested: true,
        signals: [],
        lines: [{ template, actions: 1 }],
      };
      writeFileSync(
        join(folder, "runs/episodes.json"),
        JSON.stringify({ loadMs: 100_000, episodes: [episode] }),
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
  const known = guides.map((one) => [...(one?.knowledge.lines.keys() ?? [])]);
  return { running, result: record.result(), notes, guides, known };
}

t.test("the campaign of a system file searches until its budget is spent", async (t) => {
  t.match(campaign, { name: "my-store-search", budgetMs: 1_800_000 });
  t.ok(isOpenEnded(campaign, means));
  t.notOk(isOpenEnded(campaign, { ...means, budgetMs: Infinity }));
});

t.test("each boot knows the earlier ones, also those of earlier campaigns", async (t) => {
  const first = await runSearch("first", ["voting", "<b>snapshot *"]);
  const second = await runSearch("second", ["voting", "voting"]);

  t.same(first.known, [[], ["voting"]]);
  t.same(second.known[0], ["voting", "<b>snapshot *"]);
  t.match(searchesInWords(first.result), [
    /2 new log templates\. .* more time is likely to find more/,
  ]);
  t.match(searchesInWords(second.result), [
    /2 of 2 episodes took full effect\. The search reached no new situation or log template\./,
  ]);
  t.match(second.result.searches, [
    { start: { episodes: 2 }, points: { length: 4 }, newTemplates: { length: 0 } },
  ]);
  t.match(countRuns(second.running), { planned: 3, notRun: 1 }, "a killed search is unfinished");
  t.match(countRuns(second.result), { planned: 2, notRun: 0 });
});

t.test("a damaged state is reported, and the one before it is used", async (t) => {
  writeFileSync(join(root, "second/search.json"), '{ "whitewater": 1, "searches": [{}] }');
  const { notes, result, guides } = await runSearch("third", ["voting"], 130_000);

  t.match(notes, [/ignores .*second.search\.json, which is damaged/]);
  t.match(result.searches, [{ start: { episodes: 2 } }]);
  t.ok(Number(guides[0]?.loadMs) > 100_000, "the last boot takes the rest of the budget");
});

t.test("a stored episode that is not valid restarts the search, and fails no boot", async (t) => {
  const file = join(root, "third/search.json");
  const stored = JSON.parse(readFileSync(file, "utf8"));
  for (const [, line] of stored.searches[0].knowledge.lines) line.cause.push({ heal: "nothing" });
  writeFileSync(file, JSON.stringify(stored));
  const { notes, known } = await runSearch("fourth", ["voting"]);

  t.match(notes, [/damaged, so the search starts afresh/]);
  t.same(known, [[]]);
});
