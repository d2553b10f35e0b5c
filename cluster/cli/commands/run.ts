import { resolve } from "node:path";
import type { Command } from "commander";
import { runOutcome } from "../../../reports/outcome.ts";
import { runsFolder } from "../../../reports/store/runs-folder.ts";
import { InputError } from "../../interfaces/errors.ts";
import { driverFlag } from "../choose-driver.ts";
import { addAccessFlags } from "../kubernetes-access.ts";
import { reviewOnTerminal, trustFlag } from "../review-run.ts";
import type { RunFlags } from "../single-run.ts";
import { runOrExploreStore } from "../store-exploration.ts";
import { announceRun } from "../terminal/announce-run.ts";
import { exitCodes } from "../terminal/exit-code.ts";
import { variantFlag } from "../terminal/inputs.ts";
import { verdictRow } from "../terminal/layout.ts";
import { addOutputFlags, type OutputFlags } from "../terminal/output.ts";
import { printCrashPoints } from "../terminal/print-crash-points.ts";

import { type Amend, annotate, onTerminal } from "../terminal-run.ts";

type CommandFlags = RunFlags & OutputFlags & { readonly trust?: boolean };

/** The value after `--keep` may have been meant as the argument. */
type TypedFlags = Omit<CommandFlags, "keep"> & {
  readonly keep?: true | string;
};

export function declareRun(command: Command): void {
  command
    // Optional, because `--keep WORKLOAD` passes the intended argument to the option.
    .argument(
      "[workload]",
      "a workload file, a system file, a built-in workload, or the folder of a run to reproduce",
    )
    .option(
      "--system <name>",
      "the system to test: a built-in system or a system file (default: set by the workload)",
    )
    .option(...driverFlag, "auto")
    .option("--nodes <count>", "the number of nodes (default: set by the workload)")
    .option(...variantFlag)
    .option(
      "--nemesis <schedule>",
      "the fault schedule: a built-in schedule or a file, such as RUN_DIR/schedule.yaml (default: set by the workload)",
    )
    .option(
      "--duration <time>",
      "the length of the load, such as 60s (default: set by the workload)",
    )
    .option("--seed <number>", "the seed for all random choices (default: random)")
    .option("--bug <id>", "enable a planted bug; see `whitewater list bugs`")
    .option("--out <folder>", `the output folder (default: ${runsFolder()}/RUN)`)
    .option(
      "--image <name>",
      "run the nodes in this Docker image, unmodified; overrides the image of a system file",
    )
    .option("--base <name>", "the Docker base image on which the nodes' image is built")
    .option(
      "--keep [failed]",
      "leave the cluster running, or with `failed` only if an anomaly was found; `whitewater clean RUN` removes it",
    )
    .option("--keep-going", "continue the default run of a system file after an anomaly is certain")
    .option(
      "--skip-unsupported",
      "skip and list the faults that the driver or the system does not support",
    )
    .option(...trustFlag)
    .addHelpText(
      "after",
      `
The first Ctrl-C ends the run early: Whitewater heals the faults, checks the recorded history and
cleans up. A second Ctrl-C only cleans up.

Example:
  whitewater run kv-contended --seed 7`,
    )
    .action(async (argument: string | undefined, { keep, ...flags }: TypedFlags) => {
      const workload = argument ?? (typeof keep === "string" ? keep : undefined);
      if (workload === undefined) command.error("error: missing required argument 'workload'");
      const when = argument === undefined ? keep !== undefined : (keep ?? false);
      if (typeof when === "string" && when !== "failed") {
        throw new InputError(`--keep takes "failed" or nothing, got ${when}`);
      }
      process.exitCode = await runCommand(workload, { ...flags, keep: when });
    });
  addAccessFlags(command);
  addOutputFlags(command);
}

/** `amend` lets another command adjust the run beyond its flags. */
export function runCommand(name: string, flags: CommandFlags, amend?: Amend): Promise<number> {
  return onTerminal(flags, async ({ output, watcher, runOnce }) => {
    if (flags.trust !== true)
      await reviewOnTerminal(name, output.warn, watcher.drainSignal, flags.nemesis);
    const { result, outcome } = await runOrExploreStore(name, flags, watcher, (one, own) =>
      runOnce(one, own, amend),
    );
    const exitCode = exitCodes[runOutcome(result)];
    const verdict = verdictRow(result.verdict, exitCode).text;
    await announceRun(output, resolve(outcome.runDir), result, verdict);
    printCrashPoints(output, outcome);
    output.json(outcome);
    await annotate(result, outcome.runDir, output);
    return exitCode;
  });
}
