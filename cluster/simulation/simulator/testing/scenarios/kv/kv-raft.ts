import type { NodeName } from "../../../../../interfaces/node-env.ts";
import { program } from "../../../../built-in/raft-kv/program.ts";
import { system } from "../../../../built-in/raft-kv/system.ts";
import type { Scenario } from "../scenario.ts";
import { KvLab, type LabClient } from "./kv-lab.ts";
import { checkCounts, PutLoop, stopLoops } from "./put-loop.ts";

/** One run of the lab's generic tester. */
export type Mix = {
  readonly clients: number;
  readonly servers: number;
  readonly isUnreliable?: boolean;
  readonly crashes?: boolean;
  readonly partitions?: boolean;
  readonly hasRandomKeys?: boolean;
  /** If omitted, there are no snapshots. */
  readonly snapshotEntriesMax?: number;
};

/** Twice the lab's limit on the log size. Here, a snapshot after every 20 entries represents that limit. */
export const logBytesMax = 2000;

const persist = { servers: 5, crashes: true };

/** Lab 4B: versioned key-value store on Raft. */
export const kvRaft: readonly Scenario[] = [
  mixed("4B Basic", { clients: 1, servers: 5 }),
  mixed("4B Concurrent", { clients: 5, servers: 5 }),
  mixed("4B Unreliable", { clients: 5, servers: 5, isUnreliable: true }),
  { name: "4B Speed", run: (seed) => runSpeed(openKv({ servers: 3 }, seed)) },
  { name: "4B OnePartition", run: onePartition },
  mixed("4B ManyPartitionsOneClient", { clients: 1, servers: 5, partitions: true }),
  mixed("4B ManyPartitionsManyClients", { clients: 5, servers: 5, partitions: true }),
  mixed("4B PersistOneClient", { ...persist, clients: 1 }),
  mixed("4B PersistConcurrent", { ...persist, clients: 5 }),
  mixed("4B PersistConcurrentUnreliable", { ...persist, clients: 5, isUnreliable: true }),
  mixed("4B PersistPartition", { ...persist, clients: 5, partitions: true }),
  mixed("4B PersistPartitionUnreliable", {
    ...persist,
    clients: 5,
    partitions: true,
    isUnreliable: true,
  }),
  mixed("4B PersistPartitionUnreliableLinearizable", {
    clients: 15,
    servers: 7,
    crashes: true,
    partitions: true,
    isUnreliable: true,
    hasRandomKeys: true,
  }),
];

export function mixed(name: string, mix: Mix): Scenario {
  return { name, run: (seed) => runMixed(openKv(mix, seed), mix) };
}

export function openKv({ servers, ...mix }: Omit<Mix, "clients">, seed: number): KvLab {
  return new KvLab({ system, program, nodeCount: servers, seed, ...mix });
}

/** Runs three rounds. In each, clients put and get for a second under partitions, and then all nodes may crash. */
function runMixed(lab: KvLab, mix: Mix): void {
  const keys =
    mix.hasRandomKeys === true ? Array.from({ length: 100 }, (_, at) => `k${at}`) : ["k"];
  const chooseKey = (): string => lab.rng.pick(keys);
  const loops = Array.from(
    { length: mix.clients },
    () => new PutLoop(lab, lab.openClient(), chooseKey),
  );
  for (let iteration = 0; iteration < 3; iteration++) {
    for (const loop of loops) loop.start();
    const endNs = lab.world.now() + 1e9;
    do {
      if (mix.partitions === true) {
        lab.partition(lab.nodes.filter(() => lab.rng.chance(1, 2)));
        lab.run(lab.rng.int(1000, 1200));
      } else {
        lab.run(1000);
      }
    } while (lab.world.now() < endNs);
    // An election may be in progress when the last partition ends.
    lab.heal();
    if (mix.partitions === true) lab.run(1000);
    stopLoops(lab, loops);
    if (mix.crashes === true) lab.restartAll(1000);
    // No client is active when all nodes crash.
    const isCalm = mix.isUnreliable !== true && mix.partitions !== true;
    checkCounts(lab, loops, keys, isCalm);
    if (mix.snapshotEntriesMax === undefined) lab.checkSnapshots(0);
    else lab.checkLogs(logBytesMax);
  }
  lab.checkHistory();
}

/** Runs a thousand sequential puts, allowing 33.3 ms per put. */
export function runSpeed(lab: KvLab): void {
  const client = lab.openClient();
  lab.get(client, "k");
  const beganNs = lab.world.now();
  let version = 0;
  const put = (): void => {
    if (version === 1000) return;
    const value = { value: `${version}`, version };
    client.call({ f: "put", key: "k", value }, ({ type, error }) => {
      if (type !== "ok") lab.fail(`put ${version} returned ${error}`);
      version += 1;
      put();
    });
  };
  put();
  if (!lab.until(() => version === 1000, 33_300)) {
    const ms = (lab.world.now() - beganNs) / 1e6 / Math.max(1, version);
    lab.fail(`${ms.toFixed(1)} ms per put, expected at most 33.3`);
  }
  lab.expect(client, "k", "999", 1000);
  lab.checkHistory();
}

/** A leader in a minority completes no calls, and the majority continues. After healing, all calls complete. */
function onePartition(seed: number): void {
  const lab = openKv({ servers: 5, isUnreliable: true }, seed);
  const client = lab.openClient();
  lab.store(client, "1", "13", 0);
  const leader = leaderOf(lab);
  const minority = [leader, lab.other(leader)];
  let isHealed = false;
  const openIn = (side: "minority" | "majority"): LabClient =>
    lab.openClient({
      reachable: (node) => isHealed || minority.includes(node) === (side === "minority"),
    });
  lab.partition(minority);

  const ended: string[] = [];
  const [putter, getter] = [openIn("minority"), openIn("minority")];
  const put = (version: number): void => {
    putter.call({ f: "put", key: "1", value: { value: "15", version } }, ({ type }) => {
      // The majority also writes this key meanwhile, so this client retries until its value is stored.
      if (type === "ok") ended.push("put");
      else put(version + 1);
    });
  };
  // Put immediately, while the leader in the minority still believes that it is the leader.
  put(1);
  getter.call({ f: "get", key: "1" }, () => ended.push("get"));

  const free = openIn("majority");
  lab.store(free, "1", "14", 1);
  lab.expect(free, "1", "14", 2);
  lab.run(1000);
  lab.store(free, "1", "16", 2);
  lab.expect(free, "1", "16", 3);
  if (ended.length > 0) lab.fail(`the minority responded: ${ended.join(", ")}`);

  lab.heal();
  isHealed = true;
  if (!lab.until(() => ended.length === 2, 3000)) lab.fail("a call is pending 3 s after the heal");
  const found = lab.get(client, "1");
  if (found.value !== "15") lab.fail(`read ${found.value} after the heal, expected 15`);
  lab.checkHistory();
}

/** Returns the node that reports being the leader of the newest term. Retries if responses are lost. */
function leaderOf(lab: KvLab): NodeName {
  const leading = new Map<number, NodeName>();
  for (let tries = 0; tries < 10 && leading.size === 0; tries++) {
    for (const node of lab.nodes) {
      system.status(lab.world.clientEnv, node, 500, (probe) => {
        if (probe.kind !== "answers" || probe.status.role !== "leader") return;
        leading.set(probe.status.term ?? 0, node);
      });
    }
    lab.run(500);
  }
  return leading.get(Math.max(...leading.keys())) ?? lab.fail("no node is the leader");
}
