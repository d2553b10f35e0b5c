import { join } from "node:path";
import { startCli } from "../testing/cli.ts";

/** The known behavior of third-party stores: in each of these runs, the store either meets or violates its guarantee. */
const truths: readonly (readonly [truth: string, run: readonly string[], begins: string])[] = [
  ["PostgreSQL keeps what it promised through kill -9", ["postgres/kills.yaml"], "valid"],
  [
    "an asynchronous replica that is promoted has lost writes",
    ["postgres/failover.yaml"],
    "invalid",
  ],
  [
    "a synchronous one has not",
    ["postgres/failover.yaml", "--subject", "workloads/systems/postgres/synchronous.yaml"],
    "valid",
  ],
  ["at read committed it loses updates", writeSkewAt("read-committed"), "invalid: Lost update"],
  [
    "at repeatable read it does not, and has write skew",
    writeSkewAt("repeatable-read"),
    "invalid: Write skew",
  ],
  ["at serializable it has neither", writeSkewAt("system"), "valid"],
  ["ZooKeeper reads what is fresh after a sync", ["zookeeper/system.yaml"], "valid"],
  ["without one, no session of it goes back in time", ["zookeeper/session.yaml"], "valid"],
  ["but what it reads may be stale", ["zookeeper/stale.yaml"], "invalid"],
  ["its watches and ephemerals keep to the order of writes", ["zookeeper/recipes.yaml"], "valid"],
  [
    "a list of Redis keeps its records in place",
    ["redis/log.yaml", "--nemesis", "none", "--duration", "10s"],
    "valid",
  ],
  [
    "but not through a failover",
    ["redis/log.yaml", "--nemesis", "partitions"],
    "invalid: Lost write",
  ],
  ["RabbitMQ's quorum queues keep confirmed messages", ["rabbitmq/system.yaml"], "valid"],
  ["without publisher confirms, RabbitMQ loses messages", ["rabbitmq/unconfirmed.yaml"], "invalid"],
];

function writeSkewAt(level: string): string[] {
  return [
    "postgres-isolation/write-skew.yaml",
    "--subject",
    `workloads/systems/postgres-isolation/${level}.yaml`,
  ];
}

/** Runs each case, and reports whether it has the known result. */
export async function checkSystemTruths(
  folder: string,
  check: (line: string, isMet: boolean) => void,
): Promise<void> {
  for (const [at, [truth, [file = "", ...flags], expected]] of truths.entries()) {
    const out = ["--driver", "docker", "--json", "--out", join(folder, `truth-${at}`)];
    const run = ["run", `workloads/systems/${file}`, ...flags, ...out];
    const { code, stdout, stderr } = await startCli(run).ended;
    if (stdout === "") throw new Error(`${truth}: ended with ${code} and no result:\n${stderr}`);
    const { verdict, sentence }: Record<string, string> = JSON.parse(stdout);
    check(`${truth}: ${verdict}, ${sentence}`, `${verdict}: ${sentence}`.startsWith(expected));
  }
}
