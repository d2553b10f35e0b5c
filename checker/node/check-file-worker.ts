import { fstatSync } from "node:fs";
import { parentPort } from "node:worker_threads";
import { HistoryError, refuse } from "../base/errors.ts";
import { numberOrNull } from "../base/numbers.ts";
import { checkLinearizable, checker as linearizable } from "../checkers/order/linearizable.ts";
import { checker as transactions } from "../checkers/order/transactions.ts";
import { checkers } from "../checkers.ts";
import { withSkipped } from "../contracts/accounting.ts";
import { beginWith } from "../contracts/begin-with.ts";
import type { Budget, Checker, CheckOptions, CheckResult } from "../contracts/checker.ts";
import type { Model } from "../contracts/model.ts";
import { nothingToCheck } from "../contracts/nothing-to-check.ts";
import { refuseForeign } from "../contracts/refuse-foreign.ts";
import { type ClientNames, withClientNames } from "../formats/processes.ts";
import { checkForGroups, groupsOfCheck } from "../history/groups.ts";
import type { Op } from "../history/history.ts";
import { countIgnored, mapOps } from "../history/mapped-sink.ts";
import { failedOf, type Operations, operationAt } from "../history/operations.ts";
import { countOperations, pairOperations } from "../history/pairing.ts";
import { vacuousIfWeak, weakEvidenceOf } from "../linearizability/weak-evidence.ts";
import { models } from "../models.ts";
import type {
  FileFacts,
  FileWorkerInput,
  FileWorkerMessage,
  ReadingProgress,
  TimedOperation,
} from "./check-file-messages.ts";
import { checkLarge, largeBytes, readKey } from "./check-large.ts";
import { checkSafely } from "./check-safely.ts";
import { skippedFunctions } from "./custom-functions.ts";
import { findWitness } from "./find-witness.ts";
import { lineOf } from "./line-of.ts";
import { loadTransactions } from "./load-transactions.ts";
import { OpReader } from "./op-reader.ts";
import { hasEventLines, readOther } from "./read-history.ts";
import { formatOf, readOperations } from "./read-operations.ts";

/** The entry point of the `checkFile` worker thread. It both reads and checks a file, so nothing is copied. */

/** The current request. The parent sends the next one only after the result of this one. */
let input: FileWorkerInput;

/** The file's format, once it has been read. */
let readFormat: string | null = null;
let clientNames: ClientNames = {};

/** A history that was read, and its check. */
type Loaded = Omit<FileFacts, "parseMs"> & {
  readonly check: (options: CheckOptions, budget: Budget) => CheckResult;
  readonly operations: Operations | null;
};

/** An empty file of any format has no operations and names no model. */
const emptyFile: Loaded = {
  format: "auto",
  model: null,
  lines: 0,
  skipped: 0,
  truncatedAtLine: null,
  operationCount: 0,
  operations: null,
  check: () => nothingToCheck,
};

/** The share of the remaining memory that the search's tables may use. The resident size is monitored as well. */
const tablesShare = 0.8;
/** The bytes that a budget counts as one configuration. */
const countedBytes = 64;

const progressEveryMs = 1_000;
let progressSentMs = 0;

/** A key with more operations than this is not read again for an explanation. */
const explainedMax = 4_000_000;

parentPort?.on("message", (request: FileWorkerInput) => {
  input = request;
  readFormat = null;
  clientNames = {};
  progressSentMs = performance.now();
  run()
    .catch((error: unknown) => {
      if (!(error instanceof HistoryError)) throw error;
      const { message, details } = located(error);
      send({ kind: "refused", message: withClientNames(message, clientNames), details });
    })
    // An uncaught exception reaches the parent whatever `--unhandled-rejections` is set to.
    .catch((error: unknown) =>
      process.nextTick(() => {
        throw error;
      }),
    );
});

/** Adds the line number to an op's error. If the reader fails before that line, returns the reader's error instead. */
function located(error: HistoryError): HistoryError {
  const { index, line: known } = error.details;
  if (index === undefined || known !== undefined || readFormat === null) return error;
  try {
    const line = lineOf(input.fd, { ...input, format: readFormat }, index);
    if (line === null) return error;
    return new HistoryError(`line ${line}: ${error.message}`, { index, line });
  } catch (cause) {
    if (cause instanceof HistoryError) return cause;
    throw cause;
  }
}

