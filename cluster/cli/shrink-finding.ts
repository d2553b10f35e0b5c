import { join, relative } from "node:path";
import { messageOf } from "porcupine-ts/internal";
import type { ShrunkTest } from "../../reports/campaign/campaign.ts";
import { driverTraits } from "../../reports/drivers.ts";
import {
  readRate,
  readShrunk,
  type ShrinkSummary,
  shrunkSentence,
} from "../../reports/store/diagnosis.ts";
import { readRun } from "../../reports/store/run-folder.ts";
import { viewModel } from "../../reports/view-model.ts";
import { plural } from "../../reports/wording/describe.ts";
import { faultSteps } from "../campaign/diagnose/bundle/plain-steps.ts";
import { type Failure, openFailure } from "../campaign/diagnose/failure.ts";
import { decidedRuns, describeRate, noRuns } from "../campaign/diagnose/rate.ts";
import type { ShrinkRun } from "../campaign/shrink-findings.ts";
import { InputError } from "../interfaces/errors.ts";
import { loadRegistries } from "../simulation/registry/registry.ts";
import { type AccessFlags, checkAccessOfRepeat, parseAccess } from "./kubernetes-access.ts";
import { reviewRun } from "./review-run.ts";
import { shrinkRun } from "./shrink-run.ts";

/** A timer fires at once for a longer delay. */
const timeoutMaxMs = 2 ** 31 - 1;
const ignore = (): void => undefined;

/** Shrinks a campaign's finding as `whitewater shrink` would, except for what needs the user's consent. */
export async function shrinkFinding(
  runDir: string,
  options: Parameters<ShrinkRun>[1],
  flags: AccessFlags = {},
): Promise<ShrunkTest> {
  const { budgetMs, drainSignal, abortSignal, onProgress } = options;
  const failure = await openFailure(runDir, options.finding);
  // The user may have shrunk an earlier campaign's run already.
  const stored = await readShrunk(failure.resultsDir);
  if (stored?.stopped === "done") return describeShrunk(failure, stored);
  const { borrowsNodes, needsContext } = driverTraits(failure.driver);
  if (borrowsNodes) throw new InputError("it ran on an existing cluster");
  if (needsContext) checkAccessOfRepeat(failure.result, flags);
  else if (failure.driver !== options.driver.name) {
    throw new InputError(`it ran on the ${failure.driver} driver, unlike this campaign`);
  }
  if (options.isEarlier) {
    const foreign = new InputError("its run has commands that were not written on this machine");
    await reviewRun(runDir, { warn: ignore, ask: () => Promise.reject(foreign) });
  }
  // The search only estimates how long its last runs will take.
  const late = AbortSignal.timeout(Math.min(Math.ceil(budgetMs), timeoutMaxMs));
  const signals = { drainSignal: AbortSignal.any([drainSignal, late]), abortSignal };
  const watcher = { ...signals, onProgress: ignore, onNote: ignore };
  const record = await shrinkRun(failure, watcher, {
    budgetMs,
    access: needsContext ? parseAccess(flags) : undefined,
    onProgress: ({ runs, best }) => onProgress(`run ${runs}, ${plural(best.faults, "fault")}`),
  }).catch((error: unknown) => {
    throw late.aborted ? new InputError(`the time ran out; ${messageOf(error)}`) : error;
  });
  if (record.verified) return describeShrunk(failure, record);
  if (late.aborted && decidedRuns(record.rate) === 0) throw new InputError("the time ran out");
  throw new InputError(`the shrunk test did not fail again: ${describeRate(record.rate)}`);
}

async function describeShrunk(
  { runDir, resultsDir }: Failure,
  search: ShrinkSummary,
): Promise<ShrunkTest> {
  const folder = join(resultsDir, "shrunk");
  const files = await readRun(folder);
  const { driver, seed } = files.result;
  const rate = (await readRate(folder)) ?? noRuns;
  const omitted =
    rate.undecided > 0 ? `, not counting ${plural(rate.undecided, "undecided run")}` : "";
  const fails = driverTraits(driver).isDeterministic
    ? `It always fails with seed ${seed}`
    : `Repeated after shrinking, it failed in ${describeRate(rate)}${omitted}`;
  return {
    summary: `${shrunkSentence(search)} ${fails}.`,
    steps: faultSteps(files, viewModel(files), (await loadRegistries()).faults),
    ...(resultsDir !== runDir && { folder: relative(runDir, folder) }),
    isMinimal: search.stopped === "done",
    faults: { before: search.before.faults, after: search.after.faults },
    ...(!driverTraits(driver).isDeterministic && { rate }),
  };
}
