import { setFlagsFromString } from "node:v8";
import { SHARE_ENV, Worker, type WorkerOptions } from "node:worker_threads";
import type { SimTask } from "../sim-plan.ts";
import type { FromWorker, Job, JobEvent, ResultOf, ToWorker } from "./jobs.ts";
import { threadError } from "./stopping.ts";

/**
 * A worker thread that runs one job at a time. A run blocks its thread, so on the main thread it would block signal handlers.
 * Between jobs, it does not keep the process alive.
 */
export type Thread = {
  /** Rejects if the thread fails or is closed before the job is done. */
  run<Of extends Job>(
    task: SimTask,
    job: Of,
    onEvent?: (event: JobEvent) => void,
  ): Promise<ResultOf<Of>>;
  /** Abandons the job. */
  close(): Promise<unknown>;
};

type Pending = {
  readonly onEvent: ((event: JobEvent) => void) | undefined;
  resolve(result: ResultOf<Job>): void;
  reject(error: unknown): void;
};

/**
 * Half of a thread's young generation. Two runs of the default workload produce less garbage than this, and almost none of it
 * is still live at a collection. V8's default starts at 1 MB and grows only with surviving objects, so it collects ten times
 * as often in the middle of runs.
 */
const semiSpaceMegabytes = 64;
/** A long run needs the memory for its history. */
const longSemiSpaceMegabytes = 16;

export function startThread(isForLongRun: boolean): Thread {
  const worker = startWorker(isForLongRun);
  let pending: Pending | undefined;
  let lastTask: SimTask | null = null;
  let failure: unknown = null;
  let isClosed = false;
  const fail = (error: unknown): void => {
    failure ??= error;
    pending?.reject(failure);
  };
  worker.on("message", (message: FromWorker) => {
    if ("result" in message) {
      // A result can arrive during `close`, whose caller waits for the exit.
      if (!isClosed) worker.unref();
      return pending?.resolve(message.result);
    }
    try {
      pending?.onEvent?.(message);
    } catch (error) {
      fail(error);
    }
  });
  worker.on("error", (error) => fail(threadError(error)));
  worker.on("exit", (code) => fail(new Error(`a simulator thread exited with code ${code}`)));
  worker.unref();
  return {
    run: (task, job, onEvent) =>
      new Promise((resolve, reject) => {
        if (failure !== null) return reject(failure);
        worker.postMessage({ job, task: task === lastTask ? null : task } satisfies ToWorker);
        lastTask = task;
        pending = { onEvent, resolve: resolve as Pending["resolve"], reject };
        worker.ref();
      }),
    close: () => {
      isClosed = true;
      return worker.terminate();
    },
  };
}

/** Starts `worker.ts` on a new thread. In a build, the worker is bundled into one file. */
function startWorker(isForLongRun: boolean): Worker {
  const megabytes = isForLongRun ? longSemiSpaceMegabytes : semiSpaceMegabytes;
  // These flags apply to heaps that are created afterwards. `resourceLimits` cannot set a minimum size.
  setFlagsFromString(`--max-semi-space-size=${megabytes}`);
  setFlagsFromString(`--min-semi-space-size=${megabytes}`);
  // By default V8 lets the heap grow to four times its live size before it collects.
  if (isForLongRun) setFlagsFromString("--heap-growing-percent=20");
  // Compile to baseline machine code at the first call. The optimizer needs tens of runs to warm up, and the interpreter
  // simulates an eighth fewer virtual seconds in the first sixty.
  setFlagsFromString("--always-sparkplug");
  if (!import.meta.url.endsWith(".ts")) {
    // The bundle does not need the loaders of the program that calls `run()`.
    const options = { env: SHARE_ENV, execArgv: [] } satisfies WorkerOptions;
    return new Worker(new URL("./worker.bundle.js", import.meta.url), options);
  }
  // Only a checkout runs from the sources. A thread does not always inherit a loader, so it gets that of the tests.
  const loader = new URL("../../../../.ci/typescript.mjs", import.meta.url);
  const execArgv = [`--import=${loader}`, "--conditions=porcupine-source"];
  return new Worker(new URL("./worker.ts", import.meta.url), { env: SHARE_ENV, execArgv });
}
