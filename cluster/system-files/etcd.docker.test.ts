import { readFileSync } from "node:fs";
import { join } from "node:path";
import t, { type Test } from "tap";
import { requireDocker } from "../drivers/docker/testing/require-docker.ts";
import { projectRoot } from "../interfaces/project.ts";
import { startCli } from "../testing/cli.ts";
import { runUntilVerified } from "../testing/run-until-verified.ts";

// Tests unmodified etcd against its known behavior.

/** Followers are cut off while a node is killed. */
const mixed = `timeout: 1s
operations: [{ f: get, weight: 3 }, { f: put, weight: 2, value: unique, version: last-seen }]
nemesis:
  overlap: true
  faults:
    - { fault: partition, shape: halves, every: 4s, for: 3s }
    - { fault: kill, nodes: random, every: 7s, restartAfter: 4s }`;

/** The majority keeps writing during one long partition. Few puts and a short timeout keep the isolated node's clients reading. */
const isolated = `timeout: 300ms
operations: [{ f: get, weight: 8 }, { f: put, weight: 2, value: unique, version: last-seen }]
nemesis: { faults: [{ fault: partition, shape: halves, every: 1s, for: 8s }] }`;

const workload = (system: string, load: string): string => `name: cut-off
system: ${join(projectRoot, "workloads/systems/etcd", system)}
clients: 6
duration: 12s
keys: { count: 2 }
${load}
after: { settle: 1s }
check: [{ checker: linearizable, model: versioned-kv }, { checker: stats, okAtLeast: 10 }]
`;

async function run(
  t: Test,
  system: string,
  load: string,
): Promise<{ readonly verdict: string; readonly sentence: string }> {
  const folder = t.testdir({ "cut-off.yaml": workload(system, load) });
  const args = [
    "run",
    "cut-off.yaml",
    "--driver",
    "docker",
    "--seed",
    "4",
    "--out",
    "out",
    "--json",
  ];
  const { stdout, stderr } = await startCli(args, folder).ended;
  t.match(stdout, /^\{/, stderr);
  const result = readFileSync(join(folder, "out", "result.json"), "utf8");
  t.notMatch(result, /Raft/, "nothing is said that the nodes do not tell");
  t.match(readFileSync(join(folder, "out", "workload.yaml"), "utf8"), 'system: "./system.yaml"');
  t.match(readFileSync(join(folder, "out", "system.yaml"), "utf8"), "/v3/kv/range");
  return JSON.parse(stdout);
}

const docker = await requireDocker();

t.test(
  "linearizable reads of etcd are valid while nodes are partitioned and killed",
  docker,
  async (t) => {
    const { verdict, sentence } = await runUntilVerified(() => run(t, "system.yaml", mixed));
    t.equal(verdict, "valid", sentence);
  },
);

t.test("serializable reads of etcd are detected as stale", docker, async (t) => {
  const { verdict, sentence } = await runUntilVerified(() => run(t, "serializable.yaml", isolated));
  t.equal(verdict, "invalid", sentence);
  t.match(sentence, /stale read/i);
});
