import { promisify } from "node:util";
import type { Cluster } from "../../interfaces/control.ts";
import { type DiskShape, type DiskState, plainDisk } from "../../interfaces/disks.ts";
import type { NodeName } from "../../interfaces/node-env.ts";
import { call, type NodeTrial, query, restart, showsWithinMs } from "./observe-node.ts";

// `doctor` injects each disk fault on a test node, observes its effect and heals it. A shape is the disk's setting, such as full
// or slow.

const slowMs = 300;
/** A `sync` elsewhere on the machine can save an unsynced write at the last moment. */
const powerLossAttempts = 3;

export const diskTrials: readonly NodeTrial[] = [
  ["power-loss", (cluster, node) => tryPowerLoss(cluster, node, "none")],
  ["torn-writes", (cluster, node) => tryPowerLoss(cluster, node, "torn")],
  ["disk", tryFullDisk],
  ["file-system", (cluster, node) => tryStall(cluster, node).then(() => tryDamage(cluster, node))],
  ["wipe", tryWipe],
  [
    "disk-io",
    (cluster, node) => trySlowDisk(cluster, node).then(() => tryErrors(cluster, node, "write")),
  ],
  ["block-device", (cluster, node) => tryErrors(cluster, node, "flush")],
];

async function tryPowerLoss(
  cluster: Cluster,
  node: NodeName,
  survives: "none" | "torn",
): Promise<void> {
  const isTorn = survives === "torn";
  for (let attempts = 0; attempts < powerLossAttempts; attempts++) {
    await call((done) => cluster.control.losePower(node, survives, done));
    const loss = (await probe(cluster, node)).powerLosses.at(-1);
    if (isTorn ? loss?.sectors?.lost : loss?.isUnsyncedLost) return expectRecovery(cluster, node);
  }
  throw new Error(`a power loss discarded no ${isTorn ? "unflushed sector" : "unsynced write"}`);
}

function tryFullDisk(cluster: Cluster, node: NodeName): Promise<void> {
  return withShape(cluster, node, { isFull: true }, async () => {
    if ((await probe(cluster, node)).write !== "full")
      throw new Error("a full disk still accepts writes");
  });
}

function tryStall(cluster: Cluster, node: NodeName): Promise<void> {
  return withShape(cluster, node, { isStalled: true }, async () => {
    if ((await probe(cluster, node)).write !== "blocked")
      throw new Error("a stalled disk still accepts writes");
  });
}

function trySlowDisk(cluster: Cluster, node: NodeName): Promise<void> {
  return withShape(cluster, node, { slowMs }, async () => {
    const startMs = performance.now();
    await expectWrite(cluster, node);
    if (performance.now() - startMs < slowMs)
      throw new Error("a slow disk does not delay an fsync");
  });
}

function tryErrors(cluster: Cluster, node: NodeName, kind: "write" | "flush"): Promise<void> {
  return withShape(cluster, node, { [`${kind}ErrorPermille`]: 1000 }, async () => {
    if (await canWrite(cluster, node))
      throw new Error(`an fsync succeeds although every ${kind} fails`);
  });
}

async function tryDamage(cluster: Cluster, node: NodeName): Promise<void> {
  await expectWrite(cluster, node);
  const damage = { action: "flip", pattern: "log", seed: 1 } as const;
  await call((done) => cluster.control.kill(node, done));
  await call((done) => cluster.control.damageFiles?.(node, damage, done));
  if ((await probe(cluster, node)).damaged.length === 0)
    throw new Error("a file is unchanged after a bit flip");
  await expectRecovery(cluster, node);
}

async function tryWipe(cluster: Cluster, node: NodeName): Promise<void> {
  await expectWrite(cluster, node);
  await call((done) => cluster.control.kill(node, done));
  await call((done) => cluster.control.wipe(node, done));
  const { wipes } = await promisify(cluster.control.counters)(node);
  if (wipes === 0) throw new Error("the data directory is not empty after a wipe");
  await expectRecovery(cluster, node);
}

async function withShape(
  cluster: Cluster,
  node: NodeName,
  shape: Partial<DiskShape>,
  observe: () => Promise<void>,
): Promise<void> {
  try {
    await call((done) => cluster.control.setDisk(node, { ...plainDisk, ...shape }, done));
    await observe();
  } finally {
    await call((done) => cluster.control.setDisk(node, null, done));
  }
  await expectRecovery(cluster, node);
}

async function expectRecovery(cluster: Cluster, node: NodeName): Promise<void> {
  await restart(cluster, node);
  await expectWrite(cluster, node);
}

async function expectWrite(cluster: Cluster, node: NodeName): Promise<void> {
  if (!(await canWrite(cluster, node))) throw new Error(`${node} cannot write to its disk`);
}

function canWrite({ requester }: Cluster, node: NodeName): Promise<boolean> {
  return new Promise((resolve, reject) => {
    requester.request(node, { method: "POST", path: "/", body: null }, showsWithinMs, (outcome) => {
      if (outcome.kind === "response") resolve(outcome.body === true);
      else reject(new Error(`${node} did not respond to a write`));
    });
  });
}

function probe({ control }: Cluster, node: NodeName): Promise<DiskState> {
  if (control.probeDisk === undefined) throw new Error("the driver cannot observe its disks");
  return query((done) => control.probeDisk?.(node, done));
}