async function run(): Promise<void> {
  const checker = chosenChecker();
  const functions = new Map([...skippedFunctions(input.fd, checker), ...input.functions]);
  input = { ...input, functions };
  const rssBytes = process.memoryUsage.rss();
  const highestBefore = highestRssBytes();
  send({ kind: "begin", rssBytes });
  const start = performance.now();
  // Only the lines say which group a client belongs to.
  const { check, operations, ...loaded } = groupsOfCheck(input.options)
    ? await loadJournal(checker)
    : (loadLarge(checker) ?? (await load(checker)));
  const parseMs = performance.now() - start;
  readFormat = loaded.format;
  clientNames = loaded.clientNames ?? {};
  const facts = { ...loaded, parseMs };
  send({ kind: "read", facts });
  const used = process.memoryUsage.rss() - rssBytes;
  const limits = {
    timeoutMs: input.timeoutMs,
    configurationsMax: Math.floor(((input.memoryBytes - used) * tablesShare) / countedBytes),
    isStopped: () => Atomics.load(input.stop, 0) === 1,
    onInvalid,
  };
  const options = {
    ...("initial" in checker.options && input.initial !== null && { initial: input.initial }),
    ...(checker === transactions && input.witness && { witness: true }),
    ...input.options,
    ...(facts.model !== null && { model: facts.model }),
  };
  const isBadInput = (error: unknown): boolean => error instanceof HistoryError;
  const { result, tookMs } = checkSafely((budget) => check(options, budget), limits, isBadInput);
  const highest = highestRssBytes();
  // A high-water mark that did not rise predates the file, so only the current size is known.
  const peakRssBytes = highest > highestBefore ? highest : process.memoryUsage.rss();
  const tables = operations === null ? [] : [operations, failedOf(operations)];
  const core = tables.flatMap((table) => coreOf(result, table)).sort((a, b) => a.call - b.call);
  const accounted = withSkipped(result, "ignored", facts.ignoredCount);
  send({ kind: "checked", result: accounted, core, checkMs: tookMs, peakRssBytes });
}

function chosenChecker(): Checker {
  const checker = checkers[input.checker];
  if (checker === undefined) {
    const known = Object.keys(checkers).join(", ");
    throw new HistoryError(`unknown checker "${input.checker}", expected one of: ${known}`);
  }
  if (checker !== linearizable) {
    if (input.initial === null || "initial" in checker.options) return checker;
    const others = Object.values(checkers).filter(({ options }) => "initial" in options);
    const message = `checker ${checker.name} does not accept an initial value; these do: linearizable, ${others.map(({ name }) => name).join(", ")}`;
    throw new HistoryError(message);
  }
  if (input.initial === null && !input.witness) return checker;
  return {
    ...checker,
    checkOperations: (operations, options, budget) => {
      const model = modelNamed(String(options["model"]));
      const weak = weakEvidenceOf(operations, model);
      const result = vacuousIfWeak(checkLinearizable(model, operations, budget), weak);
      if (result.verdict !== "valid" || !input.witness) return result;
      const witness = findWitness(model, operations, budget);
      return witness === null ? result : { ...result, stats: { ...result.stats, witness } };
    },
  };
}

/** The named model, with the requested initial value. */
function modelNamed(name: string): Model {
  return beginWith(models[name] as Model, input.initial);
}

async function load(checker: Checker): Promise<Loaded> {
  const { checkOperations } = checker;
  if (input.format === "auto" && fstatSync(input.fd).size === 0) return emptyFile;
  if (checker === transactions) {
    return { ...loadTransactions(input.fd, input, sendReading), operations: null };
  }
  if (checkOperations === undefined) return loadJournal(checker);
  const read = readOperations(input.fd, input, sendReading);
  const { integersMax: _, operations, ...summary } = { nilReads: 0, ...read };
  if (checker.needsClients && read.hasClients === false) {
    const advice = "Name its column with whitewater check --columns process=NAME.";
    throw new HistoryError(`checker ${checker.name} needs each operation's client. ${advice}`);
  }
  const model = modelFor(checker, read.model, read.format);
  const weakEvidence = checker.linearizes
    ? weakEvidenceOf(operations, modelNamed(model ?? ""))
    : undefined;
  return {
    ...summary,
    ...(weakEvidence !== undefined && { weakEvidence }),
    model,
    operations,
    operationCount: operations.count,
    check: (options, budget) =>
      operations.count === 0 && operations.failed === undefined
        ? nothingToCheck
        : checkOperations(operations, options, budget),
  };
}

/**
 * Checks a file that is too large for columns while reading it, so `parseMs` includes nearly all of the time. An anomaly is
 * explained using the operations of its key. Returns null if the file must be loaded whole after all.
 */
function loadLarge(checker: Checker): Loaded | null {
  if (!checker.linearizes || fstatSync(input.fd).size < largeBytes) return null;
  const start = performance.now();
  const { result, ...facts } = checkLarge({
    ...input,
    chooseModel: (named, name) => modelNamed(modelFor(checker, named, name) ?? ""),
    shouldStop: () => performance.now() - start > input.timeoutMs,
    onProgress: sendReading,
  });
  const isOutOfTime = performance.now() - start > input.timeoutMs;
  if (result.verdict === "unknown" && !isOutOfTime) return null;
  const operationCount = Number(result.stats?.["operations"] ?? 0);
  if (result.verdict === "invalid") onInvalid(result);
  const [anomaly] = result.anomalies;
  const operations = anomaly === undefined ? null : readKey(input, anomaly.key, explainedMax);
  return {
    ...facts,
    operationCount,
    operations,
    check: (options, budget) => {
      if (operations === null) return result;
      budget.onInvalid?.(result);
      const { verdict, summary, anomalies } =
        checker.checkOperations?.(operations, options, budget) ?? result;
      return verdict === "invalid" ? { ...result, summary, anomalies } : result;
    },
  };
}

