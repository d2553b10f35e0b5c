import { relative } from "node:path";
import { driverTraits } from "../../../reports/drivers.ts";
import type { ClusterAccess } from "../../../reports/result.ts";
import { launcher } from "../../../reports/store/runs-folder.ts";
import { accessWords } from "../../../reports/wording/access.ts";
import { shellCommand } from "../../../reports/wording/pasteable.ts";
import { storedRunCommand } from "../../../reports/wording/reproduce.ts";
import type { ExploreSpec } from "../../interfaces/exploration.ts";
import type { UsedEnvironment } from "../../interfaces/system.ts";

/** Flags that define a run, and therefore appear in its reproduce command. */
export type PlanFlags = {
  readonly system?: string | undefined;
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
  /** Explores a system file instead of running its default workload. `duration` is then the budget. */
  readonly trials?: ExploreSpec | undefined;
  /** The `--baseline` of `explore`. That of a campaign may name the very finding that a command must repeat. */
  readonly baselineFile?: string | undefined;
};

const valueFlags = ["variant", "nodes", "nemesis", "duration", "bug", "image", "base"] as const;

/** The POSIX shell command that reproduces the run with this seed from the user's current folder. */
export function repeatCommand(options: {
  /** The workload argument of `whitewater run`: a file path or the name of a built-in workload. */
  readonly source: string;
  readonly flags: PlanFlags;
  readonly driver: { readonly name: string; readonly access?: ClusterAccess | undefined };
  readonly seed: number;
  readonly environment?: UsedEnvironment | undefined;
  /** Default: the words that start Whitewater in the user's current folder. */
  readonly launcher?: readonly string[];
}): string {
  const { flags, driver, launcher: start = launcher() } = options;
  const { trials } = flags;
  const words = [trials ? "explore" : "run", options.source.replace(/^-/, "./-")];
  if (!driverTraits(driver.name).isChosenBySystem) words.push("--driver", driver.name);
  words.push(...accessWords(driver.access));
  if (flags.system !== undefined) words.push("--system", flags.system);
  for (const flag of valueFlags) {
    const value = flags[flag];
    if (value !== undefined && !(trials && flag === "base"))
      words.push(trials && flag === "duration" ? "--budget" : `--${flag}`, String(value));
  }
  if (trials?.only) words.push("--only", trials.only.join(","));
  if (trials?.edge) words.push("--edge", trials.edge);
  if (trials?.races) words.push("--races");
  if (trials?.sample) words.push("--sample");
  if (trials?.serial) words.push("--serial");
  if (trials?.calls === false) words.push("--no-calls");
  if (flags.baselineFile) words.push("--baseline", flags.baselineFile);
  // A campaign passes its flags to all runs, but `explore` lacks those about faults.
  if (flags.skipUnsupported && !trials) words.push("--skip-unsupported");
  if (flags.keepGoing && !trials) words.push("--keep-going");
  words.push("--seed", String(options.seed));
  return assignments(options.environment) + shellCommand([...start, ...words]);
}

/** An exploration also gets the command for some of its pairs. */
export function repeatCommands(options: Parameters<typeof repeatCommand>[0]): {
  repeat: string;
  repeatPairs?: (only: readonly string[]) => string;
} {
  const { flags } = options;
  const repeatPairs = (only: readonly string[]) =>
    repeatCommand({
      ...options,
      flags: { ...flags, duration: undefined, trials: { ...flags.trials, only, sample: false } },
    });
  return { repeat: repeatCommand(options), ...(flags.trials && { repeatPairs }) };
}

/** The command that repeats a run from its folder alone. It suits a run whose workload no other file has. */
export function folderCommand(runDir: string, access: ClusterAccess | undefined): string {
  return storedRunCommand({ launcher: launcher(), runDir: relative(".", runDir), access });
}

/**
 * The start of a command that needs these variables. The shell takes a null or masked value from its own environment, or stops
 * and prints `hint` with the masked value.
 */
export function assignments(used: UsedEnvironment = {}, hint = "export it as in the run"): string {
  const word = (name: string, value: string | null): string => {
    if (value !== null && !value.includes("***")) return shellCommand([value]);
    // Shells disagree on how to quote inside an expansion, so the message has only characters that need no quoting.
    const shown = value === null ? "" : `: ${value.replace(/[^\w @%+=:,./*?&;-]/g, "?")}`;
    return `"\${${name}?${hint}${shown}}"`;
  };
  return Object.entries(used)
    .filter(([name]) => /^[a-z_]\w*$/i.test(name))
    .map(([name, value]) => `${name}=${word(name, value)} `)
    .join("");
}

/** Formats a Whitewater command for a POSIX shell in the user's current folder. */
export function typedCommand(...words: readonly string[]): string {
  return shellCommand([...launcher(), ...words]);
}
