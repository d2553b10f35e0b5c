import { availableParallelism } from "node:os";
import { join } from "node:path";
import type { Command } from "commander";
import type { Verdict } from "porcupine-ts";
import {
  defaultMaxVacuousPercent,
  isOverVacuousShare,
} from "../../../reports/campaign/campaign.ts";
import { firstFew, unreachedInWords } from "../../../reports/campaign/unreached-events.ts";
import { launcher, runsFolder } from "../../../reports/store/runs-folder.ts";
import { verbatimRow } from "../../../reports/summary/blocks.ts";
import { formatCount, plural } from "../../../reports/wording/describe.ts";
import { nextSteps } from "../../../reports/wording/next-steps.ts";
import { shellCommand } from "../../../reports/wording/pasteable.ts";
import { loadWorkload } from "../../../workloads/src/reader/load-workload.ts";
import { hostedOf } from "../../interfaces/deployment.ts";
import { loadCustomCode } from "../../run/custom-code/run-custom-checks.ts";
import { executeSeed } from "../../run/execute/executor.ts";
import { range, runMany } from "../../run/execute/run-many.ts";
import type { SeedResult } from "../../run/execute/sim-summary.ts";
import { planRun } from "../../run/planning/plan-run.ts";
import { repeatCommand } from "../../run/planning/repeat-command.ts";
import { timestamp } from "../../run/planning/run-id.ts";
import { readNamed } from "../../run/prepare/named-file.ts";
import { withSystem } from "../../run/prepare/with-system.ts";
import { type FullRegistries, loadRegistries } from "../../simulation/registry/registry.ts";
import { simDriver } from "../../simulation/simulator/driver/driver.ts";
import {
  failureOf,
  type SweepFailure,
  type SweepSummary,
  summarize,
} from "../../simulation/simulator/sweep/summary.ts";
import { driverOfHosted } from "../choose-driver.ts";
import { errorExitCode, formatError } from "../terminal/errors.ts";
import { exitCodes, exitsWith, worstExitCode } from "../terminal/exit-code.ts";
import { parseJobs, parseSeeds } from "../terminal/inputs.ts";
import { watchInterrupts, wordsOfSweep } from "../terminal/interrupt.ts";
import { verdictRow } from "../terminal/layout.ts";
import { createOutput, type Output, type OutputFlags, quietFlag } from "../terminal/output.ts";
import { printNextSteps } from "../terminal/print-summary.ts";

type SimFlags = OutputFlags & {
  readonly seeds: string;
  readonly jobs?: string;
  readonly bug?: string;
  readonly verify?: boolean;
};

/** A sweep with a higher share of vacuous runs has not tested enough. */
const vacuousPercentMax = 2;
/** A search also tries clusters in which some fault cannot take effect. This is the default limit of a campaign. */
const searchVacuousPercentMax = defaultMaxVacuousPercent;
const seedsShownMax = 10;
const faultsShownMax = 5;

export function declareSim(command: Command): void {
  command
    .argument(
      "[workload]",
      "a workload file, the system file of a Maelstrom program, or a built-in workload (default: search-raft-kv, or the search of the system that has --bug)",
    )
    .option("--seeds <A..B>", "the range of seeds to run, including both ends", "1..100")
    .option("--jobs <count>", "the number of parallel worker threads (default: one per core)")
    .option("--bug <id>", "enable a planted bug; see `whitewater list bugs`")
    .option(
      "--verify",
      "verify determinism by running each seed twice more; failed seeds are always verified",
    )
    .option(...quietFlag)
    .option("--json", "print the result as JSON")
    .addHelpText(
      "after",
      `
The worst failure determines the exit code: 1 for invalid, 2 for unknown, and 70 for an internal
error or a seed that is not deterministic. Without a failure, the exit code is 3 if more than ${vacuousPercentMax}%
of the runs are vacuous (${searchVacuousPercentMax}% in a search), and 0 otherwise.

Example:
  whitewater sim --seeds 1..1000 --jobs 2`,
    )
    .action(exitsWith(simCommand));
}

