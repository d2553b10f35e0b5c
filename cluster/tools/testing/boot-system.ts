import type { Cluster, Driver } from "../../interfaces/control.ts";
import type { ClientEnv } from "../../interfaces/node-env.ts";
import type { System } from "../../interfaces/system.ts";
import { nodeNames } from "../../interfaces/topology.ts";
import { createHostClock } from "../../interfaces/utilities/host-clock.ts";
import { untilHealthy } from "../../run/lifecycle/stages/await-health.ts";
import type { SystemFile } from "../../systems/system-file.ts";
import { systemFromFile } from "../../systems/system-from-file.ts";

type Booted = { cluster: Cluster; system: System; env: ClientEnv; down(): Promise<void> };

/** Boots a system with the means for the faults of a default run, and waits until it is healthy. */
export async function bootSystem(systemFile: SystemFile, driver: Driver): Promise<Booted> {
  const system = systemFromFile(systemFile);
  const { signal } = new AbortController();
  const originNs = Number(process.hrtime.bigint());
  const cluster = await driver.boot({
    run: `${systemFile.name}-${process.pid}`,
    systemName: systemFile.name,
    nodes: nodeNames(systemFile.nodesDefault),
    deployment: systemFile.deployment,
    ready: system.ready,
    needs: new Set(["kill", "pause", "cut", "shape-links", "lose-messages"]),
    seed: 1,
    originNs,
    signal,
    onProgress: () => undefined,
  });
  const env = { ...cluster, clock: createHostClock(originNs) };
  const down = (): Promise<void> => {
    system.endClients?.(env);
    return cluster.down();
  };
  try {
    await untilHealthy({ cluster, system, env, signal });
  } catch (error) {
    await down();
    throw error;
  }
  return { cluster, system, env, down };
}
