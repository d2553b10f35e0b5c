import { closeSync, openSync } from "node:fs";
import { HistoryError } from "../base/errors.ts";
import { plural } from "../base/plural.ts";
import type { CheckResult } from "../contracts/checker.ts";
import { describeProgress } from "../linearizability/progress.ts";
import type {
  CheckFileInput,
  FileFacts,
  FileWorkerInput,
  FileWorkerMessage,
  TimedOperation,
} from "./check-file-messages.ts";
import { type FileThread, keepThread, takeThread } from "./file-threads.ts";
import { memoryRanOut } from "./limits.ts";
import { withPlainFile } from "./plain-file.ts";
import { refuseBinary } from "./refuse-file.ts";
import { Supervisor } from "./supervisor.ts";

export type CheckedFile = {
  readonly result: CheckResult;
  /** Null if memory ran out during reading. */
  readonly facts: FileFacts | null;
  /** The first anomaly's core, or otherwise the operations that it names, in call order. */
  readonly core: readonly TimedOperation[];
  /** The check alone, in a thread that has checked nothing before unless `reuseThread` is set. */
  readonly checkMs: number;
  /** The peak resident size during reading and checking, minus the size before the file was opened. */
  readonly peakRssBytes: number;
};

/**
 * At `stopShare` of its memory limit, a check is asked to stop and has `stopGraceMs` to report its progress, unless it exceeds
 * `terminateShare`. This keeps growth between two samples within a tenth of the limit.
 */
const stopShare = 0.97;
const terminateShare = 1.03;
const stopGraceMs = 250;
/** How often the resident size is sampled. Writing a large array adds about a megabyte per millisecond. */
const sampleMs = 5;

/**
 * Reads a history of any format, also compressed with gzip, and checks it in a worker thread, within time and memory limits.
 *
 * A history without operations is `vacuous`. A check that exceeds a limit is `unknown`, or `invalid` with a shorter
 * explanation if that verdict was already certain. Throws `HistoryError` for an invalid history, unsupported operations and
 * unknown names. Throws the file system's error if the file cannot be read.
 */
export async function checkFile(input: CheckFileInput): Promise<CheckedFile> {
  return await withPlainFile(input.file, (file) => checkPlainFile({ ...input, file }));
}

async function checkPlainFile(input: CheckFileInput): Promise<CheckedFile> {
  const { file, memoryBytes } = input;
  const fd = openSync(file, "r");
  try {
    refuseBinary(fd, file);
    const stop = new Int32Array(new SharedArrayBuffer(4));
    const workerInput: FileWorkerInput = {
      fd,
      file,
      format: input.format,
      nil: input.nil,
      columns: input.columns,
      checker: input.checker,
      options: input.options,
      initial: input.initial ?? null,
      witness: input.witness ?? false,
      functions: input.functions ?? new Map(),
      timeoutMs: input.timeoutMs,
      memoryBytes,
      stop,
    };
    const thread = takeThread(memoryBytes, input.reuseThread === true);
    try {
      thread.worker.postMessage(workerInput);
    } catch (error) {
      await thread.worker.terminate();
      throw error;
    }
    return await watch(thread, input, stop);
  } finally {
    closeSync(fd);
  }
}

/** Waits for the worker's result, or until a limit is reached. */
async function watch(
  thread: FileThread,
  { timeoutMs, memoryBytes, reuseThread = false, onReading, onRead }: CheckFileInput,
  stop: Int32Array,
): Promise<CheckedFile> {
  const supervisor = new Supervisor(thread.worker);
  let isIdle = false;
  let facts: FileFacts | null = null;
  let checked: Pick<CheckedFile, "core" | "checkMs"> | undefined;
  let before = Infinity;
  let highest = 0;
  const timers: NodeJS.Timeout[] = [];
  const memoryReason = (): string => memoryRanOut(memoryBytes, facts === null ? "read" : "check");
  const sample = (): void => {
    if (supervisor.isOver) return;
    highest = Math.max(highest, process.memoryUsage.rss());
    const used = highest - before;
    if (used <= memoryBytes * stopShare) return;
    if (facts === null || used > memoryBytes * terminateShare) supervisor.giveUp(memoryReason());
    if (Atomics.exchange(stop, 0, 1) === 1) return;
    timers.push(setTimeout(() => supervisor.giveUp(memoryReason()), stopGraceMs));
  };
  const onMessage = (message: FileWorkerMessage) => {
    isIdle = message.kind === "checked" || message.kind === "refused";
    switch (message.kind) {
      case "begin":
        before = message.rssBytes;
        timers.push(setInterval(sample, sampleMs));
        return;
      case "reading":
        return onReading?.(message.progress);
      case "read":
        // Sample now, so that growth since the last sample is attributed to reading.
        sample();
        if (supervisor.isOver) return;
        ({ facts } = message);
        onRead?.(facts);
        return supervisor.startCheck(timeoutMs, ` on ${plural(facts.operationCount, "operation")}`);
      case "invalid":
        supervisor.certain ??= message.result;
        return;
      case "checked":
        checked = message;
        highest = Math.max(highest, message.peakRssBytes);
        return supervisor.finish(
          blameMemory(message.result, Atomics.load(stop, 0) === 1, memoryReason()),
        );
      case "refused":
        return supervisor.finish(new HistoryError(message.message, message.details));
    }
  };
  const keep = (): boolean => reuseThread && isIdle && keepThread(thread);
  const outcome = await supervisor.run(onMessage, memoryReason, keep);
  for (const timer of timers) clearTimeout(timer);
  if (!("verdict" in outcome)) throw outcome;
  const { core = [], checkMs = facts === null ? 0 : supervisor.checkMs } = checked ?? {};
  return { result: outcome, facts, core, checkMs, peakRssBytes: Math.max(0, highest - before) };
}

/** Names the memory limit if it ended the search. A search that was stopped to save memory thinks that time ran out. */
function blameMemory(result: CheckResult, wasStopped: boolean, reason: string): CheckResult {
  const { progress, stats } = result;
  if (progress === undefined || stats?.["limit"] !== (wasStopped ? "time" : "memory"))
    return result;
  const summary = `${reason}; after ${plural(Number(stats["steps"]), "step")}: ${describeProgress(progress)}`;
  return { ...result, summary, stats: { ...stats, limit: "memory" } };
}
