import { InputError } from "../interfaces/errors.ts";
import { playRun } from "./play-run.ts";
import { prepareRun } from "./prepare-run.ts";
import { reviewRun } from "./review-run.ts";
import type { RunOutcome } from "./run-outcome.ts";
import { visible } from "./terminal/output.ts";

/** What `import ... from "whitewater"` gives. */

export type { RunOutcome } from "./run-outcome.ts";

/** The flags of `whitewater run`, each with what it is without one. */
export type RunOptions = {
  /** System under test, or its system file; default: the workload's. */
  readonly subject?: string;
  /** Default `auto`: Docker when an engine answers, else local processes. */
  readonly driver?: "auto" | "docker" | "process" | "sim";
  /** Size of the cluster; default: the workload's. */
  readonly nodes?: number;
  /** A schedule by name, or its file; default: the workload's. */
  readonly nemesis?: string;
  /** Length of the load, e.g. `20s`; default: the workload's. */
  readonly duration?: string;
  /** Decides everything that is drawn; default: a new one. */
  readonly seed?: number;
  /** Starts the subject with one rule broken. */
  readonly bug?: string;
  /** The folder of the run, which must be new or empty; default: one of its own in `whitewater-runs/`. */
  readonly out?: string;
  /** Docker: runs nodes in this image. */
  readonly image?: string;
  /** Docker: builds the nodes' image on this one. */
  readonly base?: string;
  /** Leaves the cluster running at the end, or only when something was found. */
  readonly keep?: boolean | "failed";
  /** Leaves out faults that the driver cannot do. */
  readonly skipUnsupported?: boolean;
  /** Suppresses the warning for a run folder from another machine, whose commands are executed. */
  readonly trust?: boolean;
  /** Ends the run early and in order: heals, checks what was recorded, removes the cluster. Rejects where no load had begun. */
  readonly signal?: AbortSignal;
  /** Told what goes on, a line each. */
  readonly onProgress?: (line: string) => void;
};

/**
 * Plays one run of a workload or a system file, named as `whitewater run` takes it, and writes its page.
 *
 * An anomaly is an answer (`verdict`), no error. Rejects for what cannot be played: the message says what is wrong and
 * what to do, its name is `InputError` where the input is at fault and `ClusterError` where the machine is.
 */
export async function run(workload: string, options: RunOptions = {}): Promise<RunOutcome> {
  const { nodes, seed, signal, trust, onProgress = () => undefined, ...named } = options;
  if (typeof workload !== "string") {
    throw new InputError(`run takes the path or name of a workload, got ${typeof workload}`);
  }
  const flags = {
    driver: "auto",
    ...named,
    ...(nodes === undefined ? {} : { nodes: String(nodes) }),
    ...(seed === undefined ? {} : { seed: String(seed) }),
  };
  if (trust !== true)
    await reviewRun(workload, { warn: (text) => process.emitWarning(visible(text)) });
  const never = new AbortController().signal;
  const request = await prepareRun(workload, flags, {
    ...{ soft: signal ?? never, hard: never },
    ...{ onProgress, onNote: onProgress },
  });
  return (await playRun(request, flags)).outcome;
}
