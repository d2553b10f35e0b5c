import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { messageOf } from "porcupine-ts/internal";
import type { RoleTurns } from "../../../reports/campaign/coverage.ts";
import { faultFilesIn } from "../../../workloads/src/fault-files.ts";
import { loadWorkload } from "../../../workloads/src/reader/load-workload.ts";
import { InputError } from "../../interfaces/errors.ts";
import { noTimes } from "../../run/execute/anomaly-times.ts";
import { errorKind } from "../../run/execute/error-kind.ts";
import { executeInMemory, executeRun, withFolder } from "../../run/execute/executor.ts";
import { planRun } from "../../run/planning/plan-run.ts";
import { folderCommand } from "../../run/planning/repeat-command.ts";
import { prepareRun, type Testbed } from "../../run/prepare/prepare-run.ts";
import { readStoredRun } from "../../run/prepare/read-stored-run.ts";
import { type Failure, readAnomalyTimes } from "./failure.ts";
import { anomalyNamed } from "./finding.ts";
import { entriesIn } from "./shrink/failing-run.ts";
import { classifyTrial, type RunCandidate } from "./trial.ts";

// Executes the runs of `repro`, `shrink` and `bisect`. A candidate is a stored failure or a variation of it. A trial is one run
// of a candidate, whose outcome says whether it failed in the same way.

/** Runs candidates as `whitewater run RUN_DIR` would: with the run's own system, variant, images, driver and bug. */
export function storedTrial(failure: Failure, testbed: Testbed): RunCandidate {
  const noted = new Set<string>();
  const onNote = (line: string): void => {
    if (!noted.has(line)) testbed.onNote(line);
    noted.add(line);
  };
  return async ({ keepIn, onFinished, ...candidate }) => {
    const out = keepIn ?? (await mkdtemp(join(tmpdir(), "whitewater-trial-")));
    try {
      checkReviewed(candidate.workload, failure);
      const settings = { driver: "auto", ...candidate };
      const plan = await prepareRun(pathOf(failure), settings, { ...testbed, onNote });
      // An added round would inject faults that the candidate does not list.
      const fixed = {
        ...plan,
        isDurationFixed: true,
        repeat: folderCommand(out, plan.driver.access),
      };
      const result = await executeRun(await withFolder(fixed, testbed, out));
      const trial = classifyTrial(failure, result);
      await onFinished?.(out, trial);
      if (trial.outcome !== "same") return trial;
      return { ...trial, times: await readAnomalyTimes(out, result, trial.reason) };
    } catch (error) {
      if (errorKind(error) === "ourBug" && !testbed.drainSignal.aborted) throw error;
      return { outcome: "undecided", reason: messageOf(error), error };
    } finally {
      if (keepIn === undefined) await rm(out, { recursive: true, force: true });
    }
  };
}

/** Candidates are also derived from `result.json` and from earlier shrinks, but the user has reviewed neither. */
function checkReviewed(candidate: unknown, { workload, schedule }: Failure): void {
  const reviewed = faultFilesIn([workload, schedule]).map(({ file }) => file);
  const other = faultFilesIn(candidate).find(({ file }) => !reviewed.includes(file));
  if (other !== undefined) throw new InputError(`the run does not have the fault ${other.file}`);
}

/** Starts with a dot, so that it cannot be mistaken for the name of a built-in workload. */
export function pathOf({ runDir }: Failure): string {
  const path = relative(".", runDir);
  return path.startsWith("..") ? runDir : `./${path}`;
}

/**
 * Simulates candidates, once each and without files. Its results name the leader at each fault, and count time from
 * the start of the load.
 */
export async function memoryTrial(failure: Failure, testbed: Testbed): Promise<RunCandidate> {
  const { file, text, registries } = await readStoredRun(
    failure.runDir,
    testbed.registries,
    testbed.onNote,
  );
  const stored = { file, text, registries, onWarning: () => undefined };
  const flags = { driver: "sim", bug: failure.bug ?? undefined };
  // An error in an edited file should have its own line number, so the file itself is loaded first.
  const driver = await testbed.driverFor(loadWorkload(stored), registries, flags);
  /** The schema takes longer than a short run, so it sees each cluster size and each kind of entry only once. */
  const validParts = new Set<string>();
  return async ({ workload: written, seed }) => {
    try {
      const parts = [written["nodes"], ...entriesIn(written)].map((part) =>
        JSON.stringify(part).replaceAll(/"[0-9.]+m?s"/g, ""),
      );
      const matchesSchema = parts.every((part) => validParts.has(part));
      const workload = loadWorkload({ ...stored, value: written, matchesSchema });
      for (const part of parts) validParts.add(part);
      const plan = planRun({ source: file, flags, driver, workload, registries, seed });
      const { result, ...run } = await executeInMemory(plan, testbed);
      const inLoad = (ns: number | null) => ns && Math.max(0, ns - run.loadStartNs);
      const faults = result.faults.map((one) => ({
        ...one,
        ...leaderAt(run.turns, one.injectedAt),
        injectedAt: inLoad(one.injectedAt),
        healedAt: inLoad(one.healedAt),
      }));
      const trial = classifyTrial(failure, { ...result, faults });
      const anomaly = anomalyNamed(result, trial.reason);
      const at = anomaly ? result.checks.flatMap((check) => check.anomalies).indexOf(anomaly) : -1;
      const { anomalyNs, firstNs } = run.anomalyTimes[at] ?? noTimes;
      return { ...trial, times: { anomalyNs: inLoad(anomalyNs), firstNs: inLoad(firstNs) } };
    } catch (error) {
      return { outcome: "undecided", reason: messageOf(error), error };
    }
  };
}

function leaderAt(turns: RoleTurns, ns: number | null): { readonly leader?: string } {
  const [first] = Object.entries(turns)
    .map(([node, ofNode]) => ({ node, turn: ofNode.findLast(({ at }) => at <= Number(ns)) }))
    .filter(({ turn }) => turn?.role === "leader")
    .sort((one, other) => Number(other.turn?.term) - Number(one.turn?.term));
  return first === undefined ? {} : { leader: first.node };
}
