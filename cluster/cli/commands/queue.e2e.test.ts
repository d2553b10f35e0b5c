import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Redis } from "ioredis";
import t, { type Test } from "tap";
import type { CampaignRun } from "../../../reports/campaign/campaign.ts";
import { startCli } from "../../tools/testing/cli.ts";
import { putsWorkload } from "../../tools/testing/puts-workload.ts";
import { startRedis, withoutRedis } from "../../tools/testing/redis-server.ts";
import { callCliIn } from "../testing/call-cli.ts";

// Tests for simulated campaigns whose runs are executed by workers, over a real Redis.

const workload = putsWorkload("10s");

function folderOf(t: Test): string {
  const folder = mkdtempSync(join(tmpdir(), "whitewater queue "));
  t.teardown(() => rmSync(folder, { recursive: true, force: true }));
  writeFileSync(join(folder, "puts.yaml"), workload);
  writeFileSync(join(folder, "night.yaml"), "{ name: night, workloads: [puts], seeds: 1..6 }\n");
  writeFileSync(
    join(folder, "bug.yaml"),
    "{ name: bug, workloads: [puts], bugs: [m28], seeds: [15] }\n",
  );
  return folder;
}

t.test(
  "each run has one result, whichever worker or campaign is killed",
  { skip: withoutRedis },
  async (t) => {
    const folder = folderOf(t);
    const queue = ["--queue", `redis://127.0.0.1:${await startRedis(t)}`];
    const workers = [1, 2].map(() =>
      startCli(
        ["worker", ...queue, "--driver", "sim", "--jobs", "1", "--gone-after", "2s"],
        folder,
      ),
    );
    t.teardown(() => workers.map(({ child }) => child.kill("SIGKILL")));
    const other = startCli(["campaign", "bug.yaml", ...queue, "--out", "other", "--json"], folder);
    const typed = ["campaign", "night.yaml", ...queue, "--out", "out", "--resume", "--json"];
    const first = startCli(typed, folder);

    const taking = workers.map(async (worker) => {
      await worker.until(/seed=\d+.*: started$/m);
      return worker;
    });
    const killed = await Promise.any(taking);
    killed.child.kill("SIGKILL");
    await first.until(/✓ \[\d\/6\]/);
    first.child.kill("SIGKILL");
    await first.ended;
    const { code, stdout, stderr } = await startCli(typed, folder).ended;

    t.equal(code, 0, stderr);
    t.match(JSON.parse(stdout).counts, { planned: 6, played: 6, notRun: 0, valid: 6 });
    const ledger = readFileSync(join(folder, "out/progress.jsonl"), "utf8").trim().split("\n");
    const runs: CampaignRun[] = ledger.map((line) => JSON.parse(line));
    t.same(runs.map(({ seed }) => seed).sort(), [1, 2, 3, 4, 5, 6]);
    const sampled = runs.find(({ seed }) => seed === 1);
    t.ok(
      existsSync(join(folder, "out", sampled?.runDir ?? "none", "report.html")),
      "its folder came",
    );
    t.equal(readFileSync(join(folder, "out/junit.xml"), "utf8").match(/<testcase /g)?.length, 6);

    const ended = await other.ended;
    t.equal(ended.code, 1, ended.stderr);
    t.match(
      JSON.parse(ended.stdout).counts,
      { planned: 1, played: 1 },
      "another campaign is not mixed with it",
    );
    const left = workers.find((worker) => worker !== killed);
    left?.child.kill("SIGTERM");
    t.equal((await left?.ended)?.code, 0, "a stopped worker shuts down gracefully");
  },
);

t.test(
  "workers of another version are refused, with both versions",
  { skip: withoutRedis },
  async (t) => {
    const folder = folderOf(t);
    const port = await startRedis(t);
    const worker = new Redis(port, { connectionName: `whitewater:${btoa("9.8.7-sim")}:w:host` });
    t.teardown(() => worker.disconnect());
    await worker.ping();

    const { code, stderr } = await callCliIn(
      folder,
      "campaign",
      "night.yaml",
      "--queue",
      `redis://127.0.0.1:${port}`,
    );

    t.equal(code, 69);
    t.match(stderr, /Whitewater 9\.8\.7, but this machine has \d/);
  },
);