/** For a checker that reads the lines themselves, including the fields specific to Whitewater's format. */
async function loadJournal(checker: Checker): Promise<Loaded> {
  const format = formatOf(input.fd, input.format).name;
  if (checker.acceptsAnyFormat && !(format === "jsonl" && hasEventLines(input.file))) {
    // A read of nil got a response, so it must not be dropped like a failure.
    const { ops, source } = readOther(input.file, input.file, { ...input, nil: "absent" });
    refuseMissingTime(checker, source.untimedLine);
    const operationCount = ops.filter(({ type }) => type === "invoke").length;
    const check: Loaded["check"] = (options, budget) => checker.check(ops, options, budget);
    return { ...source, model: null, operationCount, operations: null, check };
  }
  if (format !== "jsonl" && format !== "json") {
    throw new HistoryError(`checker ${checker.name} supports only jsonl and json, got ${format}`);
  }
  readFormat = format;
  const reader = new OpReader({ ...input, format });
  const read: Op[] = [];
  for await (const some of reader.read(input.file)) for (const op of some) read.push(op);
  refuseMissingTime(checker, reader.untimedLine);
  const { header, lines, truncatedAtLine } = reader;
  ({ clientNames } = reader);
  const skipped = read.filter(({ process }) => process === "nemesis").length;
  const ops = mapOps(read, input.functions);
  const operationCount = countOperations(ops);
  const model = modelFor(checker, header?.model ?? null, "jsonl");
  const known = models[model ?? ""];
  if (known !== undefined)
    for (const operation of pairOperations(ops)) refuseForeign(known, operation);
  return {
    format,
    model,
    lines,
    skipped,
    truncatedAtLine,
    clientNames,
    operationCount,
    ignoredCount: countIgnored(ops),
    operations: null,
    check: (options, budget) =>
      !checker.ignoresOperations && ops.every(({ process }) => process === "nemesis")
        ? nothingToCheck
        : checkForGroups(ops, options, (own) => checker.check(own, options, budget)),
  };
}

/** The line has the time of the previous one, so a slow operation would look fast. */
function refuseMissingTime({ name, measuresTime }: Checker, line: number | undefined): void {
  if (line === undefined || !measuresTime?.(input.options)) return;
  refuse(line, `expected a time, got none. Checker ${name} needs a time in every line.`);
}

function modelFor(checker: Checker, named: string | null, format: string): string | null {
  if (!("model" in checker.options)) return null;
  const known = Object.keys(models).join(", ");
  const model = input.options["model"] ?? named;
  if (model === undefined || model === null) {
    throw new HistoryError(`this ${format} file does not name a model: choose one of: ${known}`);
  }
  if (!Object.hasOwn(models, String(model))) {
    throw new HistoryError(`unknown model "${model}", expected one of: ${known}`);
  }
  return String(model);
}

/** Send the verdict now, in case the parent must terminate this thread during the explanation. */
function onInvalid(result: CheckResult): void {
  send({ kind: "invalid", result });
}

/** The core of the first anomaly, or otherwise the operations that it names, in call order. */
function coreOf({ anomalies: [first] }: CheckResult, operations: Operations): TimedOperation[] {
  if (first === undefined) return [];
  const { count, index, callTime, returnTime } = operations;
  const known = new Map(first.core?.map((operation) => [operation.index, operation]));
  const named = [...first.related, ...(first.operation === undefined ? [] : [first.operation])];
  const wanted = known.size > 0 ? new Set(known.keys()) : new Set(named);
  const core: TimedOperation[] = [];
  for (let row = 0; row < count && wanted.size > core.length; row++) {
    const at = index[row] ?? -1;
    if (!wanted.has(at)) continue;
    const { return: end, ...operation } = operationAt(operations, row);
    core.push({
      ...operation,
      return: end === Infinity ? null : end,
      ...known.get(at),
      callTime: numberOrNull(callTime[row]),
      returnTime: numberOrNull(returnTime[row]),
    });
  }
  return core;
}

/** Reports at most once per `progressEveryMs`, so that reading a small file prints nothing. */
function sendReading(progress: ReadingProgress): void {
  if (performance.now() - progressSentMs < progressEveryMs) return;
  progressSentMs = performance.now();
  send({ kind: "reading", progress });
}

/** The high-water mark of the whole process. */
function highestRssBytes(): number {
  return process.resourceUsage().maxRSS * 1024;
}

function send(message: FileWorkerMessage): void {
  parentPort?.postMessage(message);
}
