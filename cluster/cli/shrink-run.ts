import { join } from "node:path";
import { readRate, readShrunk } from "../../reports/store/diagnosis.ts";
import { writeReport } from "../../reports/store/run-folder.ts";
import { loadWorkload } from "../../workloads/reader/load-workload.ts";
import { loadRegistries } from "../registry/registry.ts";
import { type Failure, openFailure } from "../run/diagnose/failure.ts";
import { dockerPolicy } from "../run/diagnose/shrink/docker-policy.ts";
import { simulatorPolicy } from "../run/diagnose/shrink/policy.ts";
import type { ShrinkOptions } from "../run/diagnose/shrink/shrink.ts";
import { type ShrinkRecord, shrinkAndStore } from "../run/diagnose/shrink/store-shrunk.ts";
import { memoryTrial } from "../simulator/driver/memory-trial.ts";
import { openThread } from "../simulator/worker/open-thread.ts";
import type { RunWatcher } from "./prepare-run.ts";
import { storedTrial } from "./stored-trial.ts";
import { readNamed } from "./terminal/inputs.ts";
import { visiblePath } from "./terminal/output.ts";

export const budgetsMs = { simulated: 50_000, real: 900_000 } as const;

/** Shrinks a stored failure, or continues from its earlier result. Prints nothing, and installs no signal handler. */
export async function shrinkRun(
  failure: Failure,
  watcher: RunWatcher,
  options: Partial<Pick<ShrinkOptions, "budgetMs" | "now" | "onProgress" | "onBest">> = {},
): Promise<ShrinkRecord> {
  const { drainSignal: signal, abortSignal } = watcher;
  const folder = join(failure.runDir, "shrunk");
  const summary = await readShrunk(failure.runDir);
  const earlier = summary && { ...summary, run: await openFailure(folder) };
  if (earlier) watcher.onNote(`continuing from ${visiblePath(folder)}. To start again, delete it`);
  const registries = await loadRegistries();
  // An error in an edited file should have its own line number, not that of a candidate.
  const written = await readNamed(join(failure.runDir, "workload.yaml"), "workloads");
  if (failure.driver === "sim")
    loadWorkload({ ...written, registries, onWarning: () => undefined });
  const thread = failure.driver === "sim" ? openThread(abortSignal) : null;
  // Only a second Ctrl-C stops the last simulated run, which writes the report of the best result.
  const stored = thread
    ? storedTrial(failure, { ...watcher, drainSignal: abortSignal }, thread.drive)
    : storedTrial(failure, watcher);
  const rate = await readRate((earlier?.run ?? failure).runDir);
  const record = await shrinkAndStore({
    ...{ failure, earlier, signal, storedTrial: stored },
    trial: thread ? memoryTrial(failure, registries, thread, signal) : stored,
    policy: thread ? simulatorPolicy : dockerPolicy(rate),
    budgetMs: thread ? budgetsMs.simulated : budgetsMs.real,
    ...options,
  }).finally(thread?.close);
  // Both reports show the result and the remaining steps.
  if (record.verified) for (const runDir of [failure.runDir, folder]) await writeReport(runDir);
  return record;
}
