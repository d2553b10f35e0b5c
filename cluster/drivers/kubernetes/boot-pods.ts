import { randomBytes } from "node:crypto";
import type { BootOptions, Capability, KeptNode } from "../../interfaces/control.ts";
import type { KubernetesAccess } from "../../interfaces/kubernetes.ts";
import { learnSecretObject } from "../../interfaces/secrets/secret-objects.ts";
import { allSettled } from "../all-settled.ts";
import { removeAbandoned } from "../leftover.ts";
import type { Creation, RealCluster } from "../real-cluster.ts";
import type { RealLinks } from "../real-control.ts";
import { isCustom, kindOf } from "./admit-objects.ts";
import { startAgents } from "./agents/start-agents.ts";
import { contextFlag, openKubectl } from "./api/kubectl.ts";
import { containerOf } from "./api/pod-status.ts";
import { createObjects } from "./create-objects.ts";
import { findLeftovers } from "./leftovers.ts";
import { checkNetwork } from "./links/check-network.ts";
import { createApiCuts } from "./links/cut-api.ts";
import { createPodCalls } from "./links/pod-calls.ts";
import { createPodLinks } from "./links/pod-links.ts";
import { PodNetworks } from "./links/pod-networks.ts";
import { createPodProxies } from "./links/pod-proxies.ts";
import { withGate } from "./links/proxy-gate.ts";
import { viewNamespace } from "./namespace-view.ts";
import { announceRestarts } from "./nodes/announce-restarts.ts";
import { awaitStart, startLimitMs } from "./nodes/await-start.ts";
import { createEarlyControl } from "./nodes/early-control.ts";
import { NodePods } from "./nodes/node-pods.ts";
import { createPodCommands } from "./nodes/pod-commands.ts";
import { podControl } from "./nodes/pod-control.ts";
import { PodLogs } from "./nodes/pod-logs.ts";
import { createPodNode, reportLives } from "./nodes/pod-nodes.ts";
import { Restarts } from "./nodes/restarts.ts";
import { planObjects } from "./plan-objects.ts";
import { recordTimeline } from "./record-timeline.ts";
import { openRelay, requireServices } from "./relay/open-relay.ts";
import type { Run } from "./run.ts";
import {
  awaitRemoval,
  keptAnnotation,
  namespaceName,
  type OwnNamespace,
  openNamespace,
  removeNamespace,
} from "./run-namespace.ts";

type Settings = KubernetesAccess & {
  readonly image: string;
  readonly capabilities: ReadonlySet<Capability>;
  readonly usesAgents: boolean;
};

const noLinks: RealLinks = {
  cut: () => Promise.reject(new Error("network faults need the agent")),
  join: async () => {},
  probe: async (links) => links.map(() => "unknown"),
};

/** Creates the system's objects, and resolves when its pods are ready. */
export async function bootPods(
  boot: BootOptions,
  settings: Settings,
  creation: Creation,
): Promise<RealCluster> {
  const { plan, objects, own, ofAgents } = await createNamespaces(boot, settings, creation);
  const run = watchRun({ boot, plan, kubectl: own.kubectl }, creation);
  const { pods } = run;
  const logs = new PodLogs(run, creation);
  if (boot.onRestart) announceRestarts(run, boot.onRestart);
  const save = recordTimeline(run);
  const faults = ofAgents && (await openFaults(run, ofAgents, settings.image, creation));
  const agents = faults?.agents ?? null;
  const restarts = new Restarts(run, agents);
  const proxy = faults?.links.calls?.proxy;
  if (agents && proxy) await boot.beforeStart?.(createEarlyControl(run, agents, restarts, proxy));
  await createObjects(own, objects, { signal: boot.signal, withinMs: startLimitMs(run) });
  const { clients, ready, checkPorts, measureDelay } = await openRelay(run, creation);
  await awaitStart(run, logs, "running");
  const commands = createPodCommands(run, logs);
  await commands.setUp(clients);
  await awaitStart(run, logs, "ready");
  requireServices(run);
  await faults?.check();
  reportLives(run, { restarts, logs }, creation);
  const means = { agents, restarts, checkPorts };
  const askAgents = () =>
    new Map(agents && pods.nodes.map((one) => [one, agents.readCpuWait(one)]));
  return {
    nodes: new Map(pods.nodes.map((node) => [node, createPodNode(run, node, means)])),
    links: faults?.links ?? noLinks,
    clients,
    ready: { addresses: ready, run: commands.runReady },
    runCheck: commands.runCheck,
    runOrder: commands.runOrder,
    askCpuWaits: () => askAgents().set("", measureDelay()),
    hasLeaderLabels: (node) => pods.hasLeaderLabels(node),
    controls: [
      (control) => podControl(control, run, restarts, faults?.api),
      () => ({ capabilities: settings.capabilities, exec: commands.exec }),
    ],
    save,
    starts: pods.nodes.map(commands.describeStart),
    provenance: { ...(await describeCluster(run)), ...(await commands.readVersion()) },
    async keep() {
      await own.kubectl.run([
        "annotate",
        `namespace/${own.kubectl.namespace}`,
        `${keptAnnotation}=true`,
      ]);
      run.view.close();
      await agents?.close();
      if (ofAgents) await removeNamespace(ofAgents);
      return keptNodes(run);
    },
  };
}

