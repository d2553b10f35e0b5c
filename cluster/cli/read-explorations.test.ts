import { readFileSync } from "node:fs";
import { join } from "node:path";
import t, { type Test } from "tap";
import { withTimeShare } from "../campaign/explorations.ts";
import { withFreshSeeds } from "../campaign/fresh-seeds.ts";
import { isOpenEnded, planCampaign, planCell } from "../campaign/plan-campaign.ts";
import { prioritizeRuns } from "../campaign/prioritize-runs.ts";
import { shardOf } from "../campaign/shards.ts";
import { dockerDriver } from "../drivers/docker/docker-driver.ts";
import { loadRegistries } from "../simulation/registry/registry.ts";
import { unattendedTemplates } from "./init/unattended-templates.ts";
import { readCampaign } from "./read-campaign.ts";
import { blogFiles } from "./testing/racy-blog.ts";

const builtIn = await loadRegistries();
const unchecked = blogFiles(false)["system.yaml"].replace(/^(env|local):.*\n/gm, "");
const blog = unchecked.replace(
  '/like"',
  `/like", eventually: { http: GET /, expect: "\${status === 200}" }`,
);
const files = {
  "unchecked.yaml": unchecked,
  "system.yaml": blog,
  "sized.yaml": `${blog.replace("blog", "sized")}variants: { size: { one: { nodes: 1 }, two: { nodes: 2 } } }`,
  "blind.yaml": unchecked.replace("blog", "blind").replace(/^explore:.*/m, ""),
};

async function read(t: Test, keys: string, shardCount = 1) {
  const notes: string[] = [];
  const file = join(t.testdir(files), "night.yaml");
  const text = `{ name: night, workloads: [search], seeds: { count: 4 }, ${keys} }`;
  const onWarning = (note: string) => notes.push(note);
  const { campaign, registries } = await readCampaign({ file, text }, builtIn, {
    onWarning,
    shardCount,
  });
  const flags = { keepGoing: true, skipUnsupported: true };
  const means = { driver: dockerDriver(), registries, flags, jobs: 1, budgetMs: 600_000 };
  return { campaign, means, notes: notes.join("\n") };
}

t.test("without the key, a campaign does not explore", async (t) => {
  t.equal((await read(t, "systems: [system.yaml]")).campaign.runs.length, 4);
});

t.test("the images of the explorable systems share a third of the budget", async (t) => {
  const keys = "explore: true, systems: [blind.yaml, system.yaml], images: [old, new]";
  const { campaign, means, notes } = await read(t, keys);
  t.match(notes, "does not explore blind, because the file has nothing to observe");
  t.match(planCampaign(campaign, means).cells, [
    { workload: "explore", subject: "blog", image: "old", runs: 1, loadMs: 100_000 },
    { workload: "explore", subject: "blog", image: "new", runs: 1, loadMs: 100_000 },
    { workload: "search" },
  ]);
  t.ok(isOpenEnded(campaign, means));
  const reversed = campaign.runs.toReversed().map((cell) => ({ cell }));
  t.equal(prioritizeRuns(reversed, [])[0]?.cell.name, "explore");
  const [first = [], second] = ["1/2", "2/2"].map((shard) =>
    shardOf(campaign, shard).runs.filter((run) => run.isExploration),
  );
  t.same(second, []);
  const resumed = first.map((run) => planCell(withTimeShare(run, first, means, 570_000), means));
  t.match(
    resumed[1]?.repeat,
    / explore \S*system.yaml --driver docker --budget 30s --image new --sample --seed 1$/,
  );
});

t.test("the first seed chooses the variant to explore", async (t) => {
  const { campaign } = await read(t, "explore: true, systems: [sized.yaml]");
  t.match(
    ["11..14", "12..15"].map((seeds) => withFreshSeeds(campaign, seeds).runs[0]),
    [
      { name: "explore", seed: 11, variant: { size: "one" }, workload: { nodes: 1 } },
      { name: "explore", seed: 12, variant: { size: "two" }, workload: { nodes: 2 } },
    ],
  );
});

t.test("`init campaign` sets the key only for an application", async (t) => {
  const folder = t.testdir({ blog: files, store: { "system.yaml": "model: kv" } });
  const text = readFileSync("cluster/cli/templates/campaign.yaml", "utf8");
  const written = (name: string) =>
    unattendedTemplates.get("campaign")?.fill?.(text, join(folder, name, "campaign.yaml"));
  t.match(written("blog"), /^explore: true/m);
  t.notMatch(written("store"), "explore");
});

t.test("shards and parallel jobs divide an exploration", async (t) => {
  const keys = "explore: true, systems: [system.yaml]";
  const { campaign, means } = await read(t, keys, 2);
  for (const index of [1, 2])
    t.match(shardOf(campaign, `${index}/2`).runs, [
      { workload: { trials: { shard: { index, count: 2 } } } },
      { name: "search" },
    ]);
  const loadMsOf = (jobs: number) => planCampaign(campaign, { ...means, jobs }).cells[0]?.loadMs;
  t.same([1, 2, 200].map(loadMsOf), [100_000, 200_000, 200_000]);
});

t.test("a search without any check leaves its time to the exploration", async (t) => {
  const { campaign, means, notes } = await read(t, "explore: true, systems: [unchecked.yaml]");
  t.match(notes, "does not search blog");
  t.match(planCampaign(campaign, means), { planned: 1, cells: [{ loadMs: 600_000 }] });
});

t.test("a finding of another run leads to the exploration of its write and its edge", async (t) => {
  const { campaign, means } = await read(t, "systems: [system.yaml, blind.yaml]");
  const [plan, blind] = campaign.runs.slice(0, 2).map((run) => planCell(run, means));
  const commandOf = (suspect: object, f: string) =>
    plan?.exploreCommand?.({ suspect, calls: [{ f }] } as never, []);
  const after = (fault: object) =>
    plan?.exploreCommand?.(
      { suspect: { caller: "a", callee: "b" }, calls: [], faults: ["f"] } as never,
      [{ id: "f", effect: {}, detail: {}, ...fault }] as never,
    );
  t.ok(after({ detail: { signal: "SIGKILL" } }));
  t.notOk(after({ detail: { signal: "SIGTERM" } }), "no trial stops a service gracefully");
  t.notOk(after({ effect: { slow: [] } }), "no trial slows a link");
  const edge = { caller: "api", callee: "db" };
  t.match(
    commandOf(edge, "like"),
    /explore \S*system.yaml --driver docker --only like --edge api:db/,
  );
  t.match(commandOf(edge, "read"), "docker --edge api:db");
  t.equal(commandOf({ service: "db" }, "read"), undefined);
  t.equal(blind?.exploreCommand, undefined);
});