export async function simCommand(given: string | undefined, flags: SimFlags): Promise<number> {
  const output = createOutput(flags);
  const { from, to } = parseSeeds(flags.seeds);
  const count = to - from + 1;
  const jobs = Math.min(parseJobs(flags.jobs) ?? availableParallelism(), count);
  const { name, workload, registries } = await readSweep(given, flags, output);
  const driver = simDriver();
  const plan = planRun({ workload, source: name, flags, registries, driver, seed: from });
  // The thread draws a search's workload for each seed.
  const run = workload.search === undefined ? plan : { ...plan, workload };
  const repeats = flags.verify === true ? "all" : "failures";
  const repeat = (seed: number): string => repeatCommand({ source: name, flags, driver, seed });

  using interrupt = watchInterrupts(output.warn, wordsOfSweep);
  const results: SeedResult[] = [];
  const runSeed = async (seed: number): Promise<void> => {
    const result = await executeSeed(driver, { ...run, ...interrupt, seed }, { repeats });
    if (result === null) return;
    results.push(result);
    for (const failure of failureOf(result, repeat)) printFailure(output, failure);
    const isDue = results.length % (process.stderr.isTTY === true ? 10 : 1000) === 0;
    if (isDue) output.progress(`${formatCount(results.length)} of ${plural(count, "run")}`);
  };
  const system = `${workload.subject}${plan.bug === null ? "" : ` with planted bug ${plan.bug.id}`}`;
  output.paragraph(`${workload.name} · ${system} · seeds ${from}..${to}\n`);
  const codes: number[] = [];
  try {
    await runMany(range(from, to), { jobs, signal: interrupt.drainSignal }, runSeed);
  } catch (error) {
    // An error such as lack of memory must not hide what earlier seeds have found.
    if (results.length === 0) throw error;
    output.warn(formatError(error));
    codes.push(errorExitCode(error));
  }
  // An interruption after the last run changes nothing.
  const isPartial = results.length < count;
  const summary: SweepSummary = {
    ...summarize(results, { jobs, repeat }),
    ...(isPartial && { interrupted: true }),
  };
  if (isPartial && interrupt.drainSignal.aborted) codes.push(exitCodes.interrupted);
  const own = worstExitCode(codesOf(summary, workload.search !== undefined));
  const code = worstExitCode([own, ...codes]);
  printTotals(output, summary, count, verdictOf(summary, own), code);
  printSteps(output, summary, workload.name);
  output.json(summary);
  return code;
}

async function readSweep(given: string | undefined, flags: SimFlags, output: Output) {
  const builtIn = await loadRegistries();
  const name = given ?? defaultSearch(flags, builtIn);
  const named = await readNamed(name, "workloads");
  const own = withSystem(named, builtIn);
  const program = [...own.registries.systems.values()].find(hostedOf);
  // The reader refuses any other system file, and says which command takes it.
  const read = { ...named, ...(program ? own : { registries: builtIn }) };
  const workload = loadWorkload({ ...read, isSimulated: true, onWarning: output.note });
  await loadCustomCode([workload]);
  if (program) await driverOfHosted(program, { driver: "sim" }, output.progress);
  return { name, workload, registries: read.registries };
}

/** A sweep stores no runs, so the first step stores one. */
function printSteps(output: Output, { failures }: SweepSummary, name: string): void {
  const first = failures.find(({ verdict }) => verdict === "invalid");
  if (first === undefined) return;
  const runDir = join(runsFolder(), `${name}-${first.seed}-${timestamp(new Date())}`);
  const command = `${first.repeat} ${shellCommand(["--out", runDir])}`;
  printNextSteps(output, [
    { label: `Save the run of seed ${first.seed}`, command },
    // The sweep has already verified that the run repeats exactly.
    ...nextSteps({ launcher: launcher(), runDir, hasImage: false, done: { repro: true } }),
  ]);
}

