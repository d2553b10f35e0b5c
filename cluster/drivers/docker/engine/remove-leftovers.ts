import { setTimeout as sleep } from "node:timers/promises";
import type { ContainerInfo } from "dockerode";
import { type Leftover, removeAbandoned } from "../../leftover.ts";
import {
  bootLabel,
  isKeptName,
  type Labels,
  nodeLabel,
  parseOwner,
  runLabel,
} from "../../run-labels.ts";
import { currentOwner, judgeOwner, processStartTime } from "../../run-owner.ts";
import { parseDiskRecord } from "../disk/disk-labels.ts";
import { removeDevices, thawDisks } from "../disk/release-disks.ts";
import type { Engine } from "./engine.ts";
import { accepting, statusOf } from "./engine-error.ts";
import { leaveNetwork } from "./own-container.ts";

/**
 * Removes the resources of runs whose orchestrator is certainly gone, and reports those whose owner is undecidable.
 *
 * Never touches resources of a live orchestrator, resources that a run kept on purpose, or anything without our label.
 */
export async function removeLeftovers(
  engine: Engine,
  onProgress: (line: string) => void,
): Promise<void> {
  const leftovers = await findLeftovers(engine);
  for (const { run } of leftovers.filter(({ state }) => state === "undecidable")) {
    onProgress(
      `keeping the containers of run ${run}, which may still be running on another host. To remove them: ` +
        `whitewater clean ${run}`,
    );
  }
  await removeAbandoned(leftovers, onProgress);
}

/** Everything in the engine that has our label, by boot. */
export async function findLeftovers(engine: Engine): Promise<Leftover[]> {
  const filters = { label: [bootLabel] };
  const [containers, networks, volumes] = await Promise.all([
    engine.listContainers({ all: true, filters }),
    engine.listNetworks({ filters }),
    engine.listVolumes({ filters }),
  ]);
  const byBoot = new Map<string, Labels>();
  for (const { Labels: labels } of [...containers, ...networks, ...(volumes.Volumes ?? [])]) {
    const boot = labels?.[bootLabel];
    if (boot !== undefined && labels !== undefined) byBoot.set(boot, labels);
  }
  const self = currentOwner();
  const judged = [...byBoot].map(([boot, labels]) => {
    const owner = parseOwner(labels);
    return { boot, labels, pid: owner.pid, fate: judgeOwner(owner, self, processStartTime) };
  });
  // Check this last: an orchestrator that is gone by now has already marked any nodes that it keeps.
  const kept = await findKept(engine);
  return judged.map(({ boot, labels, pid, fate }) => ({
    run: labels[runLabel] ?? "",
    state: kept.has(boot) ? "kept" : fate,
    pid,
    remove: () => removeBoot(engine, boot),
  }));
}

async function findKept(engine: Engine): Promise<ReadonlySet<string | undefined>> {
  const containers = await engine.listContainers({ all: true, filters: { label: [bootLabel] } });
  const kept = containers.filter(({ Names: names }) => names.some(isKeptName));
  return new Set(kept.map(({ Labels: labels }) => labels[bootLabel]));
}

/** Removes all containers, networks, volumes and loop devices of one boot, and returns the errors. Idempotent. */
export async function removeBoot(engine: Engine, boot: string): Promise<unknown[]> {
  const filters = { label: [`${bootLabel}=${boot}`] };
  const errors: unknown[] = [];
  const keep = (error: unknown): void => {
    errors.push(error);
  };
  async function removeEach<Item>(
    list: Promise<readonly Item[]> | readonly Item[],
    remove: (item: Item) => Promise<unknown>,
  ): Promise<void> {
    const items = await list;
    await Promise.all(items.map((item) => patiently(() => remove(item)).catch(keep)));
  }

  const listVolumes = async () => (await engine.listVolumes({ filters })).Volumes ?? [];
  const marked = await listVolumes().catch((error) => {
    keep(error);
    return [];
  });
  const disks = marked.flatMap(({ Labels: labels }) => parseDiskRecord(labels) ?? []);
  // A container that the cleanup starts belongs to the same boot, in case the cleanup is killed too.
  const labels = marked[0]?.Labels ?? {};
  await thawDisks(engine, disks, labels);
  const removeContainer = ({ Id }: ContainerInfo): Promise<void> =>
    // 409: another process is removing it.
    accepting([409], engine.getContainer(Id).remove({ force: true, v: true }));
  const containers = await engine.listContainers({ all: true, filters }).catch((error) => {
    keep(error);
    return [];
  });
  // Podman keeps a holder as long as its node is there.
  const isNode = ({ Labels: labels }: ContainerInfo): boolean => nodeLabel in labels;
  await removeEach(containers.filter(isNode), removeContainer);
  await removeEach(
    containers.filter((container) => !isNode(container)),
    removeContainer,
  );
  // If a device stays, so must the volume that names it.
  const volumes = removeDevices(engine, disks, labels).then(listVolumes);
  await Promise.all([
    removeEach(volumes, ({ Name }) => engine.getVolume(Name).remove()).catch(keep),
    removeEach(engine.listNetworks({ filters }), async ({ Id }) => {
      await leaveNetwork(engine, Id);
      await engine.getNetwork(Id).remove();
    }).catch(keep),
  ]);
  return errors;
}

/** Containers that another process is removing keep networks (403) and volumes (409) busy for a moment. */
async function patiently(remove: () => Promise<unknown>): Promise<void> {
  for (let attempts = 0; ; attempts++) {
    try {
      await accepting([404], remove());
      return;
    } catch (error) {
      const status = statusOf(error);
      if (attempts === 20 || (status !== 403 && status !== 409)) throw error;
      await sleep(100);
    }
  }
}
