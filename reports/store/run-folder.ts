import { existsSync, statSync } from "node:fs";
import { mkdir, readdir, readFile, stat } from "node:fs/promises";
import { dirname, join, relative, resolve } from "node:path";
import { messageOf } from "porcupine-ts/internal";
import { hasCode, ReportError } from "../errors.ts";
import { anomalyKeys } from "../explanation/anomaly-sentence.ts";
import { type Focus, focuses } from "../explanation/anomaly-view.ts";
import { classified } from "../explanation/classify.ts";
import { historyGap, missingTraces } from "../explanation/missing-evidence.ts";
import { sentenceOf } from "../explanation/run-sentence.ts";
import { currentCommand } from "../former-names.ts";
import { renderReport } from "../html/render-run.ts";
import { readKubernetes } from "../kubernetes/read-records.ts";
import { readLogs } from "../nodes/read-logs.ts";
import { readInside, readNemesisLines } from "../nodes/read-recordings.ts";
import { KeyShards } from "../operations/locate.ts";
import { readTable } from "../operations/read-table.ts";
import { readAttempts } from "../operations/request-attempts.ts";
import type { RunResult } from "../result.ts";
import type { RunFiles } from "../run-files.ts";
import { schemaError } from "../schema/parse-result.ts";
import { isRecord } from "../schema/shapes.ts";
import { momentsOf } from "../traffic/moments.ts";
import { readTraffic } from "../traffic/read-traffic.ts";
import { factsOf, viewModel } from "../view-model.ts";
import type { NextTarget } from "../wording/next-steps.ts";
import { storedRunCommand } from "../wording/reproduce.ts";
import { writeWhole } from "../write-whole.ts";
import { originalOf, readDiagnosis } from "./diagnosis.ts";
import { makeFolders } from "./make-folders.ts";
import { absoluteLauncher, launcher, runsFolder } from "./runs-folder.ts";
import { awaitsMasking, shownHistory, unmaskedAdvice } from "./shown-history.ts";
import { writeRunExports } from "./write-exports.ts";

// Writes and reads the folder of a run.

/**
 * Creates a run's folder and returns its absolute path. That is `out`, or RUN in `runs` (default: `runsFolder()`), with RUN-2,
 * RUN-3, ... for runs that start in the same second. Throws `E_OUT_NOT_EMPTY` instead of mixing two runs.
 */
export async function createRunDir(options: {
  readonly run: string;
  readonly runs?: string;
  readonly out?: string;
}): Promise<string> {
  if (options.out === "") {
    const message = "--out must be the path of a folder, got an empty string";
    throw new ReportError("E_OUT_NOT_EMPTY", message, { folder: "" });
  }
  const { run, runs = runsFolder(), out } = options;
  const folder = out === undefined ? await claimFolder(resolve(runs, run)) : resolve(out);
  const problem = await makeEmpty(folder);
  if (problem !== null) {
    const message = `the output folder must be new or empty, but ${folder} ${problem}`;
    throw new ReportError("E_OUT_NOT_EMPTY", message, { folder });
  }
  return folder;
}

/** Creates the first of these names that does not exist yet. If none can be created, `makeEmpty` reports why. */
async function claimFolder(wanted: string): Promise<string> {
  await makeFolders(dirname(wanted)).catch(() => undefined);
  for (let count = 1; ; count++) {
    const folder = count === 1 ? wanted : `${wanted}-${count}`;
    const error: unknown = await mkdir(folder).catch((cause: unknown) => cause);
    if (!hasCode(error, "EEXIST")) return folder;
  }
}

async function makeEmpty(folder: string): Promise<string | null> {
  try {
    await makeFolders(folder);
    const entries = await readdir(folder);
    return entries.length === 0 ? null : `contains ${entries.slice(0, 3).join(", ")}`;
  } catch (error) {
    if (hasCode(error, "EEXIST") || hasCode(error, "ENOTDIR")) return "is a file";
    return `cannot be created: ${messageOf(error)}`;
  }
}

/** Writes `result.json` atomically, so that its presence means a finished run. */
export async function writeResult(runDir: string, result: RunResult): Promise<void> {
  await writeWhole(join(runDir, "result.json"), `${JSON.stringify(result, null, 2)}\n`);
}

/** The terminal shows what the report has just explained, so it need not read the run again. */
const explained = new WeakMap<RunResult["checks"], readonly Focus[]>();

/** Explains the anomalies of a finished run. */
export async function readFocuses(runDir: string, result: RunResult): Promise<readonly Focus[]> {
  const known = explained.get(result.checks);
  return known ?? focuses(result.checks, factsOf(await readRun(runDir, result)));
}

/**
 * Writes `report.html` and the exports from the folder's files, and returns the page's path. A summary from an older version
 * is regenerated, in `result.json` too, so that all files agree. Pass `result` for a run that has just ended, and `target`
 * if the report's commands will be run somewhere else.
 */
