import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { models } from "porcupine-ts";
import type { Address, NodeName } from "../interfaces/node-env.ts";
import { projectRoot } from "../interfaces/project.ts";
import { Connections } from "../systems/clients/connections.ts";
import { fillRequest, parseBody } from "../systems/clients/http-messages.ts";
import { queryLeader } from "../systems/clients/query-leader.ts";
import { readSystem } from "../systems/read-system.ts";
import type { RequestOperation, System } from "../systems/system.ts";
import { systemSubject } from "../systems/system-subject.ts";
import { bootHealthy, bootRaftKv, median } from "../testing/raft-kv-cluster.ts";

// Compares acknowledged writes per second of raft-kv and etcd. Each has five nodes in Docker, and every write reaches the
// disks of a majority. The same HTTP client writes to each leader alternately, and each client has its own key.

const rounds = 11;
const sliceMs = 1500;
const warmUpMs = 3000;
const timeoutMs = 5000;

type Store = {
  readonly system: System;
  readonly addresses: Readonly<Record<NodeName, Address>>;
};

const connections = new Connections();
const raftKvSystem = read("cluster/bench/raft-kv.yaml");
const etcdSystem = read("workloads/systems/etcd/system.yaml");
let fresh = 0;

const raftKv = await bootRaftKv("bench-raft-kv", []);
try {
  const etcd = await bootHealthy("bench-etcd", systemSubject(etcdSystem), {});
  try {
    await compare(
      { system: raftKvSystem, addresses: raftKv.cluster.addresses },
      { system: etcdSystem, addresses: etcd.cluster.addresses },
    );
  } finally {
    await etcd.cluster.down();
  }
} finally {
  connections.close();
  await raftKv.cluster.down();
}

function read(file: string): System {
  return readSystem(join(projectRoot, file), new Map(Object.entries(models)));
}

async function compare(ours: Store, theirs: Store): Promise<void> {
  for (const store of [ours, theirs]) await writesPerSecond(store, 32, warmUpMs);
  for (const clients of [32, 1]) {
    const rates: (readonly [number, number])[] = [];
    for (let round = 0; round < rounds; round++) {
      rates.push([
        await writesPerSecond(ours, clients, sliceMs),
        await writesPerSecond(theirs, clients, sliceMs),
      ]);
    }
    const our = median(rates.map(([one]) => one)).toFixed(0);
    const their = median(rates.map(([, other]) => other)).toFixed(0);
    const ratio = median(rates.map(([one, other]) => one / other)).toFixed(2);
    console.log(
      `${clients === 1 ? "1 client" : `${clients} clients`}: raft-kv ${our} acknowledged writes/s, ` +
        `etcd ${their}, ratio ${ratio} (medians of ${rounds})`,
    );
  }
}

async function writesPerSecond(store: Store, clients: number, forMs: number): Promise<number> {
  const leader = await leaderOf(store);
  const startMs = performance.now();
  const counts = await Promise.all(
    Array.from({ length: clients }, () => writeUntil(startMs + forMs, store, leader)),
  );
  const count = counts.reduce((sum, one) => sum + one, 0);
  return (count * 1000) / (performance.now() - startMs);
}

/** Writes sequentially to a dedicated key, and returns the number of acknowledged puts. */
async function writeUntil(endMs: number, store: Store, leader: NodeName): Promise<number> {
  const { client } = store.system;
  const put = client.kind === "http" ? client.operations["put"] : undefined;
  if (put === undefined) throw new Error(`${store.system.name} has no HTTP request for put`);
  let node = leader;
  let acknowledged = 0;
  let key = `bench-${fresh++}`;
  for (let version = 0; performance.now() < endMs; ) {
    if (await isAcknowledged(store, node, put, { node, key, value: "v".repeat(16), version })) {
      acknowledged += 1;
      version += 1;
    } else {
      // The leader has changed, or the key's version is unknown.
      node = await leaderOf(store);
      key = `bench-${fresh++}`;
      version = 0;
    }
  }
  return acknowledged;
}

async function isAcknowledged(
  { addresses }: Store,
  node: NodeName,
  put: RequestOperation,
  values: Readonly<Record<string, unknown>>,
): Promise<boolean> {
  const address = addresses[node];
  if (address === undefined) throw new RangeError(`no node ${node}`);
  const outcome = await connections.exchange(
    node,
    address,
    fillRequest(put, {}, values),
    timeoutMs,
  );
  if (outcome.kind !== "answer" || outcome.status !== 200) return false;
  const { status, headers, text } = outcome;
  return (put.refused?.({ ...values, status, headers, body: parseBody(text) }) ?? null) === null;
}

async function leaderOf({ system, addresses }: Store): Promise<NodeName> {
  for (;;) {
    for (const [node, address] of Object.entries(addresses)) {
      const probe = await queryLeader(system, { connections, node, address, timeoutMs });
      if (probe.kind === "answers" && probe.status.role === "leader") return node;
    }
    await sleep(100);
  }
}
