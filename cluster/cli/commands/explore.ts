import type { Command } from "commander";
import { runsFolder } from "../../../reports/store/runs-folder.ts";
import { systemDriverFlag } from "../choose-driver.ts";
import { addAccessFlags } from "../kubernetes-access.ts";
import { readExploreFlags, type TrialFlags } from "../read-notes.ts";
import { trustFlag } from "../review-run.ts";
import type { RunFlags } from "../single-run.ts";
import { exitsWith } from "../terminal/exit-code.ts";
import { variantFlag } from "../terminal/inputs.ts";
import { addOutputFlags, type OutputFlags } from "../terminal/output.ts";
import { checkBudget } from "../terminal-run.ts";
import { runCommand } from "./run.ts";

type ExploreFlags = RunFlags & OutputFlags & Omit<TrialFlags, "only"> & { readonly only?: string };

export function declareExplore(command: Command): void {
  command
    .argument(
      "<system>",
      "the system file of an application or a store, or the folder of an exploration",
    )
    .option(
      "--budget <time>",
      "the time for the trials, not counting the system's start (default: 10m, or longer if the first round needs it)",
    )
    .option(
      "--sample",
      "test only what fits the budget, and pass even if that leaves pairs of requests untested",
    )
    .option(
      "--only <names>",
      "try only these, separated by commas: a write (star), a pair of writes (edit+rename), a write's failed calls (pay@calls), or the name of a forced order, fault or crash point",
    )
    .option("--races", "try only the races, and no faults")
    .option(
      "--edge <caller:callee>",
      "fail only the calls from one service to another, such as api:db, and try no races",
    )
    .option(
      "--crash-points",
      "crash a store at each of its file operations; this is the default if the system file has no custom writes",
    )
    .option("--baseline <file>", "accept the results that this baseline file lists")
    .option(
      "--serial",
      "test for false alarms: send the writes of each race one after the other, which should find nothing",
    )
    .option(
      "--no-calls",
      "only send writes at the same time; use no proxy to hold back or fail the calls between services",
    )
    .option(
      "--seed <number>",
      "the seed for the order of the races, their arguments and their timing (default: random)",
    )
    .option(...systemDriverFlag, "auto")
    .option(...variantFlag)
    .option(...trustFlag)
    .option("--image <name>", "overrides the image of the system file")
    .option("--out <folder>", `the output folder (default: ${runsFolder()}/RUN)`)
    .option(
      "--keep",
      "leave the application of the last trial running; `whitewater clean RUN` removes it",
    )
    .addHelpText("after", "\nExample:\n  whitewater explore system.yaml --sample --budget 3m")
    .action(exitsWith(exploreCommand));
  addAccessFlags(command);
  addOutputFlags(command);
}

async function exploreCommand(system: string, flags: ExploreFlags): Promise<number> {
  checkBudget(flags.budget);
  return runCommand(system, await readExploreFlags({ ...flags, only: flags.only?.split(",") }));
}
