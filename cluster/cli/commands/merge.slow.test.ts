import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import type { CampaignResult } from "../../../reports/campaign/campaign.ts";
import { startCli } from "../../tools/testing/cli.ts";

const night = `name: night
workloads: [two-keys.yaml]
bugs: [none, M1]
seeds: 1..3
`;
const workload = `name: two-keys
system: raft-kv
clients: 3
duration: 5s
keys: { count: 2 }
operations: [{ f: get }, { f: put, value: unique, version: last-seen }]
nemesis: { faults: [{ fault: partition, shape: isolate-leader, every: 2s, for: 1s }] }
check: [{ checker: linearizable, model: versioned-kv }, { checker: stats, okAtLeast: 1 }]
`;

t.test("a campaign that ran on two machines merges into one, with every run once", async (t) => {
  const cwd = t.testdir({ "night.yaml": night, "two-keys.yaml": workload });
  const play = (shard: string, out: string) =>
    startCli(["campaign", "night.yaml", "--driver", "sim", "--shard", shard, "--out", out], cwd)
      .ended;
  const read = (folder: string): CampaignResult =>
    JSON.parse(readFileSync(join(cwd, folder, "campaign.json"), "utf8"));
  await play("1/2", "part-1");
  await play("2/2", "part-2");
  for (const part of ["part-1", "part-2"]) {
    const seedsWith = (build: string | null) =>
      read(part)
        .runs.flatMap(({ bug = null, seed }) => (bug === build ? seed : []))
        .sort();
    t.same(seedsWith("M1"), seedsWith(null), "what is compared is played on one machine");
  }
  const merge = (...args: string[]) => startCli(["merge", ...args], cwd).ended;

  const { code, stdout, stderr } = await merge("part-1", "part-2", "--out", "whole");
  const { runs, planned } = read("whole");
  t.same(runs.map(({ bug, seed }) => `${bug ?? "none"} ${seed}`).sort(), [
    ...["M1 1", "M1 2", "M1 3", "none 1", "none 2", "none 3"],
  ]);
  t.same(
    planned?.map((cell) => cell.runs),
    [3, 3],
  );
  const found = runs.filter(({ verdict }) => verdict === "invalid");
  t.equal(code, found.length > 0 ? 1 : 0, stderr);
  t.match(stdout, /of 6 runs/);
  t.match(stdout, /M1 compared with the correct build: 3 pairs of runs/);
  for (const { runDir } of found) t.ok(existsSync(join(cwd, "whole", runDir ?? "", "report.html")));

  const half = await merge("part-1", "--out", "half", "--json");
  t.not(half.code, 0);
  t.match(JSON.parse(half.stdout).merged, { count: 2, missing: [2] });

  const twice = await merge("part-1", "part-1", "--out", "wrong");
  t.equal(twice.code, 64);
  t.match(twice.stderr, /part-1 and part-1 both contain shard 1\/2/);
  t.notOk(existsSync(join(cwd, "wrong")), "nothing is written");

  const beyond = await play("3/2", "wrong");
  t.equal(beyond.code, 64);
  t.match(beyond.stderr, /--shard must be INDEX\/COUNT.*, got 3\/2/);
});
