import { setTimeout as sleep } from "node:timers/promises";
import type { Cluster } from "../../interfaces/control.ts";
import type { NodeName } from "../../interfaces/node-env.ts";
import { settingOf } from "../../interfaces/node-settings.ts";
import type { ResourceState } from "../../interfaces/resources.ts";
import { call, type NodeTrial, query, restart, showsWithinMs } from "./observe-node.ts";

// `doctor` sets a CPU limit and a memory limit on a test node, checks that the kernel enforces each, and removes it.

const cpus = 0.05;
const spareBytes = 16 * 2 ** 20;

export const resourceTrials: readonly NodeTrial[] = [
  ["throttle-cpu", tryThrottling],
  ["limit-memory", tryMemoryLimit],
];

async function tryThrottling(cluster: Cluster, node: NodeName): Promise<void> {
  const { set: limitCpu } = settingOf(cluster.control, "throttle-cpu");
  const before = await probe(cluster, node);
  try {
    await call((done) => limitCpu(node, cpus, done));
    const isThrottled = ({ throttledPeriods }: ResourceState) =>
      throttledPeriods > before.throttledPeriods;
    await loadUntil(cluster, node, "/cpu", isThrottled, "the kernel does not throttle a busy node");
  } finally {
    await call((done) => limitCpu(node, null, done));
  }
  if ((await probe(cluster, node)).cpus !== before.cpus)
    throw new Error("a CPU limit stays after it is healed");
}

async function tryMemoryLimit(cluster: Cluster, node: NodeName): Promise<void> {
  const { set: limitMemory } = settingOf(cluster.control, "limit-memory");
  const before = await probe(cluster, node);
  try {
    await call((done) => limitMemory(node, { bytes: before.usedBytes + spareBytes }, done));
    // Under systemd, the engine can miss the OOM event. The node has no other reason to exit.
    const isKilled = ({ isRunning, oomKills }: ResourceState) =>
      !isRunning || oomKills > before.oomKills;
    await loadUntil(
      cluster,
      node,
      "/memory",
      isKilled,
      "the kernel does not kill a node that exceeds its memory limit",
    );
  } finally {
    await call((done) => limitMemory(node, null, done));
  }
  await restart(cluster, node);
  if ((await probe(cluster, node)).limitBytes < before.limitBytes)
    throw new Error("a memory limit stays after it is healed");
}

/** Asks the node to use a resource, until the effect of the limit appears. */
async function loadUntil(
  cluster: Cluster,
  node: NodeName,
  path: string,
  hasEffect: (state: ResourceState) => boolean,
  otherwise: string,
): Promise<void> {
  const untilMs = performance.now() + showsWithinMs;
  do {
    if (performance.now() > untilMs) throw new Error(otherwise);
    await new Promise((resolve) =>
      cluster.requester.request(node, { method: "GET", path }, 1_000, resolve),
    );
    await sleep(20);
  } while (!hasEffect(await probe(cluster, node)));
}

/** Both resources have the same probe. */
function probe(cluster: Cluster, node: NodeName): Promise<ResourceState> {
  return query((done) => settingOf(cluster.control, "limit-memory").probe(node, done));
}
