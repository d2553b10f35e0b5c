import { randomBytes } from "node:crypto";
import type { ComposeTopology } from "../../interfaces/container.ts";
import type { BootOptions, Capability, Driver } from "../../interfaces/control.ts";
import { containersOf } from "../../interfaces/deployment.ts";
import { InputError, interruptible } from "../../interfaces/errors.ts";
import type { ProcessExit } from "../../interfaces/exits.ts";
import { probeOf } from "../../interfaces/ready.ts";
import { defaultStartMs } from "../../interfaces/timeouts.ts";
import { scaled } from "../../interfaces/utilities/timeout-scale.ts";
import { allSettled } from "../all-settled.ts";
import { bundleModule } from "../bundle-program.ts";
import { bootCluster, type Creation, type RealCluster } from "../real-cluster.ts";
import { capabilities as commonCapabilities, memberOf } from "../real-control.ts";
import { runCheck } from "../run-check.ts";
import { bootLabel, ownerLabels, runLabel } from "../run-labels.ts";
import { currentOwner } from "../run-owner.ts";
import { createClusterDisks } from "./disk/cluster-disks.ts";
import { diskFaults } from "./disk/disk-faults.ts";
import { type Engine, requireEngine, unavailable } from "./engine/engine.ts";
import { engineError } from "./engine/engine-error.ts";
import { findMachineProblems } from "./engine/find-machine-problem.ts";
import {
  createNetwork,
  createNetworkForMoves,
  reachNetwork,
  requirePublishing,
} from "./engine/network.ts";
import { ensureNodeImage, type ImageChoice, type NodeImage } from "./engine/node-image.ts";
import { removeBoot, removeLeftovers } from "./engine/remove-leftovers.ts";
import { ensureSystemImages, type SystemImages } from "./engine/system-image.ts";
import { startCollector } from "./pod/assertion-volume.ts";
import { findClientAddresses } from "./pod/client-addresses.ts";
import { startClientContainer } from "./pod/client-container.ts";
import { openEngineClock } from "./pod/engine-clock.ts";
import { engineFaults } from "./pod/engine-faults.ts";
import { withExtensions } from "./pod/extension.ts";
import { ioFaults } from "./pod/io-faults.ts";
import { keepPods } from "./pod/keep-pods.ts";
import { memberCommands, startingPods } from "./pod/member-control.ts";
import { holderImage, nameFaults, startFronts } from "./pod/name-faults.ts";
import { createNodeContainer } from "./pod/node-container.ts";
import {
  type Holder,
  introducePeers,
  type Pod,
  type PodPlan,
  startHolder,
  startSideHolder,
} from "./pod/pod.ts";
import { createPodCalls, watchCalls } from "./pod/pod-calls.ts";
import { createPodLinks, delayZones, mayBypassCuts } from "./pod/pod-links.ts";
import { type PodProxies, startProxies } from "./pod/pod-proxies.ts";
import { shellOf } from "./pod/pod-shell.ts";
import type { PodSoftware } from "./pod/pod-software.ts";
import { programSoftware } from "./pod/program-software.ts";
import { startContainers } from "./pod/start-containers.ts";
import { thirdPartySoftware } from "./pod/third-party-software.ts";

// Each node is a pod of two containers. The holder keeps the address and the firewall rules while the node is down, and runs
// the agent that injects network and clock faults. The node's own container joins the holder's network namespace. A front is a
// holder with a constant address, which forwards clients to a node that gets new addresses.

/** Each wraps those before it. */
const extensions = [ioFaults, nameFaults, engineFaults, diskFaults, memberCommands];

const allCapabilities: readonly Capability[] = [
  ...commonCapabilities,
  "shape-links",
  "reset-links",
  "calls",
  "named-calls",
  ...extensions.flatMap(({ capabilities }) => capabilities),
];

/**
 * Runs each node in a real container. A one-way cut drops the packets of one direction, which include the acknowledgements for
 * the other direction.
 */
