import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { projectRoot } from "../../interfaces/utilities/project.ts";

// Compares the CPU time of a simulated campaign with that of `sim`. Arguments: the workload, and the number of seeds.

const [workload = "kv-contended", count = "50"] = process.argv.slice(2);
const printCpu = `data:text/javascript,import { isMainThread } from "node:worker_threads";
  if (isMainThread) process.on("exit", () => console.error("\\ncpu", process.cpuUsage().user + process.cpuUsage().system));`;
const folder = mkdtempSync(join(tmpdir(), "whitewater-bench-"));

function cpuSeconds(...args: string[]): number {
  const main = join(projectRoot, "cluster/cli/whitewater.mjs");
  const command = ["--import", printCpu, main, ...args, "--seeds", `1..${count}`, "--jobs", "1"];
  const { status, stderr } = spawnSync(process.execPath, command, {
    cwd: folder,
    encoding: "utf8",
  });
  if (status !== 0) throw new Error(`${args[0]} exited with code ${status}: ${stderr}`);
  const micros = [...stderr.matchAll(/^cpu (\d+)$/gm)].map(([, one]) => Number(one));
  return micros.reduce((sum, one) => sum + one, 0) / 1e6;
}

try {
  const matrix = { name: "bench", workloads: [workload], seeds: "1..1" };
  writeFileSync(join(folder, "campaign.yaml"), JSON.stringify(matrix));
  const sim = cpuSeconds("sim", workload);
  const campaign = cpuSeconds("campaign", "campaign.yaml", "--driver", "sim");
  console.log(`sim: ${sim.toFixed(1)} s. campaign: ${campaign.toFixed(1)} s.`);
  console.log(`${(campaign / sim).toFixed(2)} times the CPU time of sim (at most 1.3)`);
} finally {
  rmSync(folder, { recursive: true, force: true });
}
