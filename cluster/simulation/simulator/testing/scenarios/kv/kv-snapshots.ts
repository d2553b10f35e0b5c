import { type Scenario, scenario } from "../scenario.ts";
import type { KvLab } from "./kv-lab.ts";
import { logBytesMax, mixed, openKv, runSpeed } from "./kv-raft.ts";

const snapshotEntriesMax = 20;
const base = { servers: 5, snapshotEntriesMax };
const unreliable = { ...base, clients: 5, isUnreliable: true };
const openThree = (seed: number): KvLab => openKv({ servers: 3, snapshotEntriesMax }, seed);

/** Lab 4C: the store of 4B, with logs that are compacted by snapshots. */
export const kvSnapshots: readonly Scenario[] = [
  scenario("4C SnapshotRPC", openThree, laggard),
  scenario("4C SnapshotSize", openThree, (lab) => {
    const client = lab.openClient();
    for (let version = 0; version < 400; version++) {
      const value = `${version % 2}`;
      lab.store(client, "x", value, version);
      lab.expect(client, "x", value, version + 1);
    }
    lab.checkLogs(logBytesMax);
    lab.checkSnapshots(500);
    lab.checkHistory();
  }),
  scenario("4C Speed", openThree, runSpeed),
  mixed("4C SnapshotRecover", { ...base, clients: 1, crashes: true }),
  mixed("4C SnapshotRecoverManyClients", { ...base, clients: 20, crashes: true }),
  mixed("4C SnapshotUnreliable", unreliable),
  mixed("4C SnapshotUnreliableRecover", { ...unreliable, crashes: true }),
  mixed("4C SnapshotUnreliableRecoverConcurrentPartition", {
    ...unreliable,
    crashes: true,
    partitions: true,
  }),
  mixed("4C SnapshotUnreliableRecoverConcurrentPartitionLinearizable", {
    clients: 15,
    servers: 7,
    snapshotEntriesMax,
    isUnreliable: true,
    crashes: true,
    partitions: true,
    hasRandomKeys: true,
  }),
];

/** One server misses fifty puts. Then another server leaves, so that the first is needed for a majority. */
function laggard(lab: KvLab): void {
  const client = lab.openClient();
  lab.store(client, "a", "A", 0);
  lab.expect(client, "a", "A", 1);
  lab.disconnect("n3");
  for (let count = 0; count < 50; count++) lab.store(client, `${count}`, `${count}`, 0);
  lab.run(1000);
  lab.store(client, "b", "B", 0);
  lab.checkLogs(logBytesMax);

  lab.connect("n3");
  lab.disconnect("n1");
  lab.store(client, "c", "C", 0);
  lab.store(client, "d", "D", 0);
  lab.expect(client, "a", "A", 1);
  lab.expect(client, "b", "B", 1);
  lab.expect(client, "1", "1", 1);
  lab.expect(client, "49", "49", 1);

  lab.connect("n1");
  lab.store(client, "e", "E", 0);
  lab.expect(client, "c", "C", 1);
  lab.expect(client, "e", "E", 1);
  lab.expect(client, "1", "1", 1);
  if (lab.sent.snapshots === 0) lab.fail("no snapshot was sent, expected one");
  lab.checkHistory();
}
