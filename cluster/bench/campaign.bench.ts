import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execa } from "execa";
import type { CampaignResult, CampaignRun } from "../../reports/campaign/campaign.ts";
import { rememberCampaigns } from "../../reports/campaign/files/read-campaign.ts";
import { appendToRunLog } from "../../reports/campaign/files/run-log.ts";
import { campaignWriter } from "../../reports/store/campaign-folder.ts";
import { projectRoot } from "../interfaces/project.ts";
import { median } from "../testing/raft-kv-cluster.ts";

// Compares a simulated campaign with a sweep of the same seeds, and measures how long a year of nightly campaigns takes to
// open (40 runs each, three with findings). Other load on the machine slows all of these figures.

const launcher = join(projectRoot, "cluster/cli/whitewater.mjs");
const folder = mkdtempSync(join(tmpdir(), "whitewater-bench-"));
const runsOfCampaign = 40;
const dayMs = 86_400_000;
/** Use `npm run bench:campaign -- 1` for a quick estimate. */
const rounds = Number(process.argv[2] ?? 3);

async function timed(work: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await work();
  return performance.now() - startMs;
}

function whitewater(...args: readonly string[]): Promise<unknown> {
  return execa(process.execPath, [launcher, ...args], { cwd: folder, reject: false });
}

/** Milliseconds per additional run. Excludes startup and the first run, which writes a report. */
async function perRun(execute: (seeds: string) => Promise<unknown>): Promise<number> {
  const few = await timed(() => execute("1..2"));
  const all = await timed(() => execute(`1..${runsOfCampaign}`));
  return (all - few) / (runsOfCampaign - 2);
}

async function compareSpeed(): Promise<void> {
  writeFileSync(
    join(folder, "night.yaml"),
    "{ name: night, workloads: [sim-default], seeds: [1] }\n",
  );
  const took: { sweep: number; campaign: number }[] = [];
  for (let round = 0; round < rounds; round++) {
    const typed = (seeds: string) => ["--seeds", seeds, "--jobs", "1", "-q"];
    const sweep = await perRun((seeds) => whitewater("sim", "sim-default", ...typed(seeds)));
    const campaign = await perRun((seeds) =>
      whitewater(
        "campaign",
        "night.yaml",
        "--driver",
        "sim",
        ...typed(seeds),
        "--out",
        `${round}-${seeds}`,
      ),
    );
    took.push({ sweep, campaign });
  }
  const [sweep, campaign] = [
    median(took.map((one) => one.sweep)),
    median(took.map((one) => one.campaign)),
  ];
  console.log(
    `each additional run: ${sweep.toFixed(0)} ms in a sweep, ${campaign.toFixed(0)} ms in a campaign`,
  );
}

async function runOneCampaign(): Promise<CampaignRun[]> {
  writeFileSync(
    join(folder, "bug.yaml"),
    "{ name: bug, workloads: [quickstart], bugs: [M28], seeds: 1..3 }\n",
  );
  await whitewater("campaign", "bug.yaml", "--driver", "sim", "--out", "bug", "-q");
  const runsIn = (name: string): CampaignRun[] =>
    JSON.parse(readFileSync(join(folder, name, "campaign.json"), "utf8")).runs;
  return [...runsIn(`0-1..${runsOfCampaign}`).slice(0, runsOfCampaign - 3), ...runsIn("bug")];
}

async function writeCampaigns(
  store: string,
  count: number,
  runs: readonly CampaignRun[],
): Promise<string> {
  let night = "";
  for (let at = 0; at < count; at++) {
    const startedAt = new Date(Date.UTC(2026, 0, 1) + at * dayMs).toISOString();
    night = `night-${startedAt.slice(0, 10)}`;
    const path = join(store, night);
    mkdirSync(path, { recursive: true });
    for (const run of runs) appendToRunLog(path, run);
    const result: CampaignResult = {
      whitewater: 1,
      name: "night",
      startedAt,
      durationMs: 3_600_000,
      runs,
    };
    await campaignWriter(path, [])(result, true);
  }
  // The next campaign does the same when it starts.
  await rememberCampaigns(join(store, night));
  return night;
}

async function openStore(store: string, last: string): Promise<void> {
  const args = [launcher, "serve", "--store", store, "--port", "0", "--json"];
  const server = spawn(process.execPath, args, { stdio: ["ignore", "pipe", "inherit"] });
  const [line] = (await once(server.stdout, "data")) as [Buffer];
  const { url, pid } = JSON.parse(line.toString());
  const read = async (path: string): Promise<void> =>
    void (await (await fetch(`${url}${path}`)).text());
  for (const path of ["", `store/${last}/index.html`]) {
    const first = await timed(() => read(path));
    const again: number[] = [];
    for (let round = 0; round < 7; round++) again.push(await timed(() => read(path)));
    const name = path === "" ? "home page" : "campaign report";
    console.log(`  ${name}: ${first.toFixed(0)} ms, then ${median(again).toFixed(0)} ms`);
  }
  const memory = /VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1];
  console.log(`  server memory: ${Math.round(Number(memory) / 1024)} MB`);
  server.kill();
  await once(server, "exit");
}

try {
  await compareSpeed();
  const runs = await runOneCampaign();
  for (const count of [30, 365]) {
    const store = join(folder, `${count} campaigns`);
    const last = await writeCampaigns(store, count, runs);
    console.log(`${count} campaigns of ${runs.length} runs:`);
    await openStore(store, last);
  }
} finally {
  rmSync(folder, { recursive: true });
}
