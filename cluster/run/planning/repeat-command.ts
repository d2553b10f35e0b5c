import { launcher } from "../../../reports/store/runs-folder.ts";
import { shellCommand } from "../../../reports/wording/pasteable.ts";
import type { UsedEnvironment } from "../../interfaces/subject.ts";

/** Flags that define a run, and therefore appear in its reproduce command. */
export type PlanFlags = {
  readonly subject?: string | undefined;
  readonly nodes?: number;
  readonly variant?: string;
  readonly nemesis?: string | undefined;
  readonly duration?: string | undefined;
  readonly bug?: string | undefined;
  readonly image?: string;
  readonly base?: string;
  readonly keep?: boolean | "failed";
  readonly skipUnsupported?: boolean;
  readonly keepGoing?: boolean;
};

const valueFlags = ["variant", "nodes", "nemesis", "duration", "bug", "image", "base"] as const;

/** The POSIX shell command that reproduces the run with this seed from the user's current folder. */
export function repeatCommand(options: {
  /** The workload argument of `whitewater run`: a file path or the name of a built-in workload. */
  readonly source: string;
  readonly flags: PlanFlags;
  readonly driver: { readonly name: string };
  readonly seed: number;
  readonly environment?: UsedEnvironment | undefined;
}): string {
  const { flags } = options;
  const words = ["run", options.source];
  // For an existing cluster, the system file gives the location.
  if (options.driver.name !== "running") words.push("--driver", options.driver.name);
  if (flags.subject !== undefined) words.push("--system", flags.subject);
  for (const flag of valueFlags) {
    const value = flags[flag];
    if (value !== undefined) words.push(`--${flag}`, String(value));
  }
  if (flags.skipUnsupported === true) words.push("--skip-unsupported");
  if (flags.keepGoing === true) words.push("--keep-going");
  return assignments(options.environment) + typedCommand(...words, "--seed", String(options.seed));
}

/** The start of a command that needs these variables. The shell takes a null value from its own environment, or stops and prints `hint`. */
export function assignments(used: UsedEnvironment = {}, hint = "export it as in the run"): string {
  const fromShell = (name: string): string => `"\${${name}?${hint}}"`;
  return Object.entries(used)
    .filter(([name]) => /^[a-z_]\w*$/i.test(name))
    .map(([name, value]) => `${name}=${value === null ? fromShell(name) : shellCommand([value])} `)
    .join("");
}

/** Formats a Whitewater command for a POSIX shell in the user's current folder. */
export function typedCommand(...words: readonly string[]): string {
  return shellCommand([...launcher(), ...words]);
}
