import type { Command } from "commander";
import { runsFolder } from "../../../reports/store/runs-folder.ts";
import { systemDriverFlag } from "../choose-driver.ts";
import { addAccessFlags } from "../kubernetes-access.ts";
import { readTrials } from "../read-notes.ts";
import type { RunFlags } from "../single-run.ts";
import { variantFlag } from "../terminal/inputs.ts";
import { addOutputFlags, type OutputFlags } from "../terminal/output.ts";
import { checkBudget } from "../terminal-run.ts";
import { runCommand } from "./run.ts";

type ExploreFlags = RunFlags &
  OutputFlags & {
    readonly budget?: string;
    readonly only?: string;
    readonly edge?: string;
    readonly baseline?: string;
    readonly races?: true;
    readonly serial?: true;
    readonly calls: boolean;
  };

export function declareExplore(command: Command): void {
  command
    .argument("<system>", "the system file of an application or a store")
    .option("--budget <time>", "the time for the trials, without the boot (default: 10m)")
    .option(
      "--only <names>",
      "try only these writes, pairs, orders, faults or crash points, such as star,edit+rename,pay@calls",
    )
    .option("--races", "try only the races, and no faults")
    .option("--edge <caller:callee>", "fail only the calls on this edge, and send no races")
    .option(
      "--crash-points",
      "crash a store at its file operations (default without custom writes)",
    )
    .option("--baseline <file>", "accept the results that this baseline file lists")
    .option("--serial", "send each race in sequence, so that any finding is a false alarm")
    .option(
      "--no-calls",
      "try only unforced races, without a proxy that holds and fails the calls between services",
    )
    .option(
      "--seed <number>",
      "the seed for the order of the pairs, the arguments and the offsets (default: random)",
    )
    .option(...systemDriverFlag, "auto")
    .option(...variantFlag)
    .option("--image <name>", "overrides the image of the system file")
    .option("--out <folder>", `the output folder (default: ${runsFolder()}/RUN)`)
    .option("--keep", "leave the application running; `whitewater clean RUN` removes it")
    .addHelpText("after", "\nExample:\n  whitewater explore system.yaml --budget 3m")
    .action(
      async (
        system: string,
        { budget, only, edge, races, serial, calls, baseline, ...flags }: ExploreFlags,
      ) => {
        checkBudget(budget);
        const trials = await readTrials({
          only: only?.split(","),
          edge,
          races,
          serial,
          calls,
          baseline,
        });
        process.exitCode = await runCommand(system, {
          ...flags,
          duration: budget,
          trials,
          baselineFile: baseline,
        });
      },
    );
  addAccessFlags(command);
  addOutputFlags(command);
}
