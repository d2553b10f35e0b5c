import { loadRegistries } from "../registry/registry.ts";
import type { Failure } from "../run/diagnose/failure.ts";
import { readRate } from "../run/diagnose/rate.ts";
import { dockerPolicy } from "../run/diagnose/shrink/docker-policy.ts";
import { simulatorPolicy } from "../run/diagnose/shrink/policy.ts";
import type { ShrinkOptions } from "../run/diagnose/shrink/shrink.ts";
import type { ShrinkRecord } from "../run/diagnose/shrink/shrink-record.ts";
import { shrinkAndStore } from "../run/diagnose/shrink/store-shrunk.ts";
import { memoryTrial } from "../simulator/driver/memory-trial.ts";
import { openThread } from "../simulator/worker/open-thread.ts";
import type { RunWatcher } from "./prepare-run.ts";
import { storedTrial } from "./stored-trial.ts";

export const budgetsMs = { simulated: 50_000, real: 900_000 } as const;

/** Shrinks a stored failure with the trial and policy of its driver. Prints nothing, and installs no signal handler. */
export async function shrinkRun(
  failure: Failure,
  watcher: RunWatcher,
  options: Partial<Pick<ShrinkOptions, "budgetMs" | "now" | "onProgress" | "onBest">> = {},
): Promise<ShrinkRecord> {
  const { drainSignal: signal, abortSignal } = watcher;
  if (failure.driver !== "sim") {
    const trial = storedTrial(failure, watcher);
    const policy = dockerPolicy(await readRate(failure.runDir));
    const method = { trial, storedTrial: trial, policy, budgetMs: budgetsMs.real };
    return shrinkAndStore({ failure, signal, ...method, ...options });
  }
  const thread = openThread(abortSignal);
  const method = {
    trial: memoryTrial(failure, await loadRegistries(), thread, signal),
    // Only a second Ctrl-C stops the last run, which writes the report of the best result.
    storedTrial: storedTrial(
      failure,
      { ...watcher, drainSignal: abortSignal },
      { drive: thread.drive },
    ),
    policy: simulatorPolicy,
    budgetMs: budgetsMs.simulated,
  };
  return shrinkAndStore({ failure, signal, ...method, ...options }).finally(thread.close);
}
