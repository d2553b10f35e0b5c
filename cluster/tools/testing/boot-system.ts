import type { Cluster, Driver } from "../../interfaces/control.ts";
import type { ClientEnv } from "../../interfaces/node-env.ts";
import type { Subject } from "../../interfaces/subject.ts";
import { nodeNames } from "../../interfaces/topology.ts";
import { createHostClock } from "../../interfaces/utilities/host-clock.ts";
import { untilHealthy } from "../../run/lifecycle/stages/await-health.ts";
import type { System } from "../../systems/system.ts";
import { systemSubject } from "../../systems/system-subject.ts";

type Booted = { cluster: Cluster; subject: Subject; env: ClientEnv; down(): Promise<void> };

/** Boots a system with the means for the faults of a default run, and waits until it is healthy. */
export async function bootSystem(system: System, driver: Driver): Promise<Booted> {
  const subject = systemSubject(system);
  const { signal } = new AbortController();
  const originNs = Number(process.hrtime.bigint());
  const cluster = await driver.boot({
    run: `${system.name}-${process.pid}`,
    subject: system.name,
    nodes: nodeNames(system.nodesDefault),
    deployment: system.deployment,
    ready: subject.ready,
    needs: new Set(["kill", "pause", "cut", "shape-links", "lose-messages"]),
    seed: 1,
    originNs,
    signal,
    onProgress: () => undefined,
  });
  const env = { ...cluster, clock: createHostClock(originNs) };
  const down = (): Promise<void> => {
    subject.endClients?.(env);
    return cluster.down();
  };
  try {
    await untilHealthy({ cluster, subject, env, signal });
  } catch (error) {
    await down();
    throw error;
  }
  return { cluster, subject, env, down };
}
