import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";

/** What `git bisect run` makes of an exit code. It takes every other code below 128 for `bad`. */
export const bisectCodes = { good: 0, bad: 1, undecided: 125, abort: 128 } as const;

/** Whether the working directory is in a Git checkout with a bisection in progress. */
export function isBisecting(): boolean {
  try {
    const args = ["rev-parse", "--git-path", "BISECT_START"];
    return existsSync(execFileSync("git", args, { encoding: "utf8", stdio: "pipe" }).trim());
  } catch {
    return false;
  }
}

/**
 * Makes Git stop the bisection unless the returned function gets the final exit code. A usage error, a crash or a full disk
 * would otherwise mark the commit as bad.
 */
export function guardExitCode(): (code: number) => void {
  let decided: number = bisectCodes.abort;
  process.once("exit", () => {
    process.exitCode = decided;
  });
  return (code) => {
    decided = code;
  };
}