export function dockerDriver(
  choice: ImageChoice = {},
  missing: ReadonlyMap<string, string> = new Map(),
): Driver {
  const capabilities = new Set(allCapabilities.filter((can) => !missing.has(can)));
  return {
    name: "docker",
    hasContainers: true,
    supports: ({ kind }) => kind === "program" || kind === "containers",
    capabilities,
    missing,
    unavailable,
    async onThisMachine(needs, progress) {
      const problems = await interruptible(
        progress.signal,
        "while checking which faults work on this machine",
        () => findMachineProblems(needs, choice, progress),
      );
      return dockerDriver(choice, problems);
    },
    getImages: (containers, progress) =>
      interruptible(progress.signal, "while preparing the images", async () => {
        const engine = await requireEngine();
        const base = await ensureNodeImage(engine, choice, progress);
        await ensureSystemImages(engine, containers, { base, ...progress });
      }),
    boot: (options) =>
      bootCluster(
        options,
        (creation) => createContainers(options, choice, capabilities, creation),
        (error) =>
          error instanceof InputError ? error : engineError("cannot start the cluster", error),
      ),
  };
}

/** Gets the images, and creates the network. */
async function preparePods(boot: BootOptions, choice: ImageChoice, creation: Creation) {
  const { cleanUps, isolation } = creation;
  const { signal, onProgress, ready } = boot;
  const engine = await requireEngine();
  await requirePublishing(engine);
  await removeLeftovers(engine, onProgress);
  const agent = await bundleModule("./agent/agent-main");
  const image = await ensureNodeImage(engine, choice, { signal, onProgress });
  const { software, images } = await softwareOf(engine, boot, image);
  signal.throwIfAborted();

  const id = randomBytes(4).toString("hex");
  cleanUps.push(async () => {
    const errors = await removeBoot(engine, id);
    if (errors.length > 0) throw new Error(`cannot remove cluster ${id}: ${errors.join("; ")}`);
  });
  const network = `whitewater-${id}`;
  const labels = { [runLabel]: boot.run, [bootLabel]: id, ...ownerLabels(currentOwner()) };
  let addresses: PodPlan["addresses"];
  if (boot.needs.has("new-address"))
    addresses = await createNetworkForMoves(engine, { name: network, labels }, boot.nodes);
  else await createNetwork(engine, { name: network, labels, ...composeTopologyOf(boot) });
  const leftOut = trackLeftOut(onProgress);
  const plan = {
    boot: id,
    network,
    labels,
    image: await holderImage(engine, image, boot),
    publishOn: await reachNetwork(engine, network),
    addresses,
    agentCode: agent.code,
    nodeCode: software.code,
    portsOf(node: string) {
      const { port: client } = containersOf(boot)?.ofRole?.[node] ?? software;
      const probe = probeOf(ready, node);
      return { client, ready: (probe?.kind === "http" && probe.port) || client };
    },
    ...wantsOf(boot),
    hasAssertions: containersOf(boot)?.hasAssertions === true,
    hasOpenNetwork: containersOf(boot)?.hasOpenNetwork === true,
    topology: composeTopologyOf(boot),
    onLeftOut: leftOut.add,
  };
  // A built-in system calls nothing outside, and has no file that could open its network.
  isolation.isOn = boot.deployment.kind === "containers" && !plan.hasOpenNetwork;
  return { engine, image, software, images, leftOut, plan };
}

/** Starts all that must exist before the system's own containers. */
async function startHolders(engine: Engine, plan: PodPlan, boot: BootOptions, creation: Creation) {
  const starting = boot.nodes.map(async (node) => {
    const holder = await startHolder(engine, plan, node);
    creation.cleanUps.push(holder.agent.close);
    return holder;
  });
  const beside = plan.topology.sidecars.map(({ name }) =>
    startSideHolder(engine, plan, name, creation),
  );
  const creating = createClusterDisks(engine, plan, boot, creation);
  const collecting = startCollector(engine, plan, boot, creation);
  await allSettled<unknown>([...starting, ...beside, creating, collecting]);
  return {
    holders: await Promise.all(starting),
    sideHolders: new Map((await Promise.all(beside)).map((holder) => [holder.node, holder])),
    disks: await creating,
    assertions: await collecting,
  };
}

