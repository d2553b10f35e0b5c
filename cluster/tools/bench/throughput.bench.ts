import { systemFromFile } from "../../systems/system-from-file.ts";
import { bootHealthy, bootRaftKv } from "../testing/raft-kv-cluster.ts";
import { compareWrites, readProjectSystem } from "./compare-writes.ts";

// Compares acknowledged writes per second of raft-kv and etcd. Each has five nodes in Docker, and every write reaches the
// disks of a majority.

const raftKvSystem = readProjectSystem("cluster/tools/bench/raft-kv.yaml");
const etcdSystem = readProjectSystem("workloads/systems/etcd/system.yaml");

const raftKv = await bootRaftKv("bench-raft-kv", []);
try {
  const etcd = await bootHealthy("bench-etcd", systemFromFile(etcdSystem), {});
  try {
    await compareWrites(
      { name: "raft-kv", system: raftKvSystem, addresses: raftKv.cluster.addresses },
      { name: "etcd", system: etcdSystem, addresses: etcd.cluster.addresses },
    );
  } finally {
    await etcd.cluster.down();
  }
} finally {
  await raftKv.cluster.down();
}
