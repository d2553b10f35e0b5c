import { setFlagsFromString } from "node:v8";
import { Worker } from "node:worker_threads";
import type { SimTask } from "../sim-plan.ts";

/**
 * Half of a thread's young generation: two runs of the default workload leave less garbage, of which
 * next to nothing is in use when it is looked at. The engine's own choice begins at 1 MB and grows only
 * with what survives, so it collects ten times as often in the middle of runs.
 */
const semiSpaceMegabytes = 64;
/** A long run needs the memory for its history. */
const longSemiSpaceMegabytes = 16;
const longRunMs = 300_000;

/** Whether a run needs so much memory that it gets a thread of its own. */
export function isLong({ workloads }: SimTask): boolean {
  return workloads.some(({ durationMs }) => durationMs > longRunMs);
}

/** Starts `worker.ts` on a thread of its own: in a build, packed into one file. */
export function startWorker(
  workerData: SimTask,
  isForLongRun: boolean = isLong(workerData),
): Worker {
  const megabytes = isForLongRun ? longSemiSpaceMegabytes : semiSpaceMegabytes;
  // Heard by heaps that begin after this; `resourceLimits` set no lower bound.
  setFlagsFromString(`--max-semi-space-size=${megabytes}`);
  setFlagsFromString(`--min-semi-space-size=${megabytes}`);
  // By default V8 lets the heap grow to four times its live size before it collects.
  if (isForLongRun) setFlagsFromString("--heap-growing-percent=20");
  // Machine code without optimization from the first call on: the optimizer has seen enough only after
  // tens of runs, and the interpreter plays an eighth fewer virtual seconds in the first sixty.
  setFlagsFromString("--always-sparkplug");
  if (!import.meta.url.endsWith(".ts")) {
    return new Worker(new URL("./worker.bundle.js", import.meta.url), { workerData });
  }
  // A worker does not always inherit the loader of its parent (not under tap), so it loads it itself.
  const loader = JSON.stringify(import.meta.resolve("tsx/esm/api"));
  const entry = JSON.stringify(new URL("./worker.ts", import.meta.url).href);
  const script = `import(${loader}).then(({ tsImport }) => tsImport(${entry}, ${entry}))`;
  return new Worker(script, { eval: true, workerData });
}
