import { fileURLToPath } from "node:url";
import { execa } from "execa";
import { requireEngine } from "../../../drivers/docker/engine/engine.ts";
import { ensureNodeImage } from "../../../drivers/docker/engine/node-image.ts";
import { kubernetesDriver } from "../../../drivers/kubernetes/kubernetes-driver.ts";
import type { KubernetesAccess } from "../../../interfaces/kubernetes.ts";

export type TestAccess = KubernetesAccess & { readonly agentImage: string };

const script = fileURLToPath(new URL("cluster.sh", import.meta.url));

/** Starts the test cluster for `work`, unless it is already running. From then on, this process has only its kubeconfig. */
export async function withTestCluster(work: (access: TestAccess) => Promise<void>): Promise<void> {
  const printEnv = ["-c", 'eval "$("$0" env)"; printenv KUBECONFIG PATH', script];
  const [KUBECONFIG, PATH] = (await execa("bash", printEnv, { lines: true })).stdout;
  Object.assign(process.env, { KUBECONFIG, PATH });
  const progress = { signal: new AbortController().signal, onProgress: () => {} };
  const { name: agentImage } = await ensureNodeImage(await requireEngine(), {}, progress);
  const access: TestAccess = { context: "whitewater-test", allow: ["agent"], agentImage };
  if ((await kubernetesDriver(access).unavailable()) === null) return work(access);
  const run = (command: string) => execa(script, [command], { stdio: "inherit" });
  await run("build");
  await run("up");
  await work(access).finally(() => run("down"));
}
