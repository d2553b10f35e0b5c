import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t from "tap";
import type { CampaignRun } from "../../../reports/campaign/campaign.ts";
import { putsWorkload } from "../../tools/testing/puts-workload.ts";
import { callCliIn } from "../testing/call-cli.ts";

/** Inside the checkout, the campaigns of earlier test runs would be found. */
const folder = mkdtempSync(join(tmpdir(), "whitewater-entries-"));
t.teardown(() => rmSync(folder, { recursive: true }));
for (const name of ["a.yaml", "b.yaml"]) writeFileSync(join(folder, name), putsWorkload("10s"));

async function campaign(keys: string, ...flags: string[]) {
  writeFileSync(join(folder, "night.yaml"), `name: night\nseeds: { count: 1 }\n${keys}`);
  const { stdout, stderr } = await callCliIn(
    folder,
    "campaign",
    "night.yaml",
    "--json",
    "--jobs",
    "1",
    ...flags,
  );
  return { stderr, ...JSON.parse(stdout || "{}") };
}

const entries = `workloads:
  - { file: a.yaml, driver: sim, seeds: { count: 3 }, duration: 12s }
  - { file: b.yaml, driver: sim, seeds: [7] }
schedules: [own, partitions]
exclude: [{ workload: a.yaml, schedule: partitions }]`;

t.test("an entry has its own driver, seeds and duration, and cells can be excluded", async (t) => {
  const guess = await campaign(entries, "--dry-run");
  const { runs, seeds } = await campaign(entries, "--driver", "process");
  const first = Number.parseInt(seeds, 10);
  const matrix = (all: CampaignRun[]) =>
    all.map((run) => `${run.workload} ${run.schedule} ${run.seed} ${run.driver}`).sort();

  t.same(matrix(runs), [
    ...[0, 1, 2].map((at) => `a.yaml own ${first + at} sim`).sort(),
    "b.yaml own 7 sim",
    "b.yaml partitions 7 sim",
  ]);
  t.match(guess.cells, [{ loadMs: 12_000 }, { loadMs: 10_000 }]);
  t.same(
    matrix((await campaign(entries, "--seeds", seeds)).runs),
    matrix(runs),
    "--seeds replays it",
  );
  t.equal(guess.measuredAt, undefined);
  t.ok((await campaign(entries, "--dry-run")).measuredAt, "the next estimate uses these runs");
});

t.test("mistakes in entries name their cause", async (t) => {
  const errorOf = async (keys: string) => (await campaign(keys, "--dry-run")).stderr;

  t.match(
    await errorOf("workloads: [a.yaml]\nexclude: [{ schedule: crash }]"),
    'expected one of own, got "crash"',
  );
  t.match(
    await errorOf("workloads: [{ file: a.yaml, share: 100% }, b.yaml]"),
    "leaves nothing for b.yaml",
  );
  t.match(await errorOf("workloads: [{ file: a.yaml }, a.yaml]"), "a.yaml is listed twice");
  const tooShort = "workloads: [a.yaml, { file: b.yaml, duration: 5s }]";
  t.match(await errorOf(tooShort), "cannot run b.yaml");
  t.notMatch(await errorOf(`${tooShort}\nexclude: [{ workload: b.yaml }]`), "error");
  t.match(await errorOf("workloads: [{ file: c.yaml }]"), 'got "c.yaml"');
});

t.test("validate and --dry-run check a baseline", async (t) => {
  writeFileSync(join(folder, "known.yaml"), "etcd, stale read: known\netcd, lost write: fixed");
  writeFileSync(join(folder, "broken.yaml"), "raft-kv, stale read: [known]");
  const dryRun = (file: string) => campaign(entries, "--dry-run", "--baseline", file);

  t.match(
    (await callCliIn(folder, "validate", "known.yaml")).stdout,
    "valid baseline, 1 known finding",
  );
  t.match((await callCliIn(folder, "validate", "broken.yaml")).stderr, "broken.yaml:1:");
  t.match((await dryRun("broken.yaml")).stderr, "broken.yaml:1:");
  t.match((await dryRun("known.yaml")).stderr, "accepts nothing in this campaign");
});
