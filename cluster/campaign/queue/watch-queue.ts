import type { RunWatch } from "../../../reports/campaign/files/status-file.ts";
import type { CampaignRun as Cell } from "../../../workloads/src/reader/expand-matrix.ts";
import type { DriverName } from "../../interfaces/control.ts";
import { projectVersion } from "../../interfaces/utilities/project.ts";
import { cellNameOf } from "../campaign-records.ts";
import type { JobRequest } from "../run-job.ts";
import { findPeers, otherVersions, type Peers } from "./find-peers.ts";
import type { Redis } from "./open-redis.ts";
import { type ProgressMessage, prefix, queueName } from "./queued-run.ts";

/** A run that is queued or in progress. */
export type WatchedRun = {
  /** Whether it may have ended since the last call. */
  takeNews(): boolean;
  /** Resolves on the next event, or after a second at the latest. */
  turn(): Promise<void>;
  end(): void;
};

export type QueueWatch = {
  begin(jobId: string, cell: Cell, listener: RunListener): WatchedRun;
  close(): Promise<void>;
};

export type WatchOptions = {
  readonly driver: DriverName;
  /** The command that starts a worker. */
  readonly command: string;
  readonly onNote: (line: string) => void;
};

type RunListener = Pick<JobRequest, "now" | "onProgress" | "onNote">;
type JobListener = { onMessage(message: ProgressMessage): void; over(): void };

const turnMs = 1000;
const findEveryMs = 2000;

/** Follows the progress of a campaign's runs, and warns when no worker takes them. */
export async function watchQueue(redis: Redis, campaign: WatchOptions): Promise<QueueWatch> {
  const listeners = new Map<string, JobListener>();
  const options = { prefix, connection: redis.client };
  const events = new redis.bullmq.QueueEvents(queueName(campaign.driver), options);
  events.on("error", () => undefined);
  events.on("progress", ({ jobId, data }) =>
    listeners.get(jobId)?.onMessage(data as ProgressMessage),
  );
  events.on("completed", ({ jobId }) => listeners.get(jobId)?.over());
  events.on("failed", ({ jobId }) => listeners.get(jobId)?.over());
  await events.waitUntilReady();

  let missing: string | null = null;
  const checkWorkers = async (): Promise<void> => {
    const peers = listeners.size === 0 ? null : await findPeers(redis.client).catch(() => null);
    if (peers === null) return;
    const why = whyNoWorker(peers, campaign);
    if (why !== missing) campaign.onNote(why ?? "a worker is available");
    missing = why;
  };
  const timer = setInterval(checkWorkers, findEveryMs);
  return {
    begin: (jobId, cell, listener) => {
      const run = watchRun(cell, campaign.driver, listener);
      listeners.set(jobId, run);
      return {
        ...run,
        end: () => {
          listeners.delete(jobId);
          run.end();
        },
      };
    },
    close: () => {
      clearInterval(timer);
      return events.close();
    },
  };
}

function watchRun(
  cell: Cell,
  driver: DriverName,
  { now, onProgress, onNote }: RunListener,
): WatchedRun & JobListener {
  let isNews = true;
  let wake = (): void => undefined;
  let watch: RunWatch | null = null;
  return {
    takeNews: () => {
      const was = isNews;
      isNews = false;
      return was;
    },
    turn: () =>
      new Promise((resolve) => {
        const timer = setTimeout(resolve, isNews ? 0 : turnMs);
        wake = () => {
          clearTimeout(timer);
          resolve();
        };
      }),
    over: () => {
      isNews = true;
      wake();
    },
    onMessage: (message) => {
      if ("begun" in message) {
        onNote(`started on ${message.begun}`);
        watch?.end();
        const { seed, workload } = cell;
        watch = now.begin({ ...cellNameOf(cell), seed, driver, loadMs: workload.durationMs });
      } else if ("progress" in message) {
        watch?.progress(message.progress);
        onProgress(message.progress);
      } else {
        watch?.violation(message.violation);
        onProgress(message.violation);
      }
    },
    end: () => watch?.end(),
  };
}

/** Null if a worker for this driver is connected. */
export function whyNoWorker(
  { workers }: Peers,
  { driver, command }: { readonly driver: DriverName | null; readonly command: string },
): string | null {
  const own = workers.filter(({ version }) => version === projectVersion);
  if (own.some((worker) => driver === null || worker.driver === driver)) return null;
  const drivers = [...new Set(own.map((worker) => worker.driver))].join(", ");
  const versions = otherVersions(workers);
  const why =
    versions !== null
      ? `The connected workers use Whitewater ${versions}, but this campaign uses ${projectVersion}. `
      : drivers !== ""
        ? `The connected workers use --driver ${drivers}, but this campaign uses ${driver}. `
        : "";
  return `No worker is available. ${why}Start a worker with: ${command}`;
}
