import { promisify } from "node:util";
import { median } from "../../../reports/median.ts";
import type { Done } from "../../interfaces/control.ts";
import type { NodeName } from "../../interfaces/node-env.ts";
import { untilHealthy } from "../../run/lifecycle/stages/await-health.ts";
import { systemFromFile } from "../../systems/system-from-file.ts";
import { bootHealthy } from "../testing/raft-kv-cluster.ts";
import { compareWrites, readProjectSystem } from "./compare-writes.ts";

// Measures what disk faults cost, with two etcd clusters of three nodes. One has plain directories, and the other has the file
// systems that a power loss needs.

const rounds = 11;
const nodes = ["n1", "n2", "n3"];
const systemFile = readProjectSystem("workloads/systems/etcd/system.yaml");
const system = systemFromFile(systemFile);

type Booted = Awaited<ReturnType<typeof bootHealthy>>;

const plain = await bootHealthy("bench-plain", system, { nodes, needs: ["kill"] });
try {
  const onDisks = await bootHealthy("bench-disks", system, { nodes, needs: ["power-loss"] });
  try {
    await onDisks.cluster.syncDisks?.();
    await comparePowerLoss(onDisks);
    console.log("etcd's write throughput (target: a ratio of at least 0.70)");
    await compareWrites(
      { name: "loop device", system: systemFile, addresses: onDisks.cluster.addresses },
      { name: "plain directory", system: systemFile, addresses: plain.cluster.addresses },
    );
  } finally {
    await onDisks.cluster.down();
  }
} finally {
  await plain.cluster.down();
}

async function comparePowerLoss(onDisks: Booted): Promise<void> {
  const { losePower, counters } = onDisks.cluster.control;
  const times: (readonly [killMs: number, lossMs: number])[] = [];
  for (let round = 0; round < rounds; round++) {
    times.push([
      await restartMs(plain, plain.cluster.control.kill),
      await restartMs(onDisks, (node, done) => losePower(node, "none", done)),
    ]);
  }
  const counts = await Promise.all(nodes.map((node) => promisify(counters)(node)));
  const proven = counts.reduce((sum, { powerLosses }) => sum + powerLosses, 0);
  const medianOf = (pick: (pair: (typeof times)[number]) => number): string =>
    median(times.map(pick)).toFixed(0);
  console.log(
    `a power loss of three nodes adds ${medianOf(([kill, loss]) => loss - kill)} ms (target: at most 2000): ` +
      `kill and restart ${medianOf(([kill]) => kill)} ms, power loss and restart ${medianOf(([, loss]) => loss)} ms ` +
      `(medians of ${rounds}; ${proven} of ${rounds * nodes.length} power losses verified)`,
  );
}

/** The time from the stop of all nodes until their processes exist again. The store's own recovery is not included. */
async function restartMs(
  { cluster, env }: Booted,
  stop: (node: NodeName, done: Done) => void,
): Promise<number> {
  const onAll = (act: typeof stop) => Promise.all(nodes.map((node) => promisify(act)(node)));
  const startMs = performance.now();
  await onAll(stop);
  await onAll(cluster.control.start);
  const tookMs = performance.now() - startMs;
  const { signal } = new AbortController();
  const [exit] = await untilHealthy({ cluster, system, env, withinMs: 60_000, signal });
  if (exit !== undefined) throw new Error(`${exit.node} did not restart: ${exit.reason}`);
  return tookMs;
}
