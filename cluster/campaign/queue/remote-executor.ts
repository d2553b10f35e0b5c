import { readFile, rename, rm } from "node:fs/promises";
import { basename, join, relative } from "node:path";
import type { Job, Queue } from "bullmq";
import { writeReport } from "../../../reports/store/run-folder.ts";
import type { CampaignRun as Cell } from "../../../workloads/src/reader/expand-matrix.ts";
import type { DriverName } from "../../interfaces/control.ts";
import { failedRun, skippedRun, titleOf } from "../campaign-records.ts";
import type { JobRequest, JobResult } from "../run-job.ts";
import { receiveFolder } from "./folders-in-redis.ts";
import { queueError, type Redis } from "./open-redis.ts";
import { prefix, type QueuedRun, queueName, type Returned, readError } from "./queued-run.ts";
import { type WatchedRun, type WatchOptions, watchQueue } from "./watch-queue.ts";

/** The campaign's side of the queue. */
export type RemoteExecutor = {
  /** Queues a run, unless an earlier start already did, and waits for its outcome. */
  execute(request: RemoteRequest, cell: Cell): Promise<JobResult>;
  close(): Promise<void>;
};

type RemoteRequest = Pick<
  JobRequest,
  "folder" | "runDir" | "now" | "isSample" | "abortSignal" | "onProgress" | "onNote" | "onError"
> & {
  /** Why a run that has not started should be skipped; null if it should still run. */
  readonly whyNot: () => string | null;
};

export type QueuedCampaign = WatchOptions & {
  /** Unique to the campaign, and stable across resumes. */
  readonly id: string;
  readonly flags: QueuedRun["flags"];
  /** The files of the system that a cell tests, if it has one. */
  readonly systemOf: (cell: Cell) => QueuedRun["system"];
};

/** Queue events can be missed while Redis is unreachable. */
const pollMs = 20_000;

export async function openRemoteExecutor(
  redis: Redis,
  campaign: QueuedCampaign,
): Promise<RemoteExecutor> {
  const { driver, id, flags, systemOf } = campaign;
  const options = { prefix, connection: redis.client };
  const queue: Queue<QueuedRun, string> = new redis.bullmq.Queue(queueName(driver), options);
  queue.on("error", () => undefined);
  const watch = await watchQueue(redis, campaign);

  async function execute(request: RemoteRequest, cell: Cell): Promise<JobResult> {
    const { runDir, isSample } = request;
    const jobId = `${id}-${basename(runDir)}`;
    const watched = watch.begin(jobId, cell, request);
    const system = systemOf(cell);
    const data = { cell, flags, isSample, ...(system !== undefined && { system }) };
    try {
      for (;;) {
        // BullMQ does not add a job if its id already exists.
        const job = await queue.add(titleOf(cell), data, { jobId });
        const reason = await untilOver(job, request, watched);
        if (reason !== null) return { run: skippedRun(cell, driver, reason) };
        const over = await queue.getJob(jobId);
        const executed =
          over === undefined ? null : await takeResult(redis, over, { ...request, driver });
        await over?.remove();
        // Otherwise the result has expired, because it was not fetched for a week.
        if (executed !== null) return executed;
      }
    } catch (error) {
      throw redis.explain(error);
    } finally {
      watched.end();
    }
  }

  return {
    execute,
    close: async () => {
      await watch.close();
      await queue.close();
    },
  };
}

/** Resolves with null when the run ends, or with the reason for giving up on it. */
async function untilOver(
  job: Job<QueuedRun, string>,
  { whyNot, abortSignal }: RemoteRequest,
  watched: WatchedRun,
): Promise<string | null> {
  for (let polledMs = Number.NEGATIVE_INFINITY; ; await watched.turn()) {
    const reason = whyNot();
    const isDue = watched.takeNews() || performance.now() - polledMs > pollMs;
    if (!isDue && reason === null) continue;
    polledMs = performance.now();
    const state = await job.getState();
    if (state === "completed" || state === "failed" || state === "unknown") return null;
    if (reason === null) continue;
    // A worker may take the job at this moment, in which case it runs.
    const isTakenBack = state === "waiting" && (await removed(job));
    // If the run stays with its worker, the next start picks up the result.
    if (isTakenBack || abortSignal.aborted) return reason;
  }
}

function removed(job: Job<QueuedRun, string>): Promise<boolean> {
  return job.remove().then(
    () => true,
    () => false,
  );
}

/** Receives the run's folder completely or not at all. Null if the result is gone. */
async function takeResult(
  { client }: Redis,
  job: Job<QueuedRun, string>,
  request: RemoteRequest & { readonly driver: DriverName },
): Promise<JobResult | null> {
  const { driver, folder, runDir, onNote, onError } = request;
  const { cell } = job.data;
  if (job.failedReason) {
    const error = queueError(whyFailed(job.failedReason));
    onError(error);
    const run = failedRun(cell, driver, { error, durationMs: 0 });
    return { run, error };
  }
  const key = job.returnvalue;
  const arriving = join(folder, "runs", `.${basename(runDir)}`);
  if (!(await receiveFolder(client, key, arriving))) return null;
  const written = await readFile(join(arriving, "played.json"), "utf8");
  const { run, end, leftAt }: Returned = JSON.parse(written);
  await rm(runDir, { recursive: true, force: true });
  if (run.runDir !== null) await rename(join(arriving, "run"), runDir);
  await rm(arriving, { recursive: true });
  await client.del(key);
  // The commands in the worker's report name its temporary folder. If it cannot be rewritten, it is still readable.
  if (run.runDir !== null && run.verdict === "invalid")
    await writeReport(runDir).catch(() => undefined);
  if (leftAt !== undefined)
    onNote(`the run's folder is too large to transfer, and remains on ${leftAt}`);
  const error = readError(end);
  if (error !== undefined) onError(error);
  const own = run.runDir === null ? null : relative(folder, runDir);
  return { run: { ...run, runDir: own }, error };
}

function whyFailed(reason: string): string {
  if (!/stalled/.test(reason)) return `a worker could not execute the run: ${reason}`;
  return "every worker that took the run stopped responding. Check whether the run exhausts their memory";
}
