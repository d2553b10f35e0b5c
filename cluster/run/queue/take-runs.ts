import { mkdtemp, rename, rm, writeFile } from "node:fs/promises";
import { hostname, tmpdir } from "node:os";
import { join } from "node:path";
import type { Job } from "bullmq";
import { type CampaignRun, outcomeOf } from "../../../reports/campaign/campaign.ts";
import type { NowWriter } from "../../../reports/campaign/files/now.ts";
import type { DriverName } from "../../interfaces/control.ts";
import { ClusterError } from "../../interfaces/errors.ts";
import { hideSecrets } from "../../interfaces/secrets.ts";
import { cellNameOf, runLabel } from "../campaign/campaign-records.ts";
import type { CampaignMeans } from "../campaign/plan-campaign.ts";
import { type PlayedCell, playCell } from "../campaign/play-cell.ts";
import type { SimulatorThread } from "../run-request.ts";
import { folderMiBMax, keptSeconds, receiveFolder, sendFolder } from "./folders-in-redis.ts";
import { queueError, type Redis } from "./open-redis.ts";
import {
  prefix,
  type QueuedRun,
  queueName,
  type Returned,
  type Told,
  writeEnd,
} from "./queued-run.ts";

export type WorkerRequest = {
  readonly driver: DriverName;
  /** The number of parallel runs. */
  readonly jobs: number;
  /**
   * Prepares this machine for a run whose system files are in `folder`. An error counts as a problem of this machine: the
   * worker exits, and another worker takes the run.
   */
  readonly meansOf: (run: QueuedRun, folder: string) => Promise<CampaignMeans>;
  /** Stops taking runs, and finishes those in progress. */
  readonly soft: AbortSignal;
  /** Returns the runs in progress to the queue. */
  readonly hard: AbortSignal;
  readonly onProgress: (line: string) => void;
  readonly onNote: (line: string) => void;
  readonly onRun: (run: CampaignRun) => void;
  readonly onError: (error: unknown) => void;
  /** After this many milliseconds without a heartbeat, the worker's runs go to other workers. */
  readonly goneAfterMs: number;
};

type QueuedJob = Job<QueuedRun, string>;

/** How many workers may disappear while holding a run before the run counts as failed. */
const vanishedMax = 5;

