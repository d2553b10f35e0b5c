import { join } from "node:path";
import type { ShrunkTest } from "../../reports/campaign/campaign.ts";
import { readDiagnosis } from "../../reports/store/diagnosis.ts";
import { readRun } from "../../reports/store/run-folder.ts";
import { viewModel } from "../../reports/view-model.ts";
import { plural } from "../../reports/wording/describe.ts";
import { InputError } from "../interfaces/errors.ts";
import { loadRegistries } from "../registry/registry.ts";
import type { ShrinkRun } from "../run/campaign/shrink-findings.ts";
import { plainSteps } from "../run/diagnose/bundle/plain-steps.ts";
import { type Failure, openFailure } from "../run/diagnose/failure.ts";
import { describeRate } from "../run/diagnose/rate.ts";
import { readShrinkRecord, type ShrinkRecord } from "../run/diagnose/shrink/shrink-record.ts";
import { reviewRun } from "./review-run.ts";
import { shrinkRun } from "./shrink-run.ts";

/** `setTimeout` fires at once for a longer delay. */
const timeoutMaxMs = 2 ** 31 - 1;
const ignore = (): void => undefined;

/** Shrinks a campaign's finding as `whitewater shrink` would, except for what needs the user's consent. */
export const shrinkFinding: ShrinkRun = async (runDir, options) => {
  const { budgetMs, drainSignal, abortSignal, onProgress } = options;
  const failure = await openFailure(runDir);
  // The user may have shrunk an earlier campaign's run already, and shrinking again would replace that result.
  const stored = readShrinkRecord(runDir);
  if (stored?.verified && stored.stopped !== "interrupted") return describeShrunk(failure, stored);
  if (failure.driver === "running") throw new InputError("it ran on an existing cluster");
  if (failure.driver !== options.driver.name) {
    throw new InputError(`it ran on the ${failure.driver} driver, unlike this campaign`);
  }
  if (options.isEarlier) {
    const foreign = new InputError("its run has commands that were not written on this machine");
    await reviewRun(runDir, { warn: ignore, ask: () => Promise.reject(foreign) });
  }
  // The search only estimates how long its last runs will take.
  const late = new AbortController();
  const timer = setTimeout(() => late.abort(), Math.min(budgetMs, timeoutMaxMs));
  const signals = { drainSignal: AbortSignal.any([drainSignal, late.signal]), abortSignal };
  const record = await shrinkRun(
    failure,
    { ...signals, onProgress: ignore, onNote: ignore },
    {
      budgetMs,
      onProgress: ({ runs, best }) => onProgress(`run ${runs}, ${plural(best.faults, "fault")}`),
    },
  )
    .catch((error: unknown) => {
      if (!late.signal.aborted) throw error;
    })
    .finally(() => clearTimeout(timer));
  if (record?.verified) return describeShrunk(failure, record);
  if (record === undefined || late.signal.aborted) throw new InputError("the time ran out");
  throw new InputError(`the shrunk test did not fail again: ${describeRate(record.rate)}`);
};

async function describeShrunk(
  { runDir, result }: Failure,
  record: ShrinkRecord,
): Promise<ShrunkTest> {
  const size = (await readDiagnosis(runDir, result))?.shrunk ?? "";
  const rate =
    record.driver === "sim"
      ? `It always fails with seed ${record.seed}.`
      : `It failed in ${describeRate(record.rate)}.`;
  const view = viewModel(await readRun(join(runDir, "shrunk")));
  const { faults } = await loadRegistries();
  const summaries = new Map([...faults].map(([name, { summary }]) => [name, summary]));
  // The other steps start the cluster and the clients, and stop them.
  const steps = plainSteps(view, {}, summaries).slice(2, -1);
  return { summary: `${size} ${rate}`, steps, isMinimal: record.stopped === "done" };
}
