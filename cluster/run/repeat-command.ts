import { isInCheckout } from "../../reports/store/runs-folder.ts";
import { pasteable } from "../../reports/wording/pasteable.ts";
import { shellWord } from "./shell-word.ts";

/** Flags that decide what a run is; repeated in the command that repeats it. */
export type PlanFlags = {
  readonly subject?: string | undefined;
  readonly nodes?: string;
  readonly nemesis?: string | undefined;
  readonly duration?: string | undefined;
  readonly bug?: string | undefined;
  readonly image?: string;
  readonly base?: string;
  readonly keep?: boolean | "failed";
  readonly skipUnsupported?: boolean;
};

/** What a user types into a POSIX shell, in the folder where they are, to get the run of this seed again. */
export function repeatCommand(options: {
  /** The workload as `whitewater run` takes it: the path of a file, or the name of one that comes with Whitewater. */
  readonly source: string;
  readonly flags: PlanFlags;
  readonly driver: { readonly name: string };
  readonly seed: number;
}): string {
  const { flags } = options;
  const words = ["run", options.source];
  // Of a cluster that runs already its system file says where it is.
  if (options.driver.name !== "running") words.push("--driver", options.driver.name);
  for (const flag of ["subject", "nodes", "nemesis", "duration", "bug", "image", "base"] as const) {
    const value = flags[flag];
    if (value !== undefined) words.push(`--${flag}`, value);
  }
  if (flags.skipUnsupported === true) words.push("--skip-unsupported");
  return typedCommand(...words, "--seed", String(options.seed));
}

/** The words of a command of ours as a user types them into a POSIX shell, in the folder where they are. */
export function typedCommand(...words: readonly string[]): string {
  return pasteable([...launcher(), ...words].map(shellWord).join(" "));
}

/** npx finds a checkout around the user and what is installed; who started a checkout from elsewhere does so again. */
function launcher(): string[] {
  const script = process.argv[1] ?? "";
  return isInCheckout() || !script.endsWith("whitewater.mjs")
    ? ["npx", "whitewater"]
    : ["node", script];
}
