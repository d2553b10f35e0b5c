import { once } from "node:events";
import { mkdtemp, rename, rm, writeFile } from "node:fs/promises";
import { hostname, tmpdir } from "node:os";
import { join } from "node:path";
import type { Job } from "bullmq";
import { type CampaignRun, outcomeOf } from "../../../reports/campaign/campaign.ts";
import type { DriverName } from "../../interfaces/control.ts";
import { ClusterError } from "../../interfaces/errors.ts";
import { hideSecrets } from "../../interfaces/secrets/secrets.ts";
import { cellNameOf, runLabel } from "../campaign-records.ts";
import type { CampaignRunOptions } from "../plan-campaign.ts";
import { type JobRequest, type JobResult, runJob } from "../run-job.ts";
import { folderMiBMax, keptSeconds, receiveFolder, sendFolder } from "./folders-in-redis.ts";
import { queueError, type Redis } from "./open-redis.ts";
import {
  type ProgressMessage,
  prefix,
  type QueuedRun,
  queueName,
  type Returned,
  writeEnd,
} from "./queued-run.ts";

type WorkerRequest = Pick<JobRequest, "onProgress" | "onNote" | "onError"> & {
  readonly driver: DriverName;
  /** The number of parallel runs. */
  readonly jobs: number;
  /**
   * Prepares this machine for a run whose system files are in `folder`. An error counts as a problem of this machine: the
   * worker exits, and another worker takes the run.
   */
  readonly meansOf: (run: QueuedRun, folder: string) => Promise<CampaignRunOptions>;
  /** Stops taking runs, and finishes those in progress. */
  readonly drainSignal: AbortSignal;
  /** Returns the runs in progress to the queue. */
  readonly abortSignal: AbortSignal;
  readonly onRun: (run: CampaignRun) => void;
  /** After this many milliseconds without a heartbeat, the worker's runs go to other workers. */
  readonly goneAfterMs: number;
};

type QueuedJob = Job<QueuedRun, string>;

/** How many workers may disappear while holding a run before the run counts as failed. */
const vanishedMax = 5;

/** Executes queued runs until `drainSignal` is aborted, and returns their number. Throws if this machine cannot execute runs. */
export async function takeRuns(redis: Redis, request: WorkerRequest): Promise<number> {
  const { bullmq, client, lost } = redis;
  const { drainSignal, abortSignal, goneAfterMs } = request;
  const unable = new AbortController();
  const stop = AbortSignal.any([abortSignal, lost, unable.signal]);
  const state: WorkerState = { client, unable, count: 0 };
  const active = new Set<Promise<unknown>>();
  const execute = async (job: QueuedJob, signal: AbortSignal): Promise<string | null> => {
    const place = await mkdtemp(join(tmpdir(), "whitewater-worker-"));
    const running = processJob(job, place, signal, request, state);
    active.add(running);
    return running.finally(async () => {
      active.delete(running);
      await rm(place, { recursive: true, force: true });
    });
  };
  const worker = new bullmq.Worker<QueuedRun, string>(
    queueName(request.driver),
    async (job, token = "", signal) => {
      const key = await execute(job, signal === undefined ? stop : AbortSignal.any([stop, signal]));
      if (key !== null) return key;
      await job.moveToWait(token);
      throw new bullmq.WaitingError();
    },
    {
      prefix,
      connection: client,
      name: hostname(),
      concurrency: request.jobs,
      lockDuration: goneAfterMs,
      stalledInterval: Math.ceil(goneAfterMs / 3),
      maxStalledCount: vanishedMax,
      removeOnComplete: { age: keptSeconds },
      removeOnFail: { age: keptSeconds },
    },
  );
  // This worker was silent for so long that another worker took these jobs.
  worker.on("lockRenewalFailed", (ids) => {
    for (const id of ids) worker.cancelJob(id);
  });
  worker.on("error", ({ message }) => {
    if (client.status !== "ready") return;
    const isTaken = /lock/i.test(message);
    request.onNote(
      isTaken ? "the queue reassigned a run, because this worker was unresponsive" : message,
    );
  });
  const ending = AbortSignal.any([drainSignal, stop]);
  if (!ending.aborted) await once(ending, "abort");
  // Runs in progress must remove their containers, even if their results cannot be sent.
  await worker.close(lost.aborted);
  await Promise.allSettled(active);
  if (unable.signal.aborted || lost.aborted) throw unable.signal.reason ?? lost.reason;
  return state.count;
}

type WorkerState = {
  readonly client: Redis["client"];
  /** Aborted with an error that keeps this machine from executing any run. */
  readonly unable: AbortController;
  count: number;
};

/** Returns the Redis key of the result, or null if another worker should take the run. */
async function processJob(
  job: QueuedJob,
  place: string,
  stop: AbortSignal,
  request: WorkerRequest,
  state: WorkerState,
): Promise<string | null> {
  const { meansOf, onRun, onProgress, onNote, onError } = request;
  const { client, unable } = state;
  const { cell, isSample, system } = job.data;
  const files = join(place, "system");
  if (system !== undefined && !(await receiveFolder(client, system.key, files))) {
    throw queueError(`the files of ${system.file} are no longer in the queue`);
  }
  const means = await meansOf(job.data, files).catch((error) => unable.abort(error));
  if (means === undefined) return null;
  onNote(`    ${runLabel(cellNameOf(cell), cell.seed)}: started`);
  const { driver } = means;
  const executed = await runJob(
    {
      ...means,
      isSample,
      onProgress,
      onNote,
      onError,
      folder: place,
      runDir: join(place, "run"),
      now: progressReporter(job),
      drainSignal: stop,
      abortSignal: stop,
    },
    cell,
  );
  const { run } = executed;
  onRun(run);
  if (stop.aborted && run.verdict !== "invalid") return null;
  const broken =
    outcomeOf(run) === "environment" && "boot" in driver ? await driver.unavailable() : null;
  if (broken !== null) {
    const message = `this worker cannot execute runs: ${broken}`;
    unable.abort(new ClusterError("E_DOCKER_UNAVAILABLE", message));
    return null;
  }
  state.count++;
  return sendBack(client, place, executed);
}

/** Uploads the result, and returns its Redis key. */
async function sendBack(
  client: Redis["client"],
  place: string,
  { run, error }: JobResult,
): Promise<string> {
  const send = async (returned: Returned, ...entries: string[]): Promise<string | null> => {
    await writeFile(join(place, "played.json"), hideSecrets(JSON.stringify(returned)));
    const what = { folder: place, entries: ["played.json", ...entries] };
    return sendFolder(client, { ...what, mebibytesMax: folderMiBMax });
  };
  const returned = { run, end: writeEnd(error) };
  const key = await send(returned, ...(run.runDir === null ? [] : ["run"]));
  if (key !== null) return key;
  const kept = `${place}-run`;
  await rename(join(place, "run"), kept);
  const leftAt = `${hostname()}, ${kept}`;
  const withoutFolder = { ...returned, run: { ...run, runDir: null }, leftAt };
  return (await send(withoutFolder)) ?? "";
}

/** Reports progress to the campaign, starting with where the run executes. */
function progressReporter(job: QueuedJob): JobRequest["now"] {
  const report = (message: ProgressMessage): void =>
    void job.updateProgress(message).catch(() => undefined);
  report({ begun: hostname() });
  return {
    begin: () => ({
      progress: (progress) => report({ progress }),
      violation: (violation) => report({ violation }),
      end: () => undefined,
    }),
  };
}
