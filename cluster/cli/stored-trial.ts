import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { messageOf } from "porcupine-ts";
import { stringify } from "yaml";
import { type Failure, readAnomalyNs } from "../run/diagnose/failure.ts";
import { classifyTrial, type Trial } from "../run/diagnose/trial.ts";
import type { Simulator } from "../run/run-request.ts";
import { executeRun } from "./execute-run.ts";
import { prepareRun, type RunWatcher } from "./prepare-run.ts";
import { errorExitCode } from "./terminal/errors.ts";
import { exitCodes } from "./terminal/exit-code.ts";

/**
 * Runs candidates as `whitewater run RUN_DIR` would: with the run's own system, variant, images, driver and bug. `drive` lets
 * the simulator use a thread that is already warm.
 */
export function storedTrial(
  failure: Failure,
  watcher: RunWatcher,
  drive?: Simulator["drive"],
): Trial {
  const noted = new Set<string>();
  const onNote = (line: string): void => {
    if (!noted.has(line)) watcher.onNote(line);
    noted.add(line);
  };
  return async ({ workload, seed, image, keepIn, isCurrent = false, onFinished }) => {
    const out = keepIn ?? (await mkdtemp(join(tmpdir(), "whitewater-trial-")));
    const flags = { driver: "auto", seed: `${seed}`, out, ...(image !== undefined && { image }) };
    try {
      const text = stringify(workload, { aliasDuplicateObjects: false });
      const change = { text, isCurrent };
      const request = await prepareRun(pathOf(failure), flags, { ...watcher, onNote }, change);
      const driver = { ...request.driver, ...(drive && { drive }) };
      const silent = { ...request, driver, onViolation: () => undefined };
      const { result } = await executeRun(silent, flags);
      const trial = classifyTrial(failure, result);
      await onFinished?.(out, trial);
      if (trial.outcome !== "same") return trial;
      return { ...trial, anomalyNs: await readAnomalyNs(out, result) };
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
export function pathOf({ runDir }: Failure): string {
  const path = relative(".", runDir);
  return path.startsWith("..") ? runDir : `./${path}`;
}