export async function writeReport(
  runDir: string,
  result?: RunResult,
  target?: Partial<NextTarget>,
): Promise<string> {
  const page = join(runDir, "report.html");
  const stored = await readRun(runDir, result);
  const files = { ...stored, result: recomputeSummary(stored) };
  const diagnosis = await readDiagnosis(runDir, files.result);
  // A shrunk run's command names its folder, which may have moved.
  if (diagnosis !== null && originalOf(runDir) !== resolve(runDir))
    files.result = { ...files.result, repeat: storedRunCommand(diagnosis) };
  const updated = files.result;
  files.result = { ...updated, repeat: currentCommand(updated.repeat) };
  // Only the page and the exports name the other cluster. `result.json` keeps the one that the run used.
  if (target?.access && target.access.context !== updated.access?.context) {
    const place = { launcher: launcher(), runDir: relative(".", runDir), ...target };
    files.result = { ...updated, access: target.access, repeat: storedRunCommand(place) };
  }
  const view = {
    ...viewModel(files),
    ...(diagnosis && { diagnosis: { ...diagnosis, ...target } }),
  };
  explained.set(files.result.checks, view.focuses);
  const traffic = await readTraffic(runDir, view.focuses.map(momentsOf));
  const isForOthers = target?.launcher !== undefined;
  const canRepeat = !isForOthers && existsSync(join(runDir, "workload.yaml"));
  const home = { launcher: absoluteLauncher(), runDir: resolve(runDir) };
  const shown = { ...view, ...(canRepeat && { home }) };
  await writeWhole(page, await renderReport({ ...files, traffic }, shown));
  await writeRunExports(runDir, files.result, view);
  if (updated !== stored.result) await writeResult(runDir, updated);
  return page;
}

/** The path of a run's page, or null if it could not be written. */
export function writtenPage(runDir: string): string | null {
  const page = join(runDir, "report.html");
  return statSync(page, { throwIfNoEntry: false })?.isFile() === true ? page : null;
}

/**
 * Returns the result with this version's summary and classes. Returns the same object if they are unchanged, or if the history
 * or traces are incomplete and would show less than when the run ended.
 */
function recomputeSummary(files: RunFiles): RunResult {
  const { result } = files;
  const isWhole =
    historyGap(files) === null && missingTraces(result.nodes, files.trace).length === 0;
  if (!isWhole) return result;
  const facts = factsOf(files);
  const checks =
    result.verdict === "invalid"
      ? classified(result.checks, facts.lookup, facts.traces, facts.copies, facts)
      : result.checks;
  const sentence = sentenceOf({ ...result, checks }, () => facts);
  const isSame =
    sentence === result.sentence &&
    checks.every((check, place) => check.class === result.checks[place]?.class);
  return isSame ? result : { ...result, checks, sentence };
}

/**
 * Reads a finished run. Logs, traces and messages are optional, and their torn lines are skipped. Throws `E_RUN_DIR` if there
 * is no result, as after an interrupted run, or no history.
 */
export async function readRun(runDir: string, written?: RunResult): Promise<RunFiles> {
  const folder = resolve(runDir);
  const result = written ?? (await readResult(folder));
  const history = shownHistory(folder);
  await expectHistory(folder, history);
  const table = await readTable(history);
  const copies = await readAttempts(history, anomalyKeys(result.checks));
  const inside = await readInside(folder, result, table);
  const keyShards = result.verdict === "invalid" ? new KeyShards() : undefined;
  const { roles, load } = await readNemesisLines(history, keyShards);
  const kubernetes = await readKubernetes(folder);
  const hasTraces = Object.values(inside.trace).some((lines) => lines.length > 0);
  return {
    result,
    table,
    ...(copies.size === 0 ? {} : { copies }),
    ...(await readLogs(folder)),
    ...inside,
    ...(kubernetes && { kubernetes }),
    ...(hasTraces ? {} : { reportedRoles: roles, keyShards }),
    ...(load.phases.length + Object.keys(load.groups).length > 0 && { load }),
  };
}

async function expectHistory(folder: string, file: string): Promise<void> {
  const found = await stat(file).catch((error: unknown) => {
    if (!hasCode(error, "ENOENT") && !hasCode(error, "ELOOP")) throw error;
    throw notARun(folder, "it has no history.jsonl, which the report needs", error);
  });
  if (awaitsMasking(folder))
    throw notARun(folder, `its masking did not finish. ${unmaskedAdvice(folder)}`);
  // Reading a pipe would block.
  if (!found.isFile()) throw notARun(folder, "its history.jsonl is not a file");
}

/** Throws `E_RUN_DIR`. */
export async function readResult(folder: string): Promise<RunResult> {
  const file = join(folder, "result.json");
  const result = await readFile(file, "utf8")
    .then((text): unknown => JSON.parse(text))
    .catch(async (error: unknown) => {
      if (error instanceof SyntaxError) throw notARun(folder, "its result.json is not JSON", error);
      if (hasCode(error, "ENOENT") || hasCode(error, "ENOTDIR")) {
        throw notARun(folder, await whatItIs(folder), error);
      }
      throw error;
    });
  if (!isRecord(result) || result["whitewater"] !== 1) {
    throw notARun(folder, 'its result.json is not a result of this version ("whitewater": 1)');
  }
  const wrong = schemaError(result);
  if (wrong !== null) throw notARun(folder, `its ${wrong} (reports/result.schema.json)`);
  return result as unknown as RunResult;
}

async function whatItIs(folder: string): Promise<string> {
  const entries = await readdir(folder).catch(() => null);
  if (entries === null) return "it does not exist or is not a folder";
  if (entries.includes("history.jsonl"))
    return "it has no result.json: the run did not finish (`whitewater check` can still check its history)";
  // An unpacked bundle and the folder of all runs have their runs one level down.
  const inner = entries.find((name) => existsSync(join(folder, name, "result.json")));
  const advice = inner === undefined ? "" : `. Name a run in it, such as ${join(folder, inner)}`;
  return `it has no result.json${advice}`;
}

function notARun(folder: string, reason: string, cause?: unknown): ReportError {
  const message = `expected the folder of a finished run at ${folder}, but ${reason}`;
  return new ReportError("E_RUN_DIR", message, { folder }, { cause });
}
