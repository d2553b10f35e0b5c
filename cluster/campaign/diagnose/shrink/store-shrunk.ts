import { existsSync } from "node:fs";
import { rename, rm } from "node:fs/promises";
import { dirname, join, relative, resolve } from "node:path";
import { parse } from "yaml";
import { driverTraits } from "../../../../reports/drivers.ts";
import type { ClusterAccess } from "../../../../reports/result.ts";
import { type ShrinkSummary, shrinkFile } from "../../../../reports/store/diagnosis.ts";
import { sharedAccess } from "../../../../reports/wording/access.ts";
import { plural } from "../../../../reports/wording/describe.ts";
import { formatVariant } from "../../../../reports/wording/variant.ts";
import { writeWhole } from "../../../../reports/write-whole.ts";
import { systemPathIn } from "../../../../workloads/src/reader/named-system.ts";
import type { Mapping } from "../../../../workloads/src/yaml/yaml-source.ts";
import { ClusterError, InputError } from "../../../interfaces/errors.ts";
import { range, runMany } from "../../../run/execute/run-many.ts";
import { folderCommand, repeatCommand } from "../../../run/planning/repeat-command.ts";
import { findOwnSystem, isOutsideRun } from "../../../run/prepare/read-stored-run.ts";
import { environmentOfRun, findArchivedSystem } from "../../../systems/archive/archived-system.ts";
import { type Failure, readMapping } from "../failure.ts";
import { describeFinding } from "../finding.ts";
import { addToRate, allRuns, describeRate, noRuns, type Tally, withOutcome } from "../rate.ts";
import type { RunCandidate, TrialResult } from "../trial.ts";
import { withRelaxedChecks } from "./fault-candidates.ts";
import { formatShrunk, scheduleLines, trimmed } from "./format-shrunk.ts";
import { type ShrinkOptions, shrink } from "./shrink.ts";

/** The contents of a run's `shrink.json`. Its paths are relative to its own folder. */
export type ShrinkRecord = ShrinkSummary & {
  readonly kind: string;
  readonly driver: string;
  readonly seed: number;
  readonly runs: number;
  /** How many of the candidates' runs were no evidence either way. */
  readonly undecided: number;
  /** The runs of the finished file: how many were made, and how many did not fit the budget. Absent in older files. */
  readonly finalRuns?: { readonly made: number; readonly skipped: number };
  readonly tookMs: number;
  /** Whether this search improved on the earlier result, or on the original run if there was none. */
  readonly isSmaller: boolean;
  /** Whether a run of the finished file failed in the same way. `shrunk/` is then the folder of such a run. */
  readonly verified: boolean;
  /** The outcomes of the runs of the finished file. */
  readonly rate: Tally;
  /** One line of YAML for each entry or step. */
  readonly schedule: readonly string[];
  readonly workload: string;
  /** Null unless the file is verified. */
  readonly report: string | null;
  readonly command: string;
};

type StoreOptions = ShrinkOptions & {
  readonly storedTrial: RunCandidate;
  readonly access?: ClusterAccess | undefined;
  /** The confirmed result in `shrunk/`, from which the search continues. */
  readonly earlier?: (ShrinkSummary & { readonly run: Failure }) | null;
};

/**
 * Shrinks a failure, and runs the finished file with `storedTrial`. Only a smaller file that failed again replaces `shrunk/`.
 * One that did not fail again becomes `shrunk.yaml`. Throws if no run at all failed in the same way.
 */
