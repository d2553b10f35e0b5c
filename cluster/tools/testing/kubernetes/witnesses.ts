import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { type Kubectl, openKubectl } from "../../../drivers/kubernetes/api/kubectl.ts";
import { createNamespace } from "../../../drivers/kubernetes/api/namespace.ts";
import { kubernetesDriver } from "../../../drivers/kubernetes/kubernetes-driver.ts";
import { removeNamespace } from "../../../drivers/kubernetes/run-namespace.ts";
import type { BootOptions, Cluster } from "../../../interfaces/control.ts";
import type { KubernetesObject } from "../../../interfaces/kubernetes.ts";
import type { TestAccess } from "./test-cluster.ts";

const nodes = ["n1", "n2"];
const port = 8080;

/** Two pods on different machines, which watch themselves and each other through Services. */
function witnessObjects(image: string): KubernetesObject[] {
  const command = ["node", "-e", readFileSync(new URL("witness.cjs", import.meta.url), "utf8")];
  const ports = ["TCP", "UDP"].map((protocol) => ({
    name: protocol.toLowerCase(),
    protocol,
    port,
  }));
  const services = nodes.map((name) => ({
    apiVersion: "v1",
    kind: "Service",
    metadata: { name },
    spec: { selector: { witness: name }, ports },
  }));
  const deployments = nodes.map((name, at) => {
    const labels = { witness: name };
    const container = { name, image, command, env: [{ name: "PEER", value: nodes[1 - at] }] };
    const spec = {
      nodeSelector: { "kubernetes.io/hostname": `node${at + 1}` },
      containers: [container],
    };
    const own = { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } };
    return { apiVersion: "apps/v1", kind: "Deployment", metadata: { name }, spec: own };
  });
  return [...services, ...deployments];
}

/** Runs the witnesses as a system under test, with every capability except the call proxy. */
export async function bootWitnesses(
  access: TestAccess,
  given: Partial<BootOptions> = {},
): Promise<Cluster> {
  const common = {
    place: "witness",
    port,
    setup: () => [],
    container: null,
    data: null,
    leaderLabels: null,
  };
  const manifests = witnessObjects(access.agentImage).map((object) => ({
    object,
    place: "witness",
  }));
  const progress = { signal: new AbortController().signal, onProgress: () => {} };
  const driver = kubernetesDriver(access);
  await driver.onThisMachine?.(driver.capabilities, progress);
  return driver.boot({
    deployment: {
      kind: "kubernetes",
      render: async () => manifests,
      roles: nodes.map((name) => ({ ...common, name, nodes: [name], pods: { witness: name } })),
      services: {},
      standIns: {},
      setup: () => [],
      version: null,
    },
    run: "witnesses",
    systemName: "witnesses",
    nodes,
    needs: new Set([...driver.capabilities].filter((need) => need !== "named-calls")),
    originNs: Number(process.hrtime.bigint()),
    seed: 1,
    ...progress,
    ...given,
  });
}

/** Runs the witnesses in a namespace that belongs to no run. Resolves when their pods are ready. */
export async function startBystanders({
  context,
  agentImage,
}: TestAccess): Promise<{ kubectl: Kubectl; remove(): Promise<void> }> {
  const kubectl = openKubectl(context, `bystanders-${randomBytes(4).toString("hex")}`);
  const uid = await createNamespace(kubectl, {});
  await kubectl.create(witnessObjects(agentImage));
  await kubectl.run(["wait", "--for=condition=Available", "deployment", "--all", "--timeout=60s"]);
  return { kubectl, remove: () => removeNamespace({ kubectl, uid }) };
}

/** Whether both witnesses report calm in time. */
export async function areCalm(kubectl: Kubectl, withinMs: number): Promise<boolean> {
  for (const endMs = performance.now() + withinMs; performance.now() < endMs; await sleep(2000)) {
    const { stdout } = await kubectl.attempt([
      "logs",
      "--selector=witness",
      "--tail=1",
      "--since=4s",
    ]);
    if (stdout === "calm\ncalm") return true;
  }
  return false;
}

/** Returns a function that lists what the witnesses have noticed since they were calm. */
export async function listenTo(kubectl: Kubectl): Promise<() => Promise<string[]>> {
  if (!(await areCalm(kubectl, 90_000))) throw new Error(`${kubectl.namespace} is not calm`);
  const sinceMs = Date.now();
  return async () => {
    const { stdout } = await kubectl.attempt([
      "logs",
      "--selector=witness",
      "--tail=-1",
      "--timestamps",
    ]);
    const lines = [...stdout.matchAll(/^(\S+) noticed (\w+)$/gm)];
    return [
      ...new Set(
        lines.flatMap(([, time = "", what = ""]) => (Date.parse(time) > sinceMs ? [what] : [])),
      ),
    ];
  };
}
