import { existsSync, statSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { findingId } from "../../../reports/campaign/findings/name-finding.ts";
import { repeatedBy, trialFindings } from "../../../reports/explanation/by-checker/trial-view.ts";
import { readNemesisLines } from "../../../reports/nodes/read-recordings.ts";
import { readTable } from "../../../reports/operations/read-table.ts";
import type { RunResult } from "../../../reports/result.ts";
import {
  findingsFolder,
  originalOf,
  readKind,
  readShrunkKind,
} from "../../../reports/store/diagnosis.ts";
import { readResult } from "../../../reports/store/run-folder.ts";
import { storedHistory } from "../../../reports/store/shown-history.ts";
import { durationIn } from "../../../workloads/src/yaml/units.ts";
import { throwIfAny } from "../../../workloads/src/yaml/workload-error.ts";
import {
  type Mapping,
  mappingIn,
  parseYamlSource,
} from "../../../workloads/src/yaml/yaml-source.ts";
import { InputError } from "../../interfaces/errors.ts";
import { imageFact, theNodes } from "../../interfaces/utilities/planned-images.ts";
import { type AnomalyTimes, noTimes, timesOf } from "../../run/execute/anomaly-times.ts";
import { sha256 } from "../../systems/archive/archived-system.ts";
import { anomalyNamed, type Finding, findingIn, kindsOf } from "./finding.ts";
import { without } from "./shrink/failing-run.ts";

/** One finding of a stored run. */
export type Failure = Pick<RunResult, "seed" | "driver" | "bug"> &
  Finding &
  AnomalyTimes & {
    /** An absolute path. The paths in `workload` are relative to it. */
    readonly runDir: string;
    readonly result: RunResult;
    /** The value of the run's `workload.yaml`. */
    readonly workload: Mapping;
    /** The faults as they were injected, as a value for `nemesis`. Empty if the run has no `schedule.yaml`. */
    readonly schedule: Mapping;
    /** The digest of the nodes' image. Null unless a system file ran in Docker. */
    readonly image: string | null;
    /** How long the phases lasted, which `until` leaves open. Absent without phases. */
    readonly phasesMs?: number;
    /** Has the finding's rate and shrunk test. It is `runDir` for the default finding, and may not exist yet for another. */
    readonly resultsDir: string;
  };

/** `run` is a run's folder, or a file in it. Throws an `InputError` unless the run has the finding, or `E_RUN_DIR`. */
export async function openFailure(run: string, name?: string): Promise<Failure> {
  const isFile = existsSync(run) && statSync(run).isFile();
  if (isFile && run.endsWith(".tar.gz"))
    throw new InputError(`${run} is an archive. Unpack it, and pass the folder \`run\` inside it.`);
  const runDir = resolve(isFile && existsSync(join(run, "../result.json")) ? dirname(run) : run);
  if (existsSync(join(runDir, "campaign.json")))
    throw new InputError(`${run} is a campaign. Pass the folder of one of its invalid runs.`);
  const result = await readResult(runDir);
  const usual = (await inheritedFinding(runDir, result)) ?? findingIn(result);
  if (result.verdict !== "invalid" || usual === undefined) {
    throw new InputError(
      `${run} found no anomaly: its verdict is ${result.verdict}. Pass the folder of an invalid run.`,
    );
  }
  const named = name === undefined ? usual : findingIn(result, name);
  if (named === undefined) {
    throw new InputError(
      [`${run} has no finding "${name}". Its findings are:`, ...kindsOf(result)].join("\n  "),
    );
  }
  const id = findingId(named.kind);
  const finding = id === findingId(usual.kind) ? usual : named;
  // Earlier releases had another default, so the run's own folder may belong to another finding.
  const first = findingIn(result, (await readKind(runDir)) ?? usual.kind) ?? usual;
  const isFirst = id === findingId(first.kind);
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
    ...finding,
    resultsDir: isFirst ? runDir : join(runDir, findingsFolder, sha256(id).slice(0, 8)),
    ...(hasPhases && {
      phasesMs: phases.reduce((sum, { from, to }) => sum + (to - from) / 1e6, 0),
    }),
    schedule: (await readMapping(join(runDir, "schedule.yaml"))) ?? {},
    image: provenance[imageFact(theNodes)] ?? null,
    ...(await readAnomalyTimes(runDir, result, finding.kind)),
  };
}

/** A shrunk run keeps the finding that it was shrunk for, whatever else it shows. */
async function inheritedFinding(runDir: string, result: RunResult): Promise<Finding | undefined> {
  const kind = await readShrunkKind(runDir);
  if (kind === undefined || findingIn(result, kind) === undefined) return undefined;
  const { harm } = findingIn(await readResult(originalOf(runDir)), kind) ?? {};
  return { kind, harm: harm && findingIn(result, harm) && harm };
}

/** `workload` is the value of a run's `workload.yaml`. */
export function isExploration(workload: Mapping): boolean {
  return "trials" in workload;
}

/** The pairs of an exploration are independent, so one is enough to repeat its finding. */
function withWorstPair(workload: Mapping, { checks }: RunResult): Mapping {
  const [worst] = trialFindings(checks);
  const trials = without(mappingIn(workload["trials"]), "shard", "tested", "known");
  return worst ? { ...workload, trials: { ...trials, only: [repeatedBy(worst)] } } : workload;
}

/** The anomaly may have needed the rounds that were added to a starved run. */
function withExtension(workload: Mapping, { overload }: RunResult): Mapping {
  const plannedMs = durationIn(workload["duration"]);
  if (plannedMs === undefined || overload?.extendedMs === undefined) return workload;
  return { ...workload, duration: `${plannedMs + overload.extendedMs}ms` };
}

/** Like `openFailure`, but a shrunk run stands for the run that it was shrunk from. */
export async function openOriginal(run: string, name?: string): Promise<Failure> {
  const given = await openFailure(run, name);
  const original = originalOf(given.runDir);
  if (original === given.runDir) return given;
  return openFailure(original, name ?? (await readShrunkKind(given.runDir)));
}

export async function readMapping(file: string): Promise<Mapping | null> {
  if (!existsSync(file)) return null;
  const { value, problems } = parseYamlSource(file, await readFile(file, "utf8"));
  throwIfAny(problems);
  return mappingIn(value);
}

/** The times of a finding's first anomaly, on the clock of `result.faults`. */
export async function readAnomalyTimes(
  runDir: string,
  result: RunResult,
  kind: string,
): Promise<AnomalyTimes> {
  const [anomaly, history] = [anomalyNamed(result, kind), storedHistory(runDir)];
  if (anomaly === undefined) return noTimes;
  const isInHistory = anomaly.operation !== undefined && existsSync(history);
  const table = isInHistory ? await readTable(history) : undefined;
  return timesOf(anomaly, (index) => table?.find(index));
}
