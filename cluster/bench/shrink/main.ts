// Shrinks the first failure that the search finds for each bug of the catalogue, on one core.
//
//   npm run bench:shrink -- [--only M6,T1] [--runs 1000] [--failures DIR] [--budget 50s]
//
// Finding the failures takes several minutes, so they are kept in --failures, which by default is a folder for each commit.
// The budget counts CPU time, so that other work on the machine does not change the results.
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { executeRun } from "../../cli/execute-run.ts";
import { prepareRun } from "../../cli/prepare-run.ts";
import { chooseEntrants } from "../../cli/scorecard/entrants.ts";
import { runSimulatedTrials } from "../../cli/scorecard/simulated-trials.ts";
import type { Entrant } from "../../cli/scorecard/trials.ts";
import { shrinkRun } from "../../cli/shrink-run.ts";
import { parseInteger, parseTime } from "../../cli/terminal/inputs.ts";
import { projectRoot } from "../../interfaces/project.ts";
import { loadRegistries } from "../../registry/registry.ts";
import { type Failure, openFailure } from "../../run/diagnose/failure.ts";
import { memoryTrial } from "../../simulator/driver/memory-trial.ts";
import { openThread } from "../../simulator/worker/open-thread.ts";

const git = ["rev-parse", "--short=12", "HEAD"];
const commit = execFileSync("git", git, { cwd: projectRoot, encoding: "utf8" }).trim();
const { values: flags } = parseArgs({
  options: {
    budget: { type: "string" },
    only: { type: "string" },
    runs: { type: "string", default: "1000" },
    failures: { type: "string", default: join(projectRoot, ".build", "shrink", commit) },
  },
});
const runsMax = parseInteger("--runs", flags.runs, 1, 1e6);
const budget = flags.budget && { budgetMs: parseTime("--budget", flags.budget, "50s") };
const { signal } = new AbortController();
const quiet = () => undefined;
const watcher = { drainSignal: signal, abortSignal: signal, onProgress: quiet, onNote: quiet };
const cpuMs = (): number => (process.cpuUsage().user + process.cpuUsage().system) / 1000;

/** The folder of the bug's first failing run, or null if the search misses it. */
async function findFailure({ subject, workloads }: Entrant, bug: string): Promise<string | null> {
  const out = resolve(flags.failures, bug);
  const missed = `${out}.missed`;
  if (existsSync(join(out, "result.json"))) return out;
  if (existsSync(missed) && Number(readFileSync(missed, "utf8")) >= runsMax) return null;
  const limits = {
    ...watcher,
    budgetSeconds: 3600,
    runsMax,
    stopsWhenCaught: true,
    onError: quiet,
  };
  const trials = await runSimulatedTrials({ workloads, bug }, { first: 1, step: 1 }, limits);
  const caught = trials.find(({ verdict }) => verdict === "invalid");
  if (caught === undefined) {
    writeFileSync(missed, String(runsMax));
    return null;
  }
  const given = { driver: "sim", bug, seed: String(caught.seed), out };
  await executeRun(await prepareRun(`search-${subject}`, given, watcher), given);
  return out;
}

mkdirSync(flags.failures, { recursive: true });
const registries = await loadRegistries();
const { entrants } = await chooseEntrants(registries, flags.only?.split(",") ?? null, true);
const thread = openThread(signal);

async function verdictWithoutBug({ workload, seed, ...failure }: Failure): Promise<string> {
  const trial = memoryTrial({ ...failure, bug: null }, registries, thread, signal);
  return (await trial({ workload, seed })).result?.verdict ?? "error";
}

const rows: { cpu: number; wall: number; isSmall: boolean; fixed: string }[] = [];
for (const entrant of entrants) {
  for (const { id } of entrant.bugs) {
    const folder = await findFailure(entrant, id);
    if (folder === null) {
      console.log(`${id.padEnd(4)} not caught in ${runsMax} runs`);
      continue;
    }
    // Otherwise the search would continue from the result of the last benchmark.
    rmSync(join(folder, "shrunk"), { recursive: true, force: true });
    const startedMs = performance.now();
    const record = await shrinkRun(await openFailure(folder), watcher, { ...budget, now: cpuMs });
    const [cpu, wall] = [record.tookMs / 1000, (performance.now() - startedMs) / 1000];
    const { before, after, verified, runs } = record;
    // A regression test must pass once the bug is fixed.
    const shrunk = verified ? await openFailure(join(folder, "shrunk")) : null;
    const fixed = shrunk === null ? "not run" : await verdictWithoutBug(shrunk);
    rows.push({ cpu, wall, isSmall: verified && after.faults <= 3, fixed });
    console.log(
      `${id.padEnd(4)} ${before.faults} -> ${after.faults} faults${after.background ? " and swarm" : ""}, ` +
        `${after.durationMs} ms, ${runs} runs, ${cpu.toFixed(1)} s CPU, ${wall.toFixed(1)} s wall, ` +
        `${verified ? "fails again" : "NOT VERIFIED"}, without the bug: ${fixed}`,
    );
  }
}
thread.close();
for (const clock of ["cpu", "wall"] as const) {
  const times = rows.map((row) => row[clock]).sort((one, other) => one - other);
  const [median, slowest] = [times[times.length >> 1], times.at(-1)].map((s) => s?.toFixed(1));
  console.log(`${clock} time: median ${median} s (target: 5), slowest ${slowest} s (target: 60)`);
}
const count = (has: (row: (typeof rows)[number]) => boolean): string =>
  `${rows.filter(has).length} of ${rows.length}`;
console.log(`at most three faults, and fails again: ${count((row) => row.isSmall)} (target: 90%)`);
console.log(`valid without the bug: ${count((row) => row.fixed === "valid")}`);
