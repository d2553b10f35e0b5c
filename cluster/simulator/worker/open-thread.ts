import { existsSync } from "node:fs";
import { join } from "node:path";
import { readHistory } from "porcupine-ts/node";
import { ClusterError } from "../../interfaces/errors.ts";
import { describeAnomaly } from "../../run/lifecycle/live-check.ts";
import { headerOf, type RunRequest, type SimulatorThread } from "../../run/run-request.ts";
import type { Job, JobEvent, ResultOf } from "./jobs.ts";
import { isLong, startThread, type Thread } from "./start-thread.ts";
import { stopOnSignals, stoppedError } from "./stopping.ts";

/** Opens a long-lived thread, so that all runs of a campaign reuse the code that it has loaded and compiled. */
export function openThread(abortSignal: AbortSignal): SimulatorThread {
  let thread: Thread | null = null;
  const close = async (): Promise<void> => {
    const closing = thread;
    thread = null;
    await closing?.close();
  };
  async function run<Of extends Job>(
    {
      workload,
      bug,
      drainSignal,
    }: Pick<RunRequest, "workload" | "bug"> & { drainSignal?: AbortSignal },
    job: Of,
    onEvent?: (event: JobEvent) => void,
  ): Promise<ResultOf<Of>> {
    const task = { workloads: [workload], bug: bug?.id ?? null };
    // A thread returns its memory only when it ends.
    const isAlone = isLong(task);
    if (isAlone) await close();
    thread ??= startThread(isAlone);
    const result = thread.run(task, job, onEvent);
    let isStopped = false;
    const cancelStop = stopOnSignals({ drainSignal, abortSignal }, () => {
      isStopped = true;
      void thread?.close();
    });
    try {
      return await result;
    } catch (error) {
      await close();
      if (!isStopped) throw error;
      if (job.kind === "files" && existsSync(join(job.runDir, "history.jsonl"))) {
        throw stoppedError(job.runDir);
      }
      throw new ClusterError("E_INTERRUPTED", "the simulation was stopped without a verdict");
    } finally {
      cancelStop();
      if (isAlone || isStopped) await close();
    }
  }
  return {
    execute: (request) => run(request, { kind: "memory", seed: request.seed }),
    drive: async (request) => {
      const { seed, runDir, drainSignal, onProgress, onViolation } = request;
      const interrupted = new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT);
      const interrupt = (): void => void Atomics.store(new Int32Array(interrupted), 0, 1);
      if (drainSignal.aborted) interrupt();
      drainSignal.addEventListener("abort", interrupt, { once: true });
      const job = { kind: "files", seed, runDir, header: headerOf(request), interrupted } as const;
      const driverResult = await run(request, job, (event) => {
        if ("progress" in event) onProgress(event.progress);
        else onViolation(describeAnomaly(event.anomaly));
      }).finally(() => drainSignal.removeEventListener("abort", interrupt));
      const { ops } = await readHistory(join(runDir, "history.jsonl"));
      return { ...driverResult, load: { ...driverResult.load, ops } };
    },
    close: () => void close(),
  };
}
