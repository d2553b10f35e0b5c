import { isMapping } from "../../workloads/src/yaml/yaml-source.ts";
import { InputError } from "../interfaces/errors.ts";
import type { RunOutcome, TestsOutcome } from "../interfaces/run-outcome.ts";
import { learnVariable } from "../interfaces/secrets/secret-variables.ts";
import { withEnvironment } from "../interfaces/utilities/environment.ts";
import { readExploreFlags } from "./read-notes.ts";
import { reviewRun } from "./review-run.ts";
import { runSavedTests } from "./saved-tests.ts";
import { executeSingleRun, prepareSingleRun } from "./single-run.ts";
import { runOrExploreStore } from "./store-exploration.ts";
import { visible } from "./terminal/output.ts";

/** The public API of `import ... from "whitewater"`. */

export type { RunOutcome, TestOutcome, TestsOutcome } from "../interfaces/run-outcome.ts";
export * from "../run/custom-code/api.ts";

/** The keys of a workload file. `name` is optional, and paths are relative to the working directory. */
export type InlineWorkload = Readonly<Record<string, unknown>>;

/** The flags of `whitewater run`, with the same defaults. */
export type RunOptions = {
  /** A built-in system, or the path of a system file; default: the workload's. */
  readonly system?: string;
  /** Default `auto`: Docker if it is available, and otherwise local processes. */
  readonly driver?: "auto" | "docker" | "process" | "sim";
  /** Size of the cluster; default: the workload's. */
  readonly nodes?: number;
  /** A variant of the system file, e.g. `reads=serializable,nodes=5`; default: the first value of each dimension. */
  readonly variant?: string;
  /** A schedule by name, or its file; default: the workload's. */
  readonly nemesis?: string;
  /** Length of the load, e.g. `20s`; default: the workload's. */
  readonly duration?: string;
  /** The seed for all random choices; default: random. */
  readonly seed?: number;
  /** The id of a planted bug to start the system with. */
  readonly bug?: string;
  /** The folder of the run, which must be new or empty; default: a new folder in `whitewater-runs/`. */
  readonly out?: string;
  /** Docker and Kubernetes: runs nodes in this image. */
  readonly image?: string;
  /** Docker: builds the nodes' image on this one. */
  readonly base?: string;
  /** Kubernetes: the kubeconfig context of a test cluster. It has no default. */
  readonly context?: string;
  /** Kubernetes: the permissions of `--allow`, e.g. `["agent"]`. The agent is root on the cluster's nodes. */
  readonly allow?: readonly string[];
  /** Kubernetes: the image of Whitewater's own pods. */
  readonly agentImage?: string;
  /** Leaves the cluster running at the end, or only when something was found. */
  readonly keep?: boolean | "failed";
  /** Skips faults that the driver does not support. */
  readonly skipUnsupported?: boolean;
  /** Continues the default run of a system file after an anomaly is certain. */
  readonly keepGoing?: boolean;
  /** Runs the commands in a run folder from another machine. Without it, such a folder is refused. */
  readonly trust?: boolean;
  /**
   * Ends the run early: heals the faults, checks what was recorded, and removes the cluster. `run` rejects if the load had not
   * started.
   */
  readonly signal?: AbortSignal;
  /**
   * Environment variables of this run, in addition to `process.env`, which does not change. Compose files, `secret.NAME`, local
   * client programs and custom checks get them. `undefined` unsets a variable.
   */
  readonly env?: Readonly<Record<string, string | undefined>>;
  /** Receives each progress line. */
  readonly onProgress?: (line: string) => void;
};

/**
 * Runs a workload or a system file once, and writes its report. `workload` is the argument of `whitewater run`, or an object.
 *
 * An anomaly is a result (`verdict`), not an error. Rejects if the run is not possible, with a message that gives the problem
 * and a remedy. The error's name is `InputError` or `WorkloadError` for bad input, and `ClusterError` for a problem with the machine.
 */
export async function run(
  workload: string | InlineWorkload,
  { env, ...options }: RunOptions = {},
): Promise<RunOutcome> {
  if (typeof workload !== "string" && !isMapping(workload)) {
    const got = JSON.stringify(workload);
    throw new InputError(`run takes the path or name of a workload, or its keys, got ${got}`);
  }
  return withVariables(env, () => runOnce(workload, options));
}

