import type { CheckOptions, CheckResult } from "../contracts/checker.ts";
import type { Op } from "../history/history.ts";
import { endedBy } from "./check-safely.ts";
import { configurationBytes, memoryRanOut } from "./limits.ts";
import { startWorker } from "./start-worker.ts";
import { Supervisor } from "./supervisor.ts";

export type RunChecksInput = {
  readonly ops: readonly Op[];
  readonly checks: readonly Check[];
  /** For each check. */
  readonly timeoutMs: number;
  /** The worker's limit, covering its heap and the search's tables. */
  readonly memoryBytes: number;
  /** Called when a check starts. */
  readonly onProgress?: (progress: CheckProgress) => void;
};

export type CheckProgress = {
  readonly checker: string;
  /** Checks that are finished, and checks in all. */
  readonly done: number;
  readonly of: number;
};

/**
 * Runs checks in a worker thread, one after another, within limits of time and memory.
 *
 * Never throws for a check: one that throws, takes too long or needs too much memory is `unknown`, with
 * the reason as its summary, and the others still run. Results come in the order of `checks`.
 */
export async function runChecks(input: RunChecksInput): Promise<CheckedResult[]> {
  const results: CheckedResult[] = [];
  while (results.length < input.checks.length) {
    // Terminating a worker ends its current check. The next worker continues with the following check.
    await runWorker(input, results);
  }
  return results;
}

/** Appends results until the worker is done, or one result for the check that ended it. */
async function runWorker(input: RunChecksInput, results: CheckedResult[]): Promise<void> {
  const { ops, checks, timeoutMs, memoryBytes, onProgress } = input;
  // Half of the memory is for the heap, and half for the search's tables, which are outside it.
  const workerData: WorkerInput = {
    ops,
    checks: checks.slice(results.length),
    timeoutMs,
    configurationsMax: Math.floor(memoryBytes / 2 / configurationBytes),
  };
  const supervisor = new Supervisor(startWorker("worker", workerData, memoryBytes / 2));
  const running = (): string => checks[results.length]?.checker ?? "";
  const onMessage = (message: WorkerMessage): void => {
    if (message.kind === "start") {
      onProgress?.({ checker: running(), done: results.length, of: checks.length });
      supervisor.startCheck(timeoutMs);
    } else if (message.kind === "invalid") supervisor.certain ??= message.result;
    else {
      supervisor.certain = null;
      results.push(message.result);
      if (results.length === checks.length) supervisor.finish(message.result);
    }
  };
  const outcome = await supervisor.run(onMessage, () => memoryRanOut(memoryBytes, "check"));
  if (results.length === checks.length) return;
  const result = "verdict" in outcome ? outcome : endedBy(outcome.message, supervisor.certain);
  results.push({ ...result, checker: running(), tookMs: supervisor.checkMs });
}

/** One check of a run: a checker by name, and its options. */
export type Check = { readonly checker: string; readonly options: CheckOptions };

export type CheckedResult = CheckResult & {
  readonly checker: string;
  /** Milliseconds. */
  readonly tookMs: number;
};

/** The input of a worker. */
export type WorkerInput = Pick<RunChecksInput, "ops" | "checks" | "timeoutMs"> & {
  readonly configurationsMax: number;
};

/** The worker's messages, in order: a check started, it is certainly `invalid`, and it is done. */
export type WorkerMessage =
  | { readonly kind: "start" }
  | { readonly kind: "invalid"; readonly result: CheckResult }
  | { readonly kind: "result"; readonly result: CheckedResult };
