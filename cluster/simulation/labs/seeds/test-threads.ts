import { once, setMaxListeners } from "node:events";
import type { Worker } from "node:worker_threads";
import { startWorker } from "../../../interfaces/utilities/start-worker.ts";
import type { Program } from "../../guests/wasi/wasi-process.ts";
import type { TestJob, TestRun } from "./run-test.ts";

export type TestThreads = {
  /** Rejects as soon as the signal is aborted. */
  run(job: TestJob): Promise<TestRun>;
  close(): Promise<unknown>;
};

/** Starts as many threads as there are parallel runs. They share the program's compiled code. */
export function openTestThreads(program: Program, signal: AbortSignal): TestThreads {
  const all = new Set<Worker>();
  const idle: Worker[] = [];
  setMaxListeners(0, signal);
  return {
    async run(job) {
      const worker =
        idle.pop() ?? startWorker("thread-main", import.meta.url, { workerData: program });
      all.add(worker);
      worker.postMessage(job);
      const [run] = await once(worker, "message", { signal });
      idle.push(worker);
      return run;
    },
    close: () => Promise.all([...all].map((worker) => worker.terminate())),
  };
}
