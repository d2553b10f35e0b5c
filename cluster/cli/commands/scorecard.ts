import { availableParallelism } from "node:os";
import type { Command } from "commander";
import { driverTraits, selectableDrivers } from "../../../reports/drivers.ts";
import { createRunDir } from "../../../reports/store/run-folder.ts";
import { runsFolder } from "../../../reports/store/runs-folder.ts";
import { InputError } from "../../interfaces/errors.ts";
import { timestamp } from "../../run/planning/run-id.ts";
import { loadRegistries } from "../../simulation/registry/registry.ts";
import { runRepros } from "../../simulation/simulator/bug-reproductions/run-repros.ts";
import { chooseDriver } from "../choose-driver.ts";
import { chooseEntrants } from "../scorecard/entrants.ts";
import { runScorecard } from "../scorecard/run-scorecard.ts";
import { trialRunner } from "../scorecard/run-trials.ts";
import { exitsWith } from "../terminal/exit-code.ts";
import { parseBudget, parseInteger, parseJobs } from "../terminal/inputs.ts";
import { watchInterrupts, wordsOfSweep } from "../terminal/interrupt.ts";
import { createOutput } from "../terminal/output.ts";

type ScorecardFlags = {
  readonly driver: string;
  readonly bugs?: string[];
  readonly budget: string;
  readonly runs?: string;
  readonly jobs?: string;
  readonly ablation?: boolean;
  readonly out?: string;
  readonly json?: boolean;
};

export function declareScorecard(command: Command): void {
  command
    .option("--driver <name>", "sim, docker or process", "sim")
    .option("--bugs <ids...>", "the bugs to test, separated by spaces or commas (default: all)")
    .option("--budget <time>", "the single-core time budget for each bug", "60s")
    .option("--runs <count>", "the maximum number of runs for each bug")
    .option(
      "--jobs <count>",
      "the number of bugs to test in parallel (default: one per core in the simulator, otherwise 1)",
    )
    .option(
      "--ablation",
      "repeat the test without each family of faults, and report which bugs are then missed",
    )
    .option("--out <folder>", `the output folder (default: ${runsFolder()}/SCORECARD)`)
    .option("--json", "print the result as JSON")
    .addHelpText(
      "after",
      `
To detect false positives, the correct build gets as many runs as all bugs together, for at most
ten minutes on one core. Exits with code 1 after a false positive, 70 after an internal error,
and 0 otherwise.

Example:
  whitewater scorecard --bugs M6,M20 --budget 10s`,
    )
    .action(exitsWith(scorecardCommand));
}

async function scorecardCommand(flags: ScorecardFlags): Promise<number> {
  const output = createOutput(flags);
  const isSimulated = driverTraits(flags.driver).isDeterministic;
  if (!selectableDrivers.some((name) => name === flags.driver)) {
    throw new InputError(`--driver must be sim, docker or process, got ${flags.driver}`);
  }
  const budgetSeconds = parseBudget(flags.budget, "60s") / 1000;
  const runsMax =
    flags.runs === undefined ? {} : { runsMax: parseInteger("--runs", flags.runs, 1, 1e9) };
  const jobs = parseJobs(flags.jobs) ?? (isSimulated ? availableParallelism() : 1);
  const registries = await loadRegistries();
  const ids = flags.bugs?.flatMap((text) => text.split(",")) ?? null;
  const { entrants, totalBugs } = await chooseEntrants(registries, ids, isSimulated);
  const witness = runRepros(registries.systems);
  const run = `scorecard-${timestamp(new Date())}`;
  const folder = await createRunDir(flags.out === undefined ? { run } : { run, out: flags.out });

  using interrupt = watchInterrupts(output.note, ...(isSimulated ? [wordsOfSweep] : []));
  const driver = await chooseDriver(flags.driver, {}, output.note);
  const runTrials = trialRunner({ registries, driver, folder, onProgress: output.progress });
  const measure = { entrants, runTrials, budgetSeconds, ...runsMax, jobs, witness, ...interrupt };
  const hasAblation = flags.ablation === true;
  const plan = { driver: flags.driver, totalBugs, hasAblation, folder, output };
  return await runScorecard(measure, plan);
}