/** Executes queued runs until `soft` is aborted, and returns their number. Throws if this machine cannot execute runs. */
export async function takeRuns(redis: Redis, request: WorkerRequest): Promise<number> {
  const { bullmq, client, lost } = redis;
  const { soft, hard, goneAfterMs } = request;
  const unable = new AbortController();
  const stop = AbortSignal.any([hard, lost, unable.signal]);
  const player = new Player(redis, request, (error) => unable.abort(error));
  const worker = new bullmq.Worker<QueuedRun, string>(
    queueName(request.driver),
    async (job, token = "", signal) => {
      const key = await player.play(
        job,
        signal === undefined ? stop : AbortSignal.any([stop, signal]),
      );
      if (key !== null) return key;
      await job.moveToWait(token);
      throw new bullmq.WaitingError();
    },
    {
      ...{ prefix, connection: client, name: hostname(), concurrency: request.jobs },
      ...{ lockDuration: goneAfterMs, stalledInterval: Math.ceil(goneAfterMs / 3) },
      ...{ maxStalledCount: vanishedMax },
      ...{ removeOnComplete: { age: keptSeconds }, removeOnFail: { age: keptSeconds } },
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
  const ending = AbortSignal.any([soft, stop]);
  if (!ending.aborted) {
    await new Promise((resolve) => ending.addEventListener("abort", resolve, { once: true }));
  }
  // Runs in progress must remove their containers, even if their results cannot be sent.
  await worker.close(lost.aborted);
  await player.close();
  if (unable.signal.aborted || lost.aborted) throw unable.signal.reason ?? lost.reason;
  return player.count;
}

/** Executes the jobs from the queue, several at a time. */
class Player {
  count = 0;
  readonly #redis: Redis;
  readonly #request: WorkerRequest;
  readonly #end: (error: unknown) => void;
  readonly #going = new Set<Promise<unknown>>();
  readonly #idle: SimulatorThread[] = [];

  /** `end` receives an error that keeps this machine from executing any run. */
  constructor(redis: Redis, request: WorkerRequest, end: (error: unknown) => void) {
    this.#redis = redis;
    this.#request = request;
    this.#end = end;
  }

  /** Returns the Redis key of the result, or null if another worker should take the run. */
  async play(job: QueuedJob, stop: AbortSignal): Promise<string | null> {
    const place = await mkdtemp(join(tmpdir(), "whitewater-worker-"));
    const playing = this.#playIn(place, job, stop);
    this.#going.add(playing);
    return playing.finally(async () => {
      this.#going.delete(playing);
      await rm(place, { recursive: true, force: true });
    });
  }

  async close(): Promise<void> {
    await Promise.allSettled(this.#going);
    for (const thread of this.#idle) thread.close();
  }

  async #playIn(place: string, job: QueuedJob, stop: AbortSignal): Promise<string | null> {
    const { meansOf, onNote } = this.#request;
    const { cell, isSample, system } = job.data;
    const files = join(place, "system");
    if (system !== undefined && !(await receiveFolder(this.#redis.client, system.key, files))) {
      throw queueError(`the files of ${system.file} are no longer in the queue`);
    }
    const means = await meansOf(job.data, files).catch(this.#end);
    if (means === undefined) return null;
    onNote(`    ${runLabel(cellNameOf(cell), cell.seed)}: started`);
    const { driver } = means;
    const thread =
      "openThread" in driver ? (this.#idle.pop() ?? driver.openThread(this.#request.hard)) : null;
    const { onProgress, onError } = this.#request;
    const played = await playCell(
      {
        ...{ ...means, thread, isSample, onProgress, onNote, onError },
        ...{ folder: place, runDir: join(place, "run"), now: tellerOf(job) },
        ...{ soft: stop, hard: stop },
      },
      cell,
    );
    if (thread !== null) this.#idle.push(thread);
    const { run } = played;
    this.#request.onRun(run);
    if (stop.aborted && run.verdict !== "invalid") return null;
    const broken =
      outcomeOf(run) === "environment" && "boot" in driver ? await driver.unavailable() : null;
    if (broken !== null) {
      this.#end(
        new ClusterError("E_DOCKER_UNAVAILABLE", `this worker cannot execute runs: ${broken}`),
      );
      return null;
    }
    this.count++;
    return this.#sendBack(place, played);
  }

  /** Uploads the result, and returns its Redis key. */
  async #sendBack(place: string, { run, end }: PlayedCell): Promise<string> {
    const send = async (returned: Returned, ...entries: string[]): Promise<string | null> => {
      await writeFile(join(place, "played.json"), hideSecrets(JSON.stringify(returned)));
      const what = { folder: place, entries: ["played.json", ...entries] };
      return sendFolder(this.#redis.client, { ...what, mebibytesMax: folderMiBMax });
    };
    const returned = { run, end: writeEnd(end) };
    const key = await send(returned, ...(run.runDir === null ? [] : ["run"]));
    if (key !== null) return key;
    const kept = `${place}-run`;
    await rename(join(place, "run"), kept);
    const leftAt = `${hostname()}, ${kept}`;
    const withoutFolder = { ...returned, run: { ...run, runDir: null }, leftAt };
    return (await send(withoutFolder)) ?? "";
  }
}

/** Reports progress to the campaign, starting with where the run executes. */
function tellerOf(job: QueuedJob): NowWriter {
  const tell = (told: Told): void => void job.updateProgress(told).catch(() => undefined);
  tell({ begun: hostname() });
  return {
    begin: () => ({
      progress: (progress) => tell({ progress }),
      violation: (violation) => tell({ violation }),
      end: () => undefined,
    }),
    done: () => undefined,
    close: () => undefined,
  };
}