async function createContainers(
  boot: BootOptions,
  choice: ImageChoice,
  capabilities: ReadonlySet<Capability>,
  creation: Creation,
): Promise<RealCluster> {
  const { cleanUps } = creation;
  const { signal, originNs } = boot;
  const prepared = await preparePods(boot, choice, creation);
  const { engine, image, software, images, leftOut, plan } = prepared;
  const { holders, sideHolders, disks, assertions } = await startHolders(
    engine,
    plan,
    boot,
    creation,
  );
  const [{ agent: anyAgent }] = holders as [Holder];
  const clock = await openEngineClock(anyAgent, originNs);
  cleanUps.push(clock.close);
  const common = { originNs, clock, ...wantsOf(boot), logs: software.logs };
  const pods = await allSettled(
    holders.map(async (holder): Promise<Pod> => {
      const dataVolume = disks.dataVolume(holder.node);
      const container = await software.create(plan, { holder, holders, clock, dataVolume });
      return { ...holder, ...common, container, beforeStart: assertions?.sweep };
    }),
  );
  signal.throwIfAborted();

  const fronts = await startFronts(holders, plan, creation);
  const parts = { boot, pods, fronts, sideHolders, software, images, creation };
  const { containers, clients, others, told, proxies, clientContainer } = await startPods(
    engine,
    plan,
    parts,
  );
  const { runReady } = software;
  const podOf = new Map(pods.map((pod) => [pod.node, pod]));
  const { Version: engineVersion } = await engine.version();
  const cluster: RealCluster = {
    nodes: containers,
    sidecars: others,
    controls: [() => ({ capabilities })],
    clockErrorNs: clock.errorNs,
    links: linksOf(podOf, plan, boot, proxies),
    runCheck: (node, run, done) => runCheck(shellOf(memberOf(podOf, node)), run, signal).then(done),
    runOrder: (node, order) => software.runOrder(memberOf(podOf, node), order),
    clients: clients.addresses,
    ready: {
      addresses: clients.ready,
      ...(runReady !== undefined && {
        run: (node, probe) => runReady(memberOf(podOf, node), probe),
      }),
    },
    clientContainer,
    assertions,
    keep: () =>
      keepPods(engine, {
        holders: holders.concat(fronts ?? []),
        containers,
        clients: clients.addresses,
      }),
    starts: await Promise.all(pods.map(software.describeStart)),
    provenance: {
      driver: "docker",
      engine: engineVersion,
      image: `${image.name} ${image.id}`,
      base: image.base,
      ...software.provenance,
      ...disks.provenance,
      ...told,
      ...leftOut.provenance(),
      clients: describeClients(boot, clients.described),
    },
  };
  const started = { ...parts, engine, plan, pods: podOf, containers, disks };
  return withExtensions(cluster, extensions, started);
}

function linksOf(
  pods: ReadonlyMap<string, Pod>,
  plan: Parameters<typeof mayBypassCuts>[0],
  boot: BootOptions,
  proxies?: PodProxies,
): RealCluster["links"] {
  const calls = { ...createPodCalls(pods), ...(proxies && { proxy: proxies.control }) };
  return {
    ...createPodLinks(pods, mayBypassCuts(plan, boot)),
    ...(boot.needs.has("calls") && { calls }),
  };
}

function trackLeftOut(onProgress: BootOptions["onProgress"]) {
  const messages = new Set<string>();
  return {
    add(message: string): void {
      if (!messages.has(message)) onProgress(`warning: ${message}`);
      messages.add(message);
    },
    provenance: () => (messages.size === 0 ? {} : { "left out": [...messages].join("; ") }),
  };
}

function describeClients(boot: BootOptions, fromHere: string): string {
  const isInContainer = Boolean(containersOf(boot)?.client);
  const route = isInContainer ? "pod addresses, from a container" : fromHere;
  return boot.needs.has("lose-messages") ? `${route}, through a proxy that loses messages` : route;
}

