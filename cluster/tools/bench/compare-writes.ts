import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { models } from "porcupine-ts";
import { median } from "../../../reports/median.ts";
import type { Address, NodeName } from "../../interfaces/node-env.ts";
import { projectRoot } from "../../interfaces/utilities/project.ts";
import { Connections } from "../../systems/clients/connections.ts";
import { fillRequest, parseBody } from "../../systems/clients/http-messages.ts";
import { queryLeader } from "../../systems/clients/query-leader.ts";
import { readSystem } from "../../systems/read-system.ts";
import type { RequestOperation, SystemFile } from "../../systems/system-file.ts";

const rounds = 11;
const sliceMs = 1500;
const warmUpMs = 3000;
const timeoutMs = 5000;

export type Store = {
  readonly name: string;
  readonly system: SystemFile;
  readonly addresses: Readonly<Record<NodeName, Address>>;
};

const connections = new Connections();
let fresh = 0;

export function readProjectSystem(file: string): SystemFile {
  return readSystem(join(projectRoot, file), new Map(Object.entries(models)));
}

/**
 * Prints the acknowledged writes per second of two stores, and their ratio. The same HTTP client writes to each leader
 * alternately, and each client has its own key.
 */
export async function compareWrites(ours: Store, theirs: Store): Promise<void> {
  try {
    for (const store of [ours, theirs]) await writesPerSecond(store, 32, warmUpMs);
    for (const clients of [32, 1]) await compareWith(clients, ours, theirs);
  } finally {
    connections.close();
  }
}

async function compareWith(clients: number, ours: Store, theirs: Store): Promise<void> {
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
    `${clients === 1 ? "1 client" : `${clients} clients`}: ${ours.name} ${our} acknowledged writes/s, ` +
      `${theirs.name} ${their}, ratio ${ratio} (medians of ${rounds})`,
  );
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
  for (let version = 0; performance.now() < endMs;) {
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
  return !put.refused?.({ ...values, status, headers, body: parseBody(text) });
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
