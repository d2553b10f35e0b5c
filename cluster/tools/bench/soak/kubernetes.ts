import { mkdir, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import type { RunResult } from "../../../../reports/result.ts";
import { type TestAccess, withTestCluster } from "../../testing/kubernetes/test-cluster.ts";
import { checkIsolation, checkKilledRun } from "./kubernetes-safety.ts";
import { checkStarts } from "./kubernetes-starts.ts";
import { type Checks, check, runAndPrint } from "./requirements.ts";

type Example = {
  readonly file: string;
  /** Replaces parts of the file's `kubernetes`. */
  readonly kubernetes?: object;
  /** The command and its own flags. The default is `run`. */
  readonly command?: readonly string[];
  readonly verdict: RunResult["verdict"];
  readonly runs: number;
};

const exampleOf = (path: string): string => resolve("workloads/systems", path);
const etcd = {
  kubernetes: { helm: { values: [resolve("cluster/tools/testing/kubernetes/etcd-values.yaml")] } },
  runs: 5,
};
const shop = { file: "tickets/kubernetes/system", runs: 1 };
const explore = ["explore", "--sample", "--budget", "3m"];

function shopWith(bug: string): Example {
  const manifests = ["manifests", `bugs/${bug}.yaml`].map((path) =>
    exampleOf(`tickets/kubernetes/${path}`),
  );
  return { ...shop, kubernetes: { manifests }, verdict: "invalid" };
}

const examples: Readonly<Record<string, Example>> = {
  etcd: { ...etcd, file: "etcd-helm/system", verdict: "valid" },
  "etcd-serializable": { ...etcd, file: "etcd-helm/serializable", verdict: "invalid" },
  patroni: { file: "patroni-kubernetes/system", verdict: "valid", runs: 1 },
  "patroni-asynchronous": { file: "patroni-kubernetes/asynchronous", verdict: "invalid", runs: 5 },
  shop: { ...shop, verdict: "valid" },
  "shop-named-calls": {
    ...shop,
    command: ["run", "--nemesis", resolve("cluster/tools/testing/kubernetes/named-calls.yaml")],
    verdict: "valid",
  },
  "shop-early-ack": shopWith("early-ack"),
  "shop-unsafe-retry": shopWith("unsafe-retry"),
  "shop-explore": { ...shop, command: explore, verdict: "valid" },
  "shop-double-checkout": {
    ...shopWith("double-checkout"),
    command: [...explore, "--races", "--only", "checkout"],
  },
};

/** `npm run test:kubernetes`. */
export const kubernetesChecks: Checks = [
  ["kubernetes/isolation", () => withTestCluster(checkIsolation)],
  ["kubernetes/killed-run", () => withTestCluster(checkKilledRun)],
  ["kubernetes/starts", (folder) => withTestCluster((access) => checkStarts(folder, access))],
  ...Object.entries(examples).map(([name, example]): Checks[number] => [
    `kubernetes/${name}`,
    (folder) => withTestCluster((access) => checkExample(example, folder, access)),
  ]),
];

async function checkExample(
  { file, kubernetes, command = ["run"], verdict, runs }: Example,
  folder: string,
  { context, agentImage }: TestAccess,
): Promise<void> {
  const system = join(folder, "system.yaml");
  await mkdir(folder, { recursive: true });
  await writeFile(system, JSON.stringify({ extends: exampleOf(`${file}.yaml`), kubernetes }));
  const flags = ["--context", context, "--allow", "agent", "--agent-image", agentImage];
  let count = 0;
  for (let seed = 1; seed <= runs; seed += 1) {
    const own = ["--seed", String(seed), "--out", join(folder, String(seed))];
    const result = await runAndPrint(`seed ${seed}`, [...command, system, ...flags, ...own]);
    if (result.verdict === verdict) count += 1;
  }
  check(
    `${count} of ${runs} runs are ${verdict}`,
    count >= (verdict === "valid" ? runs : 0.8 * runs),
  );
}