/** Starts the nodes and the containers next to them, and runs the setup. */
async function startPods(
  engine: Engine,
  plan: PodPlan,
  {
    boot,
    pods,
    fronts,
    sideHolders,
    software,
    images,
    creation,
  }: {
    readonly boot: BootOptions;
    readonly pods: readonly Pod[];
    readonly fronts: readonly Holder[] | null;
    readonly sideHolders: ReadonlyMap<string, Holder>;
    readonly software: PodSoftware;
    readonly images: SystemImages;
    readonly creation: Creation;
  },
) {
  await delayZones(pods, boot);
  await introducePeers(pods);
  await watchCalls(pods, boot, mayBypassCuts(plan, boot));
  let { beforeStart, claimsExit } = boot;
  // The removal of a failed boot would look like a kill by the host.
  creation.cleanUps.push(() => (claimsExit = undefined));
  const isRestarted = containersOf(boot)?.isRestarted === true;
  let hasEnded = false;
  const onExit = (exit: ProcessExit): void => {
    if (claimsExit?.(exit)) return;
    hasEnded ||= exit.isRestarted !== true;
    creation.onExit(exit);
  };
  const proxies = await startProxies(pods, boot, { ...creation, onExit });
  const containers = new Map(
    pods.map((pod) => [pod.node, createNodeContainer(pod, { ...creation, onExit, isRestarted })]),
  );
  const limits = {
    signal: boot.signal,
    startMs: boot.timeouts?.startMs ?? scaled(defaultStartMs.plain),
  };
  const entrances = pods.map((pod) => fronts?.find(({ node }) => node === pod.node) ?? pod);
  const forClients = { boot, holders: fronts ?? pods, images, creation };
  const startingClients = startClientContainer(engine, plan, forClients);
  // The cleanup would miss containers that are still being created.
  creation.cleanUps.push(() => startingClients.catch(() => undefined));
  const [clientContainer, clients, others] = await Promise.all([
    startingClients,
    findClientAddresses(entrances, { ...plan, engine: engine.endpoint }),
    startContainers(engine, plan, {
      pods: startingPods(boot, pods, containers),
      sideHolders,
      nodes: containers,
      images,
      limits,
      creation,
      early: proxies && beforeStart && { proxies, beforeStart },
    }),
  ]);
  const setup = { ...boot, ...limits, clients: clients.addresses, hasNodeEnded: () => hasEnded };
  const told = await software.settle(pods, setup);
  return { containers, clients, others, proxies, told, clientContainer };
}

async function softwareOf(
  engine: Engine,
  boot: BootOptions,
  base: NodeImage,
): Promise<{ readonly software: PodSoftware; readonly images: SystemImages }> {
  const { deployment } = boot;
  if (deployment.kind !== "program" && deployment.kind !== "containers")
    throw new RangeError(`${boot.systemName} does not run in Docker`);
  if (deployment.kind === "program")
    return { software: await programSoftware(engine, { ...boot, deployment }), images: new Map() };
  const images = await ensureSystemImages(engine, deployment, { ...boot, base });
  return { software: thirdPartySoftware(engine, { ...boot, deployment }, images), images };
}

type Wants = "wantsFirewall" | "wantsShaping" | "wantsClock" | "turnsClocks" | "sharesProcesses";

function wantsOf({ needs, ...boot }: BootOptions): Pick<PodPlan, Wants> {
  const turnsClocks = needs.has("clock") && boot.deployment.kind === "containers";
  return {
    wantsFirewall: needs.has("cut"),
    wantsShaping: needs.has("shape-links") || needs.has("reset-links"),
    wantsClock: needs.has("clock"),
    turnsClocks,
    sharesProcesses: turnsClocks || needs.has("trace-io"),
  };
}

function composeTopologyOf(boot: BootOptions): ComposeTopology {
  const plain = { subnet: null, sidecars: [], places: {}, startsAfter: {} };
  return containersOf(boot)?.topology ?? plain;
}
