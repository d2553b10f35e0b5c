import { existsSync } from "node:fs";
import { mkdir, rename, rm } from "node:fs/promises";
import { join } from "node:path";
import { driverTraits } from "../../reports/drivers.ts";
import { readRate, readShrunk } from "../../reports/store/diagnosis.ts";
import { writeReport } from "../../reports/store/run-folder.ts";
import { type Failure, isExploration, openFailure } from "../campaign/diagnose/failure.ts";
import { memoryTrial, storedTrial } from "../campaign/diagnose/run-candidate.ts";
import { dockerPolicy } from "../campaign/diagnose/shrink/docker-policy.ts";
import { journaled } from "../campaign/diagnose/shrink/journal.ts";
import { budgetsMs, simulatorPolicy } from "../campaign/diagnose/shrink/policy.ts";
import type { ShrinkOptions } from "../campaign/diagnose/shrink/shrink.ts";
import { type ShrinkRecord, shrinkAndStore } from "../campaign/diagnose/shrink/store-shrunk.ts";
import { classifyTrial, onlyCompleteRuns } from "../campaign/diagnose/trial.ts";
import { InputError } from "../interfaces/errors.ts";
import type { KubernetesAccess } from "../interfaces/kubernetes.ts";
import type { RunWatcher } from "../run/prepare/prepare-run.ts";
import { readStoredRun } from "../run/prepare/read-stored-run.ts";
import { driverOfKubernetes, openTestbed } from "./choose-driver.ts";
import { visiblePath } from "./terminal/output.ts";

/** Shrinks a stored failure, or continues from its earlier result. Prints nothing, and installs no signal handler. */
export async function shrinkRun(
  failure: Failure,
  watcher: RunWatcher,
  options: Partial<Pick<ShrinkOptions, "budgetMs" | "now" | "onProgress" | "onBest">> & {
    readonly access?: KubernetesAccess | undefined;
  } = {},
): Promise<ShrinkRecord> {
  if (isExploration(failure.workload))
    throw new InputError(
      "an exploration cannot be shrunk, because each trial already has only one race or one fault. To try one alone, pass its name to `whitewater explore` with --only",
    );
  const { drainSignal: signal, abortSignal } = watcher;
  const folder = join(failure.resultsDir, "shrunk");
  // A process that was killed while it replaced the earlier result has left that result here.
  if (existsSync(`${folder}.previous`)) {
    await rm(folder, { recursive: true, force: true });
    await rename(`${folder}.previous`, folder);
  }
  const summary = await readShrunk(failure.resultsDir);
  const stored = summary && { ...summary, run: await openFailure(folder) };
  // Earlier releases may have shrunk the run to a milder failure.
  const earlier =
    stored && classifyTrial(failure, stored.run.result).outcome === "same" ? stored : null;
  if (earlier) watcher.onNote(`continuing from ${visiblePath(folder)}. To start again, delete it`);
  const testbed = await openTestbed(watcher, options.access);
  // The search takes an input error for an impossible candidate, but an error in the run's folder would stop every candidate.
  await readStoredRun(failure.runDir, testbed.registries, () => undefined);
  // So would a cluster that cannot be reached.
  if (options.access)
    await driverOfKubernetes(
      failure.result.subject,
      { driver: "auto", ...options.access },
      () => undefined,
    );
  const isSimulated = driverTraits(failure.driver).isDeterministic;
  // Only a second Ctrl-C stops the last simulated run, which writes the report of the best result.
  const trial = storedTrial(failure, {
    ...testbed,
    drainSignal: isSimulated ? abortSignal : signal,
  });
  const rate = await readRate((earlier?.run ?? failure).resultsDir);
  await mkdir(failure.resultsDir, { recursive: true });
  const journal = join(failure.resultsDir, "shrinking");
  // The search's runs chose the result, so they must never count towards its rate.
  const search = journaled(trial, join(journal, "search"));
  const final = journaled(onlyCompleteRuns(trial), join(journal, "final"));
  const record = await shrinkAndStore({
    failure,
    earlier,
    signal,
    storedTrial: final,
    trial: isSimulated ? await memoryTrial(failure, testbed) : search,
    policy: isSimulated ? simulatorPolicy : dockerPolicy(rate),
    budgetMs: isSimulated ? budgetsMs.simulated : budgetsMs.real,
    ...options,
  }).finally(() => rm(journal, { recursive: true, force: true }));
  // Both reports show the result and the remaining steps.
  if (record.verified)
    for (const runDir of [failure.runDir, folder])
      await writeReport(runDir, undefined, options.access && { access: options.access });
  return record;
}
