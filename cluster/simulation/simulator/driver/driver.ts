import { join } from "node:path";
import { readHistory } from "porcupine-ts/node";
import { describeAnomaly } from "../../../run/lifecycle/watch/live-check.ts";
import type { Simulator } from "../../../run/run-request.ts";
import { type DriverResult, headerOf, type RunRequest } from "../../../run/run-request.ts";
import { ThreadPool } from "../worker/thread-pool.ts";
import { capabilities } from "../world/control.ts";

/** All simulated runs of this process share these threads. */
export const threads: ThreadPool = new ThreadPool();

/** Runs a simulation in virtual time. It uses a worker thread, because a run blocks its thread and its signal handlers. */
export function simDriver(): Simulator {
  return {
    name: "sim",
    isSimulated: true,
    supports: ({ kind }) => kind === "program",
    capabilities,
    drive,
    startEarly: () => threads.startEarly(),
    simulate: (run, options) => threads.run(run, { kind: "memory", seed: run.seed, ...options }),
  };
}

/** The same world, paced by the real clock for real processes. Its runs do not repeat, so it cannot run them without files. */
export function realTimeDriver(): Omit<Simulator, "simulate"> {
  const { simulate: _, ...driver } = simDriver();
  // A real process reads the machine's clock, which a simulated clock fault cannot skew.
  const possible = [...capabilities].filter((one) => one !== "clock");
  return { ...driver, name: "process", capabilities: new Set(possible) };
}

async function drive(request: RunRequest): Promise<DriverResult> {
  const { seed, runDir, drainSignal, onProgress, onViolation } = request;
  const interrupted = new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT);
  const interrupt = (): void => void Atomics.store(new Int32Array(interrupted), 0, 1);
  if (drainSignal.aborted) interrupt();
  drainSignal.addEventListener("abort", interrupt, { once: true });
  const job = { kind: "files", seed, runDir, header: headerOf(request), interrupted } as const;
  const driverResult = await threads
    .run(request, job, (event) => {
      if ("progress" in event) onProgress(event.progress);
      else onViolation(describeAnomaly(event.anomaly));
    })
    .finally(() => drainSignal.removeEventListener("abort", interrupt));
  return withHistory(driverResult, runDir);
}

/** Adds the history that the simulation wrote. */
export async function withHistory(
  driverResult: DriverResult,
  runDir: string,
): Promise<DriverResult> {
  const { ops } = await readHistory(join(runDir, "history.jsonl"));
  return { ...driverResult, load: { ...driverResult.load, ops } };
}