/** Nothing is created until every object has been admitted. */
async function createNamespaces(boot: BootOptions, settings: Settings, { cleanUps }: Creation) {
  const { deployment: plan, signal, onProgress } = boot;
  if (plan.kind !== "kubernetes")
    throw new RangeError(`${boot.systemName} does not run on Kubernetes`);
  const { context, image } = settings;
  const marks = { boot: randomBytes(4).toString("hex"), run: boot.run };
  const namespace = namespaceName(marks.boot, "system");
  const [{ all, outside }, leftovers] = await Promise.all([
    planObjects(openKubectl(context, namespace), plan, settings, signal),
    findLeftovers(context),
  ]);
  const objects = all.map((one) =>
    boot.needs.has("named-calls") ? withGate(one, plan.roles, image) : one,
  );
  await removeAbandoned(leftovers, onProgress);
  signal.throwIfAborted();
  onProgress(`creating the namespace ${namespace} in the context ${context}`);
  const customKinds = [...new Set(all.filter(isCustom).map(kindOf))];
  if (leftovers.some(({ state }) => state === "gone")) await awaitRemoval(context, outside);
  const own = await openNamespace(context, "system", marks, customKinds);
  const created = [own];
  cleanUps.push(
    () => awaitRemoval(context, outside),
    () => allSettled(created.map(removeNamespace)),
  );
  if (settings.usesAgents) created.push(await openNamespace(context, "agents", marks));
  return { plan, objects, own, ofAgents: created[1] };
}

function watchRun(
  given: Pick<Run, "boot" | "plan" | "kubectl">,
  { cleanUps, detachers, onExit }: Creation,
): Run {
  const { boot, plan, kubectl } = given;
  const now = (): number => Number(process.hrtime.bigint()) - boot.originNs;
  const onLost = (error: Error): void => {
    if (view.closed.aborted) return;
    view.close(error);
    const exit = { node: boot.nodes[0] ?? "", atNs: now(), isFatal: false, lastLines: [] };
    const reason = `Whitewater lost track of the pods: ${error.message}`;
    onExit({ ...exit, reason, lost: "runtime" });
  };
  const view = viewNamespace(kubectl, onLost);
  detachers.push(view.close);
  cleanUps.push(view.close);
  view.on("secrets", (secret) =>
    learnSecretObject({ ...secret, apiVersion: "v1", kind: "Secret" }),
  );
  return { ...given, view, pods: new NodePods(plan.roles, view), now, onLost };
}

async function openFaults(run: Run, { kubectl }: OwnNamespace, image: string, creation: Creation) {
  const {
    pods,
    onLost,
    boot: { needs, signal },
  } = run;
  const agents = await startAgents({ kubectl, image, placements: pods, signal, onLost });
  // A frozen or held container would keep its namespace from being removed.
  creation.cleanUps.push(() => agents.close());
  const networks = new PodNetworks(run, agents);
  const links = {
    ...createPodLinks(networks),
    ...(needs.has("calls") && {
      calls: {
        ...createPodCalls(networks, pods.nodes),
        ...(needs.has("named-calls") && { proxy: createPodProxies(networks, run) }),
      },
    }),
  };
  const api = needs.has("cut-api") ? await createApiCuts(run.kubectl, networks) : undefined;
  async function check(): Promise<void> {
    // This waits for the agents, whose image may still be on its way.
    await Promise.all(pods.nodes.map((node) => agents.state(node)));
    // A frozen program cannot be patched, so this comes before any pause.
    for (const node of needs.has("clock") ? pods.nodes : [])
      await agents.setClock(node, { offsetMs: 0, rate: 1 });
    await checkNetwork(run, networks, links);
  }
  return { agents, links, api, check };
}

async function describeCluster({ kubectl, pods }: Run): Promise<Record<string, string>> {
  const { gitVersion } = await kubectl.json<{ gitVersion: string }>(["get", "--raw=/version"]);
  const images = pods.nodes.map((node) => {
    const pod = pods.podOf(node);
    return `${pod && containerOf(pod, pods.roleOf(node).container)?.image} ${pods.statusOf(node)?.imageID}`;
  });
  return {
    driver: "kubernetes",
    kubernetes: gitVersion,
    namespace: kubectl.namespace,
    system: [...new Set(images)].join(", "),
    nodes: pods.nodes.map((node) => `${node} is ${pods.of(node)?.pod}`).join(", "),
    clients: "a relay pod, over kubectl exec",
  };
}

function keptNodes({ kubectl: { context, namespace }, pods }: Run): KeptNode[] {
  return pods.nodes.map((node) => {
    const { ip, pod, containerId } = pods.of(node) ?? {};
    return {
      node,
      address: containerId ? `${ip}:${pods.roleOf(node).port}` : null,
      look: `kubectl ${contextFlag(context)} -n ${namespace} exec -it ${pod} -- sh`,
    };
  });
}
