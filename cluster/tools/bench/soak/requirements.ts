import type { RunResult } from "../../../../reports/result.ts";
import { exitCodes } from "../../../cli/terminal/exit-code.ts";
import { runCli } from "../../testing/cli.ts";

/** The parts of the soak test that are functions, by name. Each writes its runs into the given folder. */
export type Checks = readonly (readonly [name: string, run: (folder: string) => Promise<void>])[];

/** Prints one requirement of a soak test. An unmet requirement sets exit code 1. */
export function check(line: string, isMet: boolean): void {
  console.log(`${isMet ? "met" : "NOT MET"}: ${line}`);
  if (!isMet) process.exitCode = 1;
}

/** Runs the CLI, prints the verdict under `name`, and returns the result. */
export async function runAndPrint(name: string, args: readonly string[]): Promise<RunResult> {
  const { code, stdout, stderr } = await runCli(...args, "--json");
  if (code === null || code > exitCodes.vacuous)
    throw new Error(`${name} exited with code ${code}:\n${stderr}`);
  const result: RunResult = JSON.parse(stdout);
  console.log(`${name}: ${result.verdict}: ${result.sentence}`);
  return result;
}
