import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { messageOf } from "porcupine-ts";
import { stringify } from "yaml";
import { type Failure, openFailure, readAnomalyNs } from "../run/diagnose/failure.ts";
import { judgeTrial, type Trial, type TrialResult } from "../run/diagnose/trial.ts";
import type { Simulator } from "../run/run-request.ts";
import { executeRun } from "./execute-run.ts";
import { prepareRun, type RunWatcher } from "./prepare-run.ts";
import { reviewOnTerminal } from "./review-run.ts";
import { errorExitCode } from "./terminal/errors.ts";
import { exitCodes } from "./terminal/exit-code.ts";

/** Opens a failure in order to run it. If its folder has code from another machine, the user confirms that first. */
export async function openReviewed(
  run: string,
  flags: { readonly trust?: boolean },
  warn: (text: string) => void,
  signal: AbortSignal,
): Promise<Failure> {
  const failure = await openFailure(run);
  if (flags.trust !== true) await reviewOnTerminal(pathOf(failure), warn, signal);
  return failure;
}

export type TrialOptions = {
  /** Tests the user's system file as it is now, with its images rebuilt, instead of the run's copy. */
  readonly isCurrent?: boolean;
  /** Receives the folder of each finished run before it is removed. */
  readonly onFinished?: (runDir: string, result: TrialResult) => Promise<void>;
  /** Replaces how the simulator executes a run, such as on a thread that is already warm. */
  readonly drive?: Simulator["drive"];
};

/** Runs candidates as `whitewater run RUN_DIR` would: with the run's own system, variant, images, driver and bug. */
export function storedTrial(
  failure: Failure,
  watcher: RunWatcher,
  { isCurrent = false, onFinished, drive }: TrialOptions = {},
): Trial {
  const noted = new Set<string>();
  const onNote = (line: string): void => {
    if (!noted.has(line)) watcher.onNote(line);
    noted.add(line);
  };
  return async ({ workload, seed, image, keepIn }) => {
    const out = keepIn ?? (await mkdtemp(join(tmpdir(), "whitewater-trial-")));
    const flags = { driver: "auto", seed: `${seed}`, out, ...(image !== undefined && { image }) };
    try {
      const text = stringify(workload, { aliasDuplicateObjects: false });
      const request = await prepareRun(
        pathOf(failure),
        flags,
        { ...watcher, onNote },
        { text, isCurrent },
      );
      const driver = { ...request.driver, ...(drive && { drive }) };
      const { result } = await executeRun(
        { ...request, driver, onViolation: () => undefined },
        flags,
      );
      const judged = judgeTrial(failure, result);
      await onFinished?.(out, judged);
      if (judged.outcome !== "same") return judged;
      return { ...judged, anomalyNs: await readAnomalyNs(out, result) };
    } catch (error) {
      const isInternal = errorExitCode(error) === exitCodes.ourBug;
      if (isInternal && !watcher.drainSignal.aborted) throw error;
      return { outcome: "undecided", reason: messageOf(error), error };
    } finally {
      if (keepIn === undefined) await rm(out, { recursive: true, force: true });
    }
  };
}

/** Starts with a dot, so that it cannot be mistaken for the name of a built-in workload. */
function pathOf({ runDir }: Failure): string {
  const path = relative(".", runDir);
  return path.startsWith("..") ? runDir : `./${path}`;
}