function withVariables<Result>(env: RunOptions["env"], work: () => Result): Result {
  if (env === undefined) return work();
  if (!isMapping(env)) throw new InputError('env: expected an object such as { NAME: "value" }');
  for (const [name, value = ""] of Object.entries(env)) {
    if (typeof value !== "string")
      throw new InputError(`env.${name}: expected a string, got ${typeof value}`);
    // `bundle` cannot find these values in its own environment later.
    learnVariable(name, value);
  }
  return withEnvironment(env, work);
}

/** The flags of `whitewater explore`, with the same defaults. */
export type ExploreOptions = Omit<
  RunOptions,
  "system" | "nemesis" | "duration" | "bug" | "skipUnsupported" | "keepGoing"
> & {
  /** The time for the trials, e.g. `3m`; default: `10m`, or longer if the first tier of all pairs needs it. */
  readonly budget?: string;
  /** Tests only what fits the budget, and may pass although pairs are untested. */
  readonly sample?: boolean;
  /** Writes, pairs such as `edit+rename`, or faults such as `pay@calls`; default: all. */
  readonly only?: readonly string[];
  /** Fails only the calls on this edge, such as `api:db`, and sends no races. */
  readonly edge?: string;
  /** Tries only the races, and no faults. */
  readonly races?: boolean;
  /** Sends each race in sequence, so that any finding is a false alarm. */
  readonly serial?: boolean;
  /** False: tries only races, without a proxy that reads and fails the calls between services. */
  readonly calls?: boolean;
  /** The path of a baseline, whose results are accepted. */
  readonly baseline?: string;
  /** Tries the crash points of a store, even if it has custom writes. */
  readonly crashPoints?: boolean;
};

/** Sends races and fails calls in an application, or tries the crash points of a store. Its result and its errors are those of `run`. */
export async function explore(system: string, options: ExploreOptions = {}): Promise<RunOutcome> {
  return run(system, await readExploreFlags({ ...options, edge: options.edge || undefined }));
}

/** The flags of `whitewater test`, with the same defaults. */
export type TestOptions = Pick<
  ExploreOptions,
  | "budget"
  | "baseline"
  | "driver"
  | "image"
  | "out"
  | "context"
  | "allow"
  | "agentImage"
  | "signal"
  | "env"
  | "onProgress"
>;

/**
 * Runs saved tests, with one boot for each system file. `paths` are files or folders; default: `whitewater-tests`.
 *
 * A failed test is a result, not an error. The errors are those of `run`.
 */
export async function runTests(
  paths: string | readonly string[] = [],
  { env, signal, onProgress, ...options }: TestOptions = {},
): Promise<TestsOutcome> {
  const watcher = watcherOf(signal, onProgress);
  return withVariables(env, () =>
    runSavedTests([paths].flat(), { driver: "auto", ...options, signal }, async (system, flags) =>
      executeSingleRun(await prepareSingleRun(system, flags, watcher), flags),
    ),
  );
}

function watcherOf(
  signal: AbortSignal | undefined,
  onProgress: (line: string) => void = () => undefined,
) {
  const never = new AbortController().signal;
  return { drainSignal: signal ?? never, abortSignal: never, onProgress, onNote: onProgress };
}

async function runOnce(given: string | InlineWorkload, options: RunOptions): Promise<RunOutcome> {
  const { signal, trust, onProgress, ...named } = options;
  const workload = typeof given === "string" ? given : "inline workload";
  const inline = typeof given === "string" ? undefined : { name: "inline", ...given };
  // If it were ignored, the run would test another system than the caller meant.
  if ("subject" in named) throw new InputError("subject: unknown option. Use `system`");
  const flags = { driver: "auto", ...named, inline };
  if (trust !== true)
    await reviewRun(
      workload,
      { warn: (text) => process.emitWarning(visible(text)) },
      flags.nemesis,
    );
  const watcher = watcherOf(signal, onProgress);
  const { outcome } = await runOrExploreStore(workload, flags, watcher, async (name, own) =>
    executeSingleRun(await prepareSingleRun(name, own, watcher), own),
  );
  return outcome;
}
