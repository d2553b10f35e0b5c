import { join } from "node:path";
import { readRate, readShrunk } from "../../reports/store/diagnosis.ts";
import { writeReport } from "../../reports/store/run-folder.ts";
import { type Failure, openFailure } from "../run/diagnose/failure.ts";
import { memoryTrial, storedTrial } from "../run/diagnose/run-candidate.ts";
import { dockerPolicy } from "../run/diagnose/shrink/docker-policy.ts";
import { simulatorPolicy } from "../run/diagnose/shrink/policy.ts";
import type { ShrinkOptions } from "../run/diagnose/shrink/shrink.ts";
import { type ShrinkRecord, shrinkAndStore } from "../run/diagnose/shrink/store-shrunk.ts";
import type { RunWatcher } from "../run/prepare/prepare-run.ts";
import { openTestbed } from "./choose-driver.ts";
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
  const testbed = await openTestbed(watcher);
  const isSimulated = failure.driver === "sim";
  // Only a second Ctrl-C stops the last simulated run, which writes the report of the best result.
  const stored = storedTrial(failure, {
    ...testbed,
    drainSignal: isSimulated ? abortSignal : signal,
  });
  const rate = await readRate((earlier?.run ?? failure).runDir);
  const record = await shrinkAndStore({
    ...{ failure, earlier, signal, storedTrial: stored },
    trial: isSimulated ? await memoryTrial(failure, testbed) : stored,
    policy: isSimulated ? simulatorPolicy : dockerPolicy(rate),
    budgetMs: isSimulated ? budgetsMs.simulated : budgetsMs.real,
    ...options,
  });
  // Both reports show the result and the remaining steps.
  if (record.verified) for (const runDir of [failure.runDir, folder]) await writeReport(runDir);
  return record;
}
