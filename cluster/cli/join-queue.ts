import { randomUUID } from "node:crypto";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { selectableDrivers } from "../../reports/drivers.ts";
import type { Campaign } from "../../workloads/src/reader/load-campaign.ts";
import { findPeers, rejectOtherVersions } from "../campaign/queue/find-peers.ts";
import { openRedis, type Redis } from "../campaign/queue/open-redis.ts";
import type { QueuedRun } from "../campaign/queue/queued-run.ts";
import { openRemoteExecutor, type RemoteExecutor } from "../campaign/queue/remote-executor.ts";
import { whyNoWorker } from "../campaign/queue/watch-queue.ts";
import type { Driver, DriverName } from "../interfaces/control.ts";
import { projectVersion } from "../interfaces/utilities/project.ts";
import { typedCommand } from "../run/planning/repeat-command.ts";
import type { WithSystems } from "../run/prepare/with-system.ts";
import { checkDriverName, remoteDriver, workerDriverDefault } from "./choose-driver.ts";
import { sendSystems } from "./send-system.ts";

/** The workers of a queue, for one campaign. */
export type CampaignQueue = {
  /** The workers' driver. */
  readonly driver: Driver;
  /** `folder` is the campaign's folder. */
  open(folder: string): Promise<RemoteExecutor>;
  /** Ends the connection. */
  close(): void;
};

type QueueFlags = QueuedRun["flags"] & { readonly driver: string };

type QueueContext = {
  readonly campaign: Campaign;
  readonly registries: WithSystems;
  readonly onNote: (line: string) => void;
};

/**
 * Connects to the Redis of `--queue`. `--driver auto` waits for the first worker and uses its driver. Throws an `InputError`
 * for an invalid address, and a `ClusterError` if Redis is unreachable or all workers have other versions.
 */
export async function joinQueue(
  url: string,
  { driver: requested, image, base, skipUnsupported = false }: QueueFlags,
  { campaign, registries, onNote }: QueueContext,
): Promise<CampaignQueue> {
  const flags = {
    ...(image !== undefined && { image }),
    ...(base !== undefined && { base }),
    skipUnsupported,
  };
  checkDriverName(requested, flags);
  const redis = await openRedis(url, onNote);
  try {
    const systemOf = await sendSystems(redis, campaign, registries);
    const name = await driverOfWorkers(redis, requested, onNote);
    const command = workerCommand(redis, name);
    return {
      driver: await remoteDriver(name),
      open: (folder) => {
        const id = campaignId(folder);
        return openRemoteExecutor(redis, { driver: name, id, flags, systemOf, command, onNote });
      },
      close: redis.close,
    };
  } catch (error) {
    redis.close();
    throw redis.explain(error);
  }
}

async function driverOfWorkers(
  redis: Redis,
  requested: string,
  onNote: (line: string) => void,
): Promise<DriverName> {
  const driver = requested === "auto" ? null : (requested as DriverName);
  for (let isWarned = false; ; await sleep(1000)) {
    const peers = await findPeers(redis.client);
    rejectOtherVersions(redis, peers, "workers");
    if (driver !== null || peers === null) return driver ?? workerDriverDefault;
    const own = peers.workers.filter(({ version }) => version === projectVersion);
    const found = selectableDrivers.find((name) => own.some((worker) => worker.driver === name));
    if (found !== undefined) return found;
    const command = workerCommand(redis, workerDriverDefault);
    if (!isWarned) onNote(whyNoWorker(peers, { driver, command }) ?? "");
    isWarned = true;
  }
}

/** The command has a placeholder for the password. */
function workerCommand({ address }: Redis, driver: DriverName): string {
  const { shown, hasPassword } = address;
  const url = hasPassword ? shown.replace("//", "//:PASSWORD@") : shown;
  const flags = driver === workerDriverDefault ? [] : ["--driver", driver];
  return typedCommand("worker", "--queue", url, ...flags);
}

/** The id is stored, so that a resumed campaign finds the results that arrived meanwhile. */
function campaignId(folder: string): string {
  const file = join(folder, "queue.json");
  if (!existsSync(file)) writeFileSync(file, `${JSON.stringify({ id: randomUUID() })}\n`);
  return JSON.parse(readFileSync(file, "utf8")).id;
}
