import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import t, { type Test } from "tap";
import { requireDocker } from "../../drivers/docker/testing/require-docker.ts";
import { projectRoot } from "../../interfaces/utilities/project.ts";
import { callCliIn } from "../testing/call-cli.ts";
import { catalogNames } from "./catalog.ts";

const shipped = (file: string): string => join(projectRoot, "workloads/systems", file);

const postgres = `extends: ${shipped("postgres/system.yaml")}
env: { OPTIONS: -c deadlock_timeout=20ms -c synchronous_commit=on }`;

const replicated = `extends: ${shipped("postgres/asynchronous.yaml")}`;

const redis = `extends: ${shipped("redis/everysec.yaml")}
nodes: 1
command: |
  mkdir -p /data
  exec redis-server --protected-mode no --dir /data --appendonly yes --appendfsync always \\
    --repl-diskless-sync-delay 0 \${node === first ? "" : "--replicaof n1 6379"}
setup: test $(redis-cli info replication | grep -c state=online) = \${others.length}
tryNextNode: [^READONLY]`;

type Case = {
  readonly system: string;
  /** An edit of the system file or of the workload. */
  readonly defect: readonly [from: string, to: string];
  readonly checker: string;
  /** The keys that replace the default faults, so that a run takes seconds. */
  readonly load: string;
};

const calm = "duration: 5s";
const kill = (at: string) => `{ fault: kill, nodes: n1, at: ${at}, for: 100ms }`;
const kills = `duration: 10s\nnemesis: { faults: [${kill("2s")}, ${kill("6s")}] }`;
const lag = `duration: 5s
nodes: 2
groups: [{ name: all, clients: 10, node: n1 }]
nemesis: { faults: [{ fault: slow-links, from: n1, to: n2, latency: 50ms, at: 1s, for: 2s }] }`;

const isolation = (from: string, to: string, checker: string): Case => ({
  system: postgres,
  defect: [`transaction: ${from}`, `transaction: ${to}`],
  checker,
  load: calm,
});
const replica = { system: redis, defect: ["node: n1 }", "route: pinned }"], load: lag } as const;
const noLog = { system: redis, defect: ["appendonly yes", "appendonly no"], load: kills } as const;
const killed = { system: postgres, load: kills } as const;

const cases: Readonly<Record<string, Case>> = {
  register: { ...replica, system: replicated, checker: "linearizable" },
  set: { ...killed, defect: ["commit=on", "commit=off"], checker: "set-full" },
  counter: { ...noLog, checker: "counter" },
  bank: isolation("serializable", "read-committed", "bank"),
  append: isolation("serializable", "repeatable-read", "transactions"),
  "long-fork": isolation("repeatable-read", "read-committed", "transactions"),
  monotonic: isolation("serializable", "read-committed", "monotonic"),
  sequential: { ...replica, checker: "transactions" },
  comments: { ...replica, checker: "linearizable" },
  upsert: isolation("serializable", "repeatable-read", "predicate"),
  delete: { ...killed, defect: ["commit=on", "commit=off"], checker: "row-is-" },
  "unique-ids": { ...noLog, checker: "unique-ids" },
  queue: isolation("serializable", "read-committed", "queue"),
  lock: { ...killed, defect: ["CREATE TABLE", "CREATE UNLOGGED TABLE"], checker: "linearizable" },
  semaphore: isolation("serializable", "repeatable-read", "semaphore"),
};

/** Returns the verdict, and the checks that found an anomaly. */
async function run(t: Test, name: string, one: Case, hasDefect: boolean) {
  const folder = t.testdir({ "system.yaml": one.system });
  await callCliIn(folder, "init", "workload", "--from", name);
  for (const file of ["system.yaml", `${name}.yaml`].map((file) => join(folder, file))) {
    const text = readFileSync(file, "utf8").replace(
      "nemesis: default",
      `${one.load}\nafter: { settle: 0s }`,
    );
    writeFileSync(file, hasDefect ? text.replace(...one.defect) : text);
  }
  const args = ["run", `${name}.yaml`, "--out", "run", "--json"];
  const { stdout, stderr } = await callCliIn(folder, ...args);
  const { verdict, sentence = stderr } = JSON.parse(stdout);
  if (verdict === undefined) return { verdict, sentence, found: [] };
  const checks: { checker: string; verdict: string }[] = JSON.parse(
    readFileSync(join(folder, "run/result.json"), "utf8"),
  ).checks;
  const found = checks.filter((check) => check.verdict === "invalid").map(({ checker }) => checker);
  return { verdict, sentence, found };
}

const docker = await requireDocker();

t.same(Object.keys(cases), catalogNames, "each workload has a defect");

for (const [name, one] of Object.entries(cases)) {
  t.test(`${name} is invalid with "${one.defect[1]}"`, docker, async (t) => {
    const { verdict, sentence, found } = await run(t, name, one, true);
    t.equal(verdict, "invalid", sentence);
    t.match(found.join(), one.checker);
  });

  t.test(`${name} is valid without it`, docker, async (t) => {
    const { verdict, sentence } = await run(t, name, one, false);
    t.equal(verdict, "valid", sentence);
  });
}
