// What the commands that make single runs share.

import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { suiteOfRun } from "../../reports/exports/suite.ts";
import type { RunResult } from "../../reports/result.ts";
import { durationIn } from "../../workloads/src/yaml/units.ts";
import type { Driver, KeptNode } from "../interfaces/control.ts";
import { InputError } from "../interfaces/errors.ts";
import type { RunWatcher } from "../run/prepare/prepare-run.ts";
import type { RunRequest } from "../run/run-request.ts";
import { executeSingleRun, prepareSingleRun, type RunFlags, removalOf } from "./single-run.ts";
import { formatError } from "./terminal/errors.ts";
import { exitCodes } from "./terminal/exit-code.ts";
import { writeGitHubAnnotations } from "./terminal/github.ts";
import { watchInterrupts } from "./terminal/interrupt.ts";
import { createOutput, type Output, type OutputFlags, visiblePath } from "./terminal/output.ts";

export type Amend = (request: RunRequest) => RunRequest;

type Terminal = {
  readonly output: Output;
  readonly watcher: RunWatcher;
  runOnce(name: string, flags: RunFlags, amend?: Amend): ReturnType<typeof executeSingleRun>;
};

/** Lets a command make runs that print their progress and end on Ctrl-C. Returns its exit code. */
export async function onTerminal(
  flags: OutputFlags,
  work: (terminal: Terminal) => Promise<number>,
): Promise<number> {
  const output = createOutput(flags);
  using interrupt = watchInterrupts(output.warn);
  const watcher = { ...interrupt, onProgress: output.progress, onNote: output.note };
  const runOnce: Terminal["runOnce"] = async (name, own, amend = (request) => request) => {
    const request = withDetails(amend(await prepareSingleRun(name, own, watcher)), output);
    output.note(`running with seed ${request.seed} in ${visiblePath(request.runDir)}`);
    const ended = await executeSingleRun(request, own, (nodes) =>
      printKept(output, request, nodes),
    );
    for (const problem of ended.result.environment)
      output.warn(`error: environment failure: ${problem}`);
    return ended;
  };
  try {
    const exitCode = await work({ output, watcher, runOnce });
    // An abandoned checker is still running in its thread, so exit without waiting for it.
    if (interrupt.abortSignal.aborted) process.exit(exitCode);
    return exitCode;
  } catch (error) {
    if (!interrupt.drainSignal.aborted) throw error;
    // Exit code 130 takes precedence over errors during shutdown.
    output.warn(formatError(error));
    return exitCodes.interrupted;
  }
}

export async function annotate(result: RunResult, runDir: string, output: Output): Promise<void> {
  const summary = await readFile(join(runDir, "report.md"), "utf8").catch(() => "");
  writeGitHubAnnotations(suiteOfRun(result), summary, output);
}

/** Lets the driver print the nodes' output and the setup attempts, with `--verbose`. */
function withDetails(request: RunRequest, { detail: onDetail }: Output): RunRequest {
  const { driver } = request;
  if (onDetail === undefined || !("boot" in driver)) return request;
  const boot: Driver["boot"] = (options) => driver.boot({ ...options, onDetail });
  return { ...request, driver: { ...driver, boot } };
}

function printKept(output: Output, run: RunRequest, nodes: readonly KeptNode[]): void {
  output.warn(`The cluster is still running. To remove it, run: ${removalOf(run)}`);
  for (const { node, address, look } of nodes) {
    output.warn(`  ${node}  ${address ?? "exited"}  ${look}`);
  }
}

export function checkBudget(budget: string | undefined): void {
  if (budget !== undefined && !durationIn(budget))
    throw new InputError(`--budget: expected a time such as 90s or 10m, got ${budget}`);
}