export async function shrinkAndStore(options: StoreOptions): Promise<ShrinkRecord> {
  const { failure, earlier, policy, storedTrial, signal, now = () => performance.now() } = options;
  const { resultsDir, kind, driver } = failure;
  const [folder, unconfirmedFile] = [join(resultsDir, "shrunk"), join(resultsDir, "shrunk.yaml")];
  const startedMs = now();
  const reviewed = (one: Mapping) => withRelaxedChecks(withReviewedCode(one, failure));
  const from = earlier?.run ?? failure;
  const start = { ...from, workload: reviewed(from.workload) };
  const unconfirmed = await readMapping(unconfirmedFile).then((one) => one && reviewed(one));
  const search = await shrink({ ...options, failure: start, unconfirmed });
  const { workload: found, tally, ...shrunk } = search;
  const [{ seed, after: best }, runs] = [shrunk, allRuns(tally)];
  if (signal?.aborted && tally.same === 0)
    throw new ClusterError(
      "E_INTERRUPTED",
      `stopped before the failure recurred, after ${plural(runs, "run")}`,
    );
  const [workload, isSmaller] = [trimmed(found), found !== start.workload];
  const candidate = { workload: parse(formatShrunk(workload, [])), seed };
  let rate = noRuns;
  let last: TrialResult | undefined;
  const searchedMs = now();
  const meanMs = () => (now() - searchedMs) / Math.max(1, allRuns(rate));
  const budget = { limitMs: options.budgetMs, spentMs: () => now() - startedMs + meanMs() };
  // A simulated run is short enough to finish after Ctrl-C or the budget.
  const limits = driverTraits(driver).isDeterministic ? {} : { signal, budget };
  await runMany(range(1, policy.finalRuns), limits, async (run) => {
    const isStored = rate.same > 0 || (earlier && !isSmaller);
    const trial = await (isStored
      ? storedTrial(candidate)
      : replaceIfFailed(folder, () => storedTrial({ ...candidate, keepIn: folder })));
    [rate, last] = [withOutcome(rate, trial.outcome), trial];
    options.onProgress?.({ ...trial, runs: runs + run, change: "the finished file", best });
  });
  const verified = rate.same > 0;
  const made = allRuns(rate);
  const skipped = signal?.aborted ? 0 : policy.finalRuns - made;
  if (!verified && tally.same === 0) {
    const others = `Neither did it recur in ${plural(runs, "other run")} of the search`;
    const why = last?.outcome === "undecided" ? `. The last run was undecided: ${last.reason}` : "";
    const message = `the failure did not recur: ${describeRate(rate)}. ${others}${why}`;
    if (signal?.aborted) throw new ClusterError("E_INTERRUPTED", message);
    throw last?.error ?? new InputError(skipped > 0 ? `${message}. Raise --budget` : message);
  }
  const file = verified ? "shrunk/workload.yaml" : "shrunk.yaml";
  const command = await writeTest(options, join(resultsDir, file), { workload, seed, verified });
  if (verified) rate = await addToRate(folder, rate);
  if (verified && isSmaller) await rm(unconfirmedFile, { force: true });
  const record: ShrinkRecord = {
    kind,
    driver,
    ...shrunk,
    runs,
    undecided: tally.undecided,
    isSmaller,
    verified,
    rate,
    ...(earlier && { before: earlier.before }),
    ...(earlier?.stopped === "done" && !isSmaller && { stopped: "done" }),
    finalRuns: { made, skipped },
    tookMs: Math.round(now() - startedMs),
    schedule: scheduleLines(workload),
    workload: file,
    report: verified ? "shrunk/report.html" : null,
    command,
  };
  if (verified || !existsSync(folder))
    await writeWhole(join(resultsDir, shrinkFile), `${JSON.stringify(record, null, 2)}\n`);
  return record;
}

/** The file may be committed, so it names no launcher, context or absolute path of this machine. Returns the command that runs it. */
async function writeTest(
  { failure, access }: StoreOptions,
  file: string,
  { workload, seed, verified }: { workload: Mapping; seed: number; verified: boolean },
): Promise<string> {
  const { runDir, result, driver, bug } = failure;
  let { system } = workload;
  let isRunnable = true;
  if (typeof system === "string" && isOutsideRun(system)) {
    const recorded = resolve(runDir, system);
    const own = findOwnSystem(recorded, result.subject, runDir);
    [system, isRunnable] = [relative(dirname(file), own ?? recorded), own !== undefined];
  }
  const { otherImage } = findArchivedSystem(runDir);
  const flags = {
    bug: bug ?? undefined,
    ...(otherImage !== null && { image: otherImage }),
    ...(result.variant && { variant: formatVariant(result.variant) }),
  };
  const run = {
    flags,
    driver: { name: driver, access },
    seed,
    environment: environmentOfRun(runDir),
  };
  const shared = { ...run, driver: { name: driver, access: sharedAccess(access) } };
  const header = [
    `Shrunk from the run ${result.run}. Finding: ${describeFinding(failure)}.`,
    verified ? "This command reproduces it:" : "No run of this file has confirmed the failure:",
    `  ${repeatCommand({ ...shared, source: "THIS_FILE", launcher: ["npx", "whitewater"] })}`,
    ...(systemPathIn(workload) === undefined
      ? []
      : ["If you move this file, update its relative paths."]),
  ];
  await writeWhole(file, formatShrunk({ ...workload, system }, header));
  // A run from another machine has the only copy of its system.
  if (!isRunnable) return folderCommand(dirname(file), access);
  return repeatCommand({ ...run, source: relative(".", file) });
}

/** The user has reviewed only the code that the original run names. `storedTrial` checks the faults. */
function withReviewedCode(shrunk: Mapping, { workload }: Failure): Mapping {
  const { system, model, check } = workload;
  return { ...shrunk, system, model, check };
}

/** `run` writes to `folder`. The folder gets its contents back unless that run fails in the same way. */
async function replaceIfFailed(folder: string, run: () => Promise<TrialResult>) {
  const previous = `${folder}.previous`;
  await rm(previous, { recursive: true, force: true });
  if (existsSync(folder)) await rename(folder, previous);
  const trial = run();
  const isSame = (await trial.catch(() => null))?.outcome === "same";
  await rm(isSame ? previous : folder, { recursive: true, force: true });
  if (existsSync(previous)) await rename(previous, folder);
  return trial;
}
