import { setMaxListeners } from "node:events";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Worker } from "node:worker_threads";
import type { RunWatch } from "../../reports/campaign/files/status-file.ts";
import { driverTraits } from "../../reports/drivers.ts";
import { registriesOf } from "../campaign/plan-campaign.ts";
import { type JobRequest, type JobResult, runJob } from "../campaign/run-job.ts";
import { projectRoot } from "../interfaces/utilities/project.ts";
import { startWorker } from "../interfaces/utilities/start-worker.ts";
import type { NamedFile } from "../run/prepare/named-file.ts";
import type { Calls, ThreadJob } from "./job-thread.ts";

/**
 * Executes each run in Docker on a thread that has no other run at that time. On a shared thread, one run's check or report would
 * stall the clients of all others.
 */
export function jobThreads(campaign: NamedFile): typeof runJob {
  const idle: Worker[] = [];
  const bundle = pathToFileURL(join(projectRoot, "dist/command/main.js")).href;
  return async (request, cell) => {
    const { driver, folder, runDir, flags, drainSignal, abortSignal } = request;
    if (!("boot" in driver) || !driverTraits(driver.name).usesDocker) return runJob(request, cell);
    const thread = idle.pop() ?? startWorker("job-thread", bundle, { workerData: campaign });
    const system = registriesOf(cell, request.registries).systems.get(cell.workload.subject);
    const [text, mayStop] = [system?.source?.text, request.shouldStop !== undefined];
    const job: ThreadJob = { cell, folder, runDir, flags, text, mayStop, missing: driver.missing };
    const signal = (): void =>
      thread.postMessage({ drain: drainSignal.aborted, abort: abortSignal.aborted });
    setMaxListeners(0, drainSignal, abortSignal);
    for (const one of [drainSignal, abortSignal]) one.addEventListener("abort", signal);
    signal();
    const executed = await serve(thread, job, request).finally(() => {
      for (const one of [drainSignal, abortSignal]) one.removeEventListener("abort", signal);
    });
    thread.removeAllListeners("message").removeAllListeners("error").unref();
    idle.push(thread);
    if (executed !== null) return executed;
    request.onNote("the files have changed since the campaign began; it keeps using the originals");
    return runJob(request, cell);
  };
}

function serve(thread: Worker, job: ThreadJob, request: JobRequest): Promise<JobResult | null> {
  return new Promise((resolve, reject) => {
    let watch: RunWatch | undefined;
    const calls: Calls = {
      ...request,
      begin: (run) => (watch = request.now.begin(run)),
      progress: (line) => watch?.progress(line),
      violation: (line) => watch?.violation(line),
      end: () => watch?.end(),
      shouldStop: () => thread.postMessage({ stops: request.shouldStop?.() }),
      done: (run, error) => resolve(run && { run, ...(error && { error }) }),
    };
    thread.on("message", ({ name, args }) => Reflect.get(calls, name)?.(...args));
    thread.on("error", reject);
    thread.ref();
    thread.postMessage(job);
  });
}
