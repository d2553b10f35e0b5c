import { existsSync, statSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import type { Anomaly } from "porcupine-ts";
import { namesIn } from "../../reports/campaign/cells.ts";
import { symptomsOf } from "../../reports/campaign/files/digest.ts";
import { repeatedBy, trialFindings } from "../../reports/explanation/by-checker/trial-view.ts";
import { leadingAnomaly } from "../../reports/explanation/classify.ts";
import { readNemesisLines } from "../../reports/nodes/read-recordings.ts";
import { readTable } from "../../reports/operations/read-table.ts";
import type { RunResult } from "../../reports/result.ts";
import { originalOf } from "../../reports/store/diagnosis.ts";
import { readResult } from "../../reports/store/run-folder.ts";
import { storedHistory } from "../../reports/store/shown-history.ts";
import { durationIn } from "../../workloads/yaml/units.ts";
import { throwIfAny } from "../../workloads/yaml/workload-error.ts";
import { type Mapping, mappingIn, parseYamlSource } from "../../workloads/yaml/yaml-source.ts";
import { InputError } from "../interfaces/errors.ts";
import { imageFact, theNodes } from "../interfaces/utilities/planned-images.ts";

type Checked = Pick<RunResult, "subject" | "bug" | "checks">;

/** A stored run that found an anomaly. */
export type Failure = Pick<RunResult, "seed" | "driver" | "bug"> & {
  /** An absolute path. The paths in `workload` are relative to it. */
  readonly runDir: string;
  readonly result: RunResult;
  /** The value of the run's `workload.yaml`. */
  readonly workload: Mapping;
  /** The faults as they were injected, as a value for `nemesis`. Empty if the run has no `schedule.yaml`. */
  readonly schedule: Mapping;
  /** The digest of the nodes' image. Null unless a system file ran in Docker. */
  readonly image: string | null;
  /** When the first anomaly showed, on the clock of `result.faults`. Null if none has a time. */
  readonly anomalyNs: number | null;
  /** How long the phases lasted, which `until` leaves open. Absent without phases. */
  readonly phasesMs?: number;
  /** The name that a campaign gives this finding. */
  readonly kind: string;
};

/** `run` is a run's folder, or a file in it. Throws an `InputError` unless the run is invalid, or `E_RUN_DIR`. */
export async function openFailure(run: string): Promise<Failure> {
  const isFile = existsSync(run) && statSync(run).isFile();
  if (isFile && run.endsWith(".tar.gz"))
    throw new InputError(`${run} is an archive. Unpack it, and pass the folder \`run\` inside it.`);
  const runDir = resolve(isFile && existsSync(join(run, "../result.json")) ? dirname(run) : run);
  if (existsSync(join(runDir, "campaign.json")))
    throw new InputError(`${run} is a campaign. Pass the folder of one of its invalid runs.`);
  const result = await readResult(runDir);
  const [kind] = kindsOf(result);
  if (result.verdict !== "invalid" || kind === undefined) {
    throw new InputError(
      `${run} found no anomaly: its verdict is ${result.verdict}. Pass the folder of an invalid run.`,
    );
  }
  const workload = await readMapping(join(runDir, "workload.yaml"));
  if (workload === null) throw new InputError(`${run} has no workload.yaml, so it cannot be run`);
  const { seed, driver, bug, provenance } = result;
  const history = storedHistory(runDir);
  const hasPhases = "phases" in workload && existsSync(history);
  const phases = hasPhases ? (await readNemesisLines(history)).load.phases : [];
  return {
    runDir,
    result,
    workload: withWorstPair(withExtension(workload, result), result),
    seed,
    driver,
    bug,
    kind,
    ...(hasPhases && {
      phasesMs: phases.reduce((sum, { from, to }) => sum + (to - from) / 1e6, 0),
    }),
    schedule: (await readMapping(join(runDir, "schedule.yaml"))) ?? {},
    image: provenance[imageFact(theNodes)] ?? null,
    anomalyNs: await readAnomalyNs(runDir, result),
  };
}

/** `workload` is the value of a run's `workload.yaml`. */
export function isExploration(workload: Mapping): boolean {
  return "trials" in workload;
}

/** The pairs of an exploration are independent, so one is enough to repeat its finding. */
function withWorstPair(workload: Mapping, { checks }: RunResult): Mapping {
  const [worst] = trialFindings(checks);
  const {
    shard: _shard,
    tested: _tested,
    known: _known,
    ...trials
  } = mappingIn(workload["trials"]);
  return worst ? { ...workload, trials: { ...trials, only: [repeatedBy(worst)] } } : workload;
}

/** The anomaly may have needed the rounds that were added to a starved run. */
function withExtension(workload: Mapping, { overload }: RunResult): Mapping {
  const plannedMs = durationIn(workload["duration"]);
  if (plannedMs === undefined || overload?.extendedMs === undefined) return workload;
  return { ...workload, duration: `${plannedMs + overload.extendedMs}ms` };
}

/** Like `openFailure`, but a shrunk run stands for the run that it was shrunk from. */
export async function openOriginal(run: string): Promise<Failure> {
  const given = await openFailure(run);
  const original = originalOf(given.runDir);
  return original === given.runDir ? given : openFailure(original);
}

/** The names of a run's findings, with the one closest to the cause first. */
export function kindsOf(result: Checked): string[] {
  return namesIn(result, symptomsOf(result));
}

export async function readMapping(file: string): Promise<Mapping | null> {
  if (!existsSync(file)) return null;
  const { value, problems } = parseYamlSource(file, await readFile(file, "utf8"));
  throwIfAny(problems);
  return mappingIn(value);
}

/** The anomaly that gives a run its name. It has a `time`, or the index of an `operation`. */
export function namingAnomaly(result: Checked): Anomaly | null {
  const [kind] = kindsOf(result);
  const check = result.checks.find((one) => kindsOf({ ...result, checks: [one] })[0] === kind);
  return check === undefined ? null : leadingAnomaly(check);
}

export async function readAnomalyNs(runDir: string, result: RunResult): Promise<number | null> {
  const history = storedHistory(runDir);
  const { time, operation } = namingAnomaly(result) ?? {};
  if (time !== undefined || operation === undefined || !existsSync(history)) return time ?? null;
  const found = (await readTable(history)).find(operation);
  return found?.return ?? found?.call ?? null;
}
