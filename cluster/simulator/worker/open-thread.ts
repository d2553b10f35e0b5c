import { on } from "node:events";
import { existsSync } from "node:fs";
import { join } from "node:path";
import type { Worker } from "node:worker_threads";
import { readHistory } from "porcupine-ts/node";
import { ClusterError } from "../../interfaces/errors.ts";
import { describeAnomaly } from "../../run/live-check.ts";
import { headerOf, type RunRequest, type SimulatorThread } from "../../run/run-request.ts";
import type { FromWorker, RunAnswer, TaskOrder } from "./orders.ts";
import { isLong, startWorker } from "./start-worker.ts";
import { stopOnSignals, stoppedError, threadError } from "./stopping.ts";

/** Opens a long-lived thread, so that all runs of a campaign reuse the code that it has loaded and compiled. */
export function openThread(hard: AbortSignal): SimulatorThread {
  let worker: Worker | null = null;
  const end = async (): Promise<void> => {
    const ending = worker;
    worker = null;
    await ending?.terminate();
  };
  /** Sends a task to the worker, and passes its messages to `onTold` until the task is done. */
  async function ask(
    order: TaskOrder,
    soft: AbortSignal | undefined,
    onTold: (told: FromWorker) => void,
  ): Promise<RunAnswer> {
    // A thread returns its memory only when it ends.
    const isAlone = isLong(order.task);
    if (isAlone) await end();
    const stop = new AbortController();
    const cancelStop = stopOnSignals({ soft, hard }, () => stop.abort());
    // The initial task is empty, because each `TaskOrder` has its own task.
    worker ??= startWorker({ workloads: [], bug: null }, isAlone);
    worker.postMessage(order);
    try {
      for await (const [told] of on(worker, "message", { signal: stop.signal })) {
        if ("driven" in told || "unwritten" in told) return told;
        onTold(told);
      }
      throw new Error("a thread of the simulator ended without an answer");
    } catch (error) {
      await end();
      if (!stop.signal.aborted) throw threadError(error);
      if ("runDir" in order && existsSync(join(order.runDir, "history.jsonl"))) {
        throw stoppedError(order.runDir);
      }
      throw new ClusterError("E_INTERRUPTED", "the simulation was stopped without a verdict");
    } finally {
      cancelStop();
      if (isAlone) await end();
    }
  }
  return {
    play: async (run) => {
      const answer = await ask(orderOf(run), run.soft, () => undefined);
      if ("unwritten" in answer) return answer.unwritten;
      throw new Error("a run that was to write nothing has written");
    },
    drive: async (request) => {
      const { runDir, soft, onProgress, onViolation } = request;
      const interrupted = new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT);
      const interrupt = (): void => void Atomics.store(new Int32Array(interrupted), 0, 1);
      if (soft.aborted) interrupt();
      soft.addEventListener("abort", interrupt, { once: true });
      const order = { ...orderOf(request), runDir, header: headerOf(request), interrupted };
      const answer = await ask(order, soft, (told) => {
        if ("progress" in told) onProgress(told.progress);
        else if ("anomaly" in told) onViolation(describeAnomaly(told.anomaly));
      }).finally(() => soft.removeEventListener("abort", interrupt));
      if (!("driven" in answer))
        throw new Error("a run that was to be written has written nothing");
      const { ops } = await readHistory(join(runDir, "history.jsonl"));
      return { ...answer.driven, load: { ...answer.driven.load, ops } };
    },
    close: () => void end(),
  };
}

function orderOf({
  workload,
  bug,
  seed,
}: Pick<RunRequest, "workload" | "bug" | "seed">): TaskOrder {
  return { seed, task: { workloads: [workload], bug: bug?.id ?? null } };
}
