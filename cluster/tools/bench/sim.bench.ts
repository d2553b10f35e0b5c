import { readFileSync } from "node:fs";
import { join } from "node:path";
import { messageOf } from "porcupine-ts/internal";
import { loadWorkload } from "../../../workloads/src/reader/load-workload.ts";
import type { Workload } from "../../../workloads/src/workload.ts";
import { projectRoot } from "../../interfaces/utilities/project.ts";
import type { SimSummary } from "../../run/execute/sim-summary.ts";
import { loadRegistries } from "../../simulation/registry/registry.ts";
import { createPlan } from "../../simulation/simulator/sim-plan.ts";
import { runSeed } from "../../simulation/simulator/sweep/run-seed.ts";
import { summarize } from "../../simulation/simulator/sweep/summary.ts";
import { programSpeed } from "./program-speed.ts";

// Measures a sweep of the default workload on one core, with Raft's invariants checked at every record, and whether its
// clusters make progress. Arguments: runs to measure (default 100), and runs of the memory test (default 300). Reports CPU
// time as well as wall time, because the machine may have other work. With 0 runs, it measures only users' programs.

const [runs = 100, memoryRuns = 300] = process.argv.slice(2).map(Number);
const warmUpRuns = 30;
const registries = await loadRegistries();
const file = join(projectRoot, "workloads", "sim-default.yaml");
const workload = loadWorkload({ file, text: readFileSync(file, "utf8"), registries });

// These come first, so that the peak memory is theirs.
await measurePrograms();
if (runs === 0) process.exit();

const sweep = await measure(workload, runs);
const { summary } = sweep;
const { virtualSeconds, wallSeconds, checkSeconds, verdicts } = summary;
const perCpu = virtualSeconds / (sweep.cpuSeconds * (wallSeconds / (wallSeconds + checkSeconds)));
print("virtual seconds per real second", summary.speedup, "at least 1000");
print("  per CPU second", Math.round(perCpu));
print("complete runs per minute", Math.round((runs * 60) / sweep.wallSeconds), "at least 1000");
print("ok operations per virtual second", perSecond(summary.okOps), "at least 40");
print("events per virtual second", perSecond(summary.events), "at least 700");
print("elections per run", (summary.elections / runs).toFixed(1), "at least 2");
for (const [kind, { runs: hit }] of Object.entries(summary.faults)) {
  print(`runs with ${kind}`, percent(hit), "at least 90 %");
}
print("vacuous", percent(verdicts.vacuous), "at most 2 %");
print("failures", summary.failures.length, "none");

const { ratePerSecond: _, ...closed } = workload;
const full = await measure(closed, Math.ceil(runs / 10));
const checkedASecond = Math.round(full.summary.opsChecked / full.wallSeconds);
print("full load: checked operations per second", checkedASecond, "at least 20000");

await measureMemory();

async function measurePrograms(): Promise<void> {
  const javascript = join(projectRoot, "cluster/cli/templates/broadcast.mjs");
  const go = join(projectRoot, "cluster/tools/bench/go-broadcast");
  const what = "broadcast, virtual seconds per CPU second";
  print(`JavaScript ${what}`, await programSpeed(javascript, 5, 30), "at least 200");
  try {
    print(`Go ${what}`, await programSpeed(go, 5, 10), "at least 25");
    await programSpeed(go, 25, 1);
    const megabytes = Math.round(process.resourceUsage().maxRSS / 1024);
    print("peak memory with 25 Go nodes, MB", megabytes, "at most 1024");
    print(`Go ${what}, 25 nodes at 100/s`, await programSpeed(go, 25, 1, "100/s"), "at least 1");
  } catch (error) {
    print("Go was not measured", messageOf(error));
  }
}

async function measureMemory(): Promise<void> {
  const plan = createPlan({ workload, bug: null }, registries);
  const steps = 10;
  const megabytes: number[] = [];
  for (let step = 0; step < steps; step++) {
    const from = step * Math.ceil(memoryRuns / steps);
    for (let at = 0; at < memoryRuns / steps; at++) runSeed(plan, from + at);
    globalThis.gc?.();
    megabytes.push(Math.round(process.memoryUsage().heapUsed / 2 ** 20));
  }
  print(`heap after each tenth of ${memoryRuns} runs, MB`, megabytes.join(" "), "flat");
}

async function measure(executed: Workload, count: number) {
  const plan = createPlan({ workload: executed, bug: null }, registries);
  for (let seed = 1; seed <= warmUpRuns; seed++) runSeed(plan, seed);
  const cpuBefore = process.cpuUsage();
  const startMs = performance.now();
  const outcomes: SimSummary[] = [];
  for (let seed = 1; seed <= count; seed++) outcomes.push(runSeed(plan, seed));
  const wallSeconds = (performance.now() - startMs) / 1000;
  const { user, system } = process.cpuUsage(cpuBefore);
  const repeat = (seed: number): string => String(seed);
  const summary = summarize(outcomes, { jobs: 1, repeat });
  return { summary, wallSeconds, cpuSeconds: (user + system) / 1e6 };
}

function perSecond(count: number): string {
  return (count / virtualSeconds).toFixed(1);
}

function percent(count: number): string {
  return `${((100 * count) / runs).toFixed(1)} %`;
}

function print(what: string, value: number | string, bound?: string): void {
  console.log(`${what}: ${value}${bound === undefined ? "" : ` (${bound})`}`);
}
