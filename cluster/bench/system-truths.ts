import { join } from "node:path";
import { check, runAndPrint } from "./soak-checks.ts";

/** The known behavior of third-party stores: in each of these runs, the store either meets or violates its guarantee. */
const truths: readonly (readonly [truth: string, run: readonly string[], begins: string])[] = [
  ["PostgreSQL keeps committed writes after kill -9", ["postgres/kills.yaml"], "valid"],
  ["promoting an asynchronous replica loses writes", ["postgres/failover.yaml"], "invalid"],
  [
    "promoting a synchronous replica loses no writes",
    ["postgres/failover.yaml", "--system", "workloads/systems/postgres/synchronous.yaml"],
    "valid",
  ],
  ["read committed allows lost updates", writeSkewAt("read-committed"), "invalid: Lost update"],
  [
    "repeatable read prevents lost updates but allows write skew",
    writeSkewAt("repeatable-read"),
    "invalid: Write skew",
  ],
  ["serializable prevents both", writeSkewAt("system"), "valid"],
  ["ZooKeeper reads are fresh after a sync", ["zookeeper/system.yaml"], "valid"],
  ["without a sync, each session's reads are monotonic", ["zookeeper/session.yaml"], "valid"],
  ["without a sync, reads can be stale", ["zookeeper/stale.yaml"], "invalid"],
  ["watches and ephemeral znodes follow the order of writes", ["zookeeper/recipes.yaml"], "valid"],
  [
    "a Redis list keeps its records at their offsets",
    ["redis/log.yaml", "--nemesis", "none", "--duration", "10s"],
    "valid",
  ],
  [
    "a Redis list loses records in a failover",
    ["redis/log.yaml", "--nemesis", "partitions"],
    "invalid: Lost write",
  ],
  ["etcd's serializable reads converge", ["etcd/eventual.yaml"], "valid"],
  [
    "a detached Redis replica diverges",
    ["redis/detached-replica.yaml"],
    "invalid: Diverged replica n3",
  ],
  ["RabbitMQ's quorum queues keep confirmed messages", ["rabbitmq/system.yaml"], "valid"],
  ["without publisher confirms, RabbitMQ loses messages", ["rabbitmq/unconfirmed.yaml"], "invalid"],
];

function writeSkewAt(level: string): string[] {
  return [
    "postgres-isolation/write-skew.yaml",
    "--system",
    `workloads/systems/postgres-isolation/${level}.yaml`,
  ];
}

/** Runs each case, and reports whether it has the known result. */
export async function checkSystemTruths(folder: string): Promise<void> {
  for (const [at, [truth, [file = "", ...flags], expected]] of truths.entries()) {
    const out = ["--driver", "docker", "--out", join(folder, `truth-${at}`)];
    const run = ["run", `workloads/systems/${file}`, ...flags, ...out];
    const { verdict, sentence } = await runAndPrint(truth, run);
    check(truth, `${verdict}: ${sentence}`.startsWith(expected));
  }
}
