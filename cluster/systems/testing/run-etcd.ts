import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Test } from "tap";
import { projectRoot } from "../../interfaces/utilities/project.ts";
import { startCli } from "../../tools/testing/cli.ts";

const workload = (system: string, load: string): string => `name: cut-off
system: ${join(projectRoot, "workloads/systems/etcd", system)}
clients: 6
duration: 12s
keys: { count: 2 }
${load}
after: { settle: 1s }
check: [{ checker: linearizable, model: versioned-kv }, { checker: stats, okAtLeast: 10 }]
`;

/** Runs unmodified etcd in Docker, with a shipped system file and these keys of a workload. */
export async function runEtcd(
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
  t.match(readFileSync(join(folder, "out", "workload.yaml"), "utf8"), "system: ./system.yaml");
  t.match(readFileSync(join(folder, "out", "system.yaml"), "utf8"), "/v3/kv/range");
  return JSON.parse(stdout);
}
