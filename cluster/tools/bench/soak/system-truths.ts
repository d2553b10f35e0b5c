import { basename } from "node:path";
import { type Checks, check, runAndPrint } from "./requirements.ts";

/** The known behavior of third-party stores: in each of these runs, the store either meets or violates its guarantee. */
const truths: readonly (readonly [truth: string, run: readonly string[], begins: string])[] = [
  ["PostgreSQL keeps committed writes after kill -9", ["postgres/kills.yaml"], "valid"],
  // postgres.docker.slow.test.ts promotes an asynchronous replica.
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
  // These use Debian 13's ZooKeeper, because the default run sometimes makes 3.8.0 lose writes (ZOOKEEPER-4643).
  ["ZooKeeper reads are fresh after a sync", ["zookeeper/current-sync.yaml"], "valid"],
  ["without a sync, each session's reads are monotonic", ["zookeeper/current.yaml"], "valid"],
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
  ["etcd stays linearizable while members are replaced", ["etcd/replace-members.yaml"], "valid"],
  ["Redis Cluster keeps its writes while slots move", ["redis-cluster/reshard.yaml"], "valid"],
  ["synchronous Patroni behind HAProxy keeps commits", ["patroni-haproxy/system.yaml"], "valid"],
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

/** Each case is named after its file and the value of its first flag. */
export const systemChecks: Checks = truths.map(([truth, [file = "", ...flags], expected]) => [
  ["system", file, ...flags.slice(1, 2).map((value) => basename(value))]
    .join("/")
    .replaceAll(".yaml", ""),
  async (folder) => {
    const run = ["run", `workloads/systems/${file}`, ...flags, "--driver", "docker"];
    const { verdict, sentence } = await runAndPrint(truth, [...run, "--out", `${folder}/run`]);
    check(truth, `${verdict}: ${sentence}`.startsWith(expected));
  },
]);