function defaultSearch({ bug = "" }: SimFlags, { systems }: FullRegistries): string {
  const id = bug.toUpperCase();
  const owner = [...systems.values()].find(({ bugs }) => bugs.some((one) => one.id === id));
  return `search-${owner?.name ?? "raft-kv"}`;
}

function codesOf({ runs, verdicts, failures }: SweepSummary, isSearch: boolean): number[] {
  const codes = failures.map(({ verdict }) =>
    verdict === "error" ? exitCodes.ourBug : exitCodes[verdict],
  );
  const percentMax = isSearch ? searchVacuousPercentMax : vacuousPercentMax;
  const isIdle = isOverVacuousShare({ vacuous: verdicts.vacuous, total: runs }, percentMax);
  return [...codes, isIdle ? exitCodes.vacuous : exitCodes.valid];
}

/** Prints a failure as soon as it is found, because a sweep can take hours. The totals only list its seed. */
function printFailure(output: Output, { seed, verdict, sentence, repeat }: SweepFailure): void {
  const label = `seed ${seed}`;
  // An error belongs on stderr with its stack, also with -q and --json.
  if (verdict === "error")
    output.warn(`${label}: internal error: ${sentence}\nReproduce: ${repeat}`);
  else output.rows([{ mark: verdict, label, text: sentence }, verbatimRow("", repeat)]);
}

/** The verdict of the whole sweep, which matches its exit code. */
function verdictOf(summary: SweepSummary, code: number): Verdict {
  if (summary.runs === 0) return "unknown";
  const words: Readonly<Record<number, Verdict>> = { 0: "valid", 1: "invalid", 3: "vacuous" };
  return words[code] ?? "unknown";
}

function printTotals(
  output: Output,
  summary: SweepSummary,
  asked: number,
  verdict: Verdict,
  code: number,
): void {
  const { runs, verdicts, failures, virtualSeconds, wallSeconds, checkSeconds } = summary;
  const counts = Object.entries(verdicts).flatMap(([name, count]) =>
    count === 0 ? [] : [`${formatCount(count)} ${name}`],
  );
  const share = summary.interrupted === true ? ` of ${formatCount(asked)}, interrupted` : "";
  const total = [`${plural(runs, "run")}${share}`, ...counts].join(", ");
  // With -q, this is the only line. The rows below are then silent.
  if (output.isTerse) output.verdict(verdict, total);
  for (const { reason, seeds } of summary.vacuous) {
    const others = seeds.length > 1 ? ` (also ${listSeeds(seeds.slice(1))})` : "";
    output.rows([{ mark: "vacuous", label: `seed ${seeds[0]}`, text: reason + others }]);
  }
  if (failures.length + summary.vacuous.length > 0) output.say("");
  const work = `${plural(summary.okOps, "ok operation")}, ${plural(summary.elections, "election")}, ${plural(summary.events, "event")}`;
  const simulated = `${formatCount(Math.round(virtualSeconds))} s simulated in ${wallSeconds.toFixed(1)} s`;
  const speed = `${formatCount(summary.speedup)} times real time`;
  const failed = listSeeds(failures.map(({ seed }) => seed));
  const coverage = unreachedInWords(summary.coverage, faultsShownMax).join("\n");
  output.rows([
    verdictRow(verdict, code),
    { label: "Runs", text: total },
    ...(failures.length === 0 ? [] : [{ label: "Failed", text: failed }]),
    { label: "Activity", text: work },
    ...(summary.coverage.kinds.total === 0 ? [] : [{ label: "Coverage", text: coverage }]),
    { label: "Time", text: `${simulated} (${speed}), checked in ${checkSeconds.toFixed(1)} s` },
  ]);
}

/** `seeds 3, 8, 11`, or the first few of a long list. */
function listSeeds(seeds: readonly number[]): string {
  return `${seeds.length === 1 ? "seed" : "seeds"} ${firstFew(seeds, seedsShownMax)}`;
}
