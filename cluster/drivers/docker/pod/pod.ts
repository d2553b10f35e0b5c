import { Readable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import type Docker from "dockerode";
import { type Pack, pack } from "tar-stream";
import type {
  ComposeTopology,
  NodeContainer,
  ServiceSettings,
} from "../../../interfaces/container.ts";
import { ClusterError } from "../../../interfaces/errors.ts";
import {
  scaled,
  timeoutScale,
  timeoutScaleVariable,
} from "../../../interfaces/utilities/timeout-scale.ts";
import {
  type AgentCalls,
  agentPort,
  clockCapabilities,
  outsideResolver,
  ownProcessesVariable,
} from "../../agent/agent-protocol.ts";
import type { Creation } from "../../real-cluster.ts";
import type { Labels } from "../../run-labels.ts";
import { type Engine, isPodman } from "../engine/engine.ts";
import { engineError } from "../engine/engine-error.ts";
import { type Agent, openAgent } from "./agent-client.ts";
import type { EngineClock } from "./engine-clock.ts";

// A pod is the two containers of one node. The holder owns the address, the firewall rules and the published ports, which so
// outlast a kill, and runs the agent that injects faults. The node's container joins its network namespace. A boot is one start
// of a cluster, and a move is a `new-address` fault.

/** The user of built-in nodes. The holder's agent runs as root, with one capability. */
export const nodeUid = 1000;

export const allStreams: Docker.ContainerAttachOptions = {
  stream: true,
  hijack: true,
  stdin: true,
  stdout: true,
  stderr: true,
};

/** What all pods of a boot have in common. */
export type PodPlan = {
  /** Uniquely identifies this boot, and is part of all names. */
  readonly boot: string;
  readonly network: string;
  readonly image: string;
  readonly labels: Labels;
  /** The Docker host address on which ports are published. Null: the clients are inside the network. */
  readonly publishOn: string | null;
  readonly agentCode: Uint8Array;
  /** The bundled program of a built-in system; null if the nodes bring their own software. */
  readonly nodeCode: Uint8Array | null;
  /** A node's ports for clients and for an HTTP `ready` probe. 0: it has none. */
  readonly portsOf: (node: string) => { readonly client: number; readonly ready: number };
  /** Whether the agent must be able to drop packets. */
  readonly wantsFirewall: boolean;
  /** Whether the agent must be able to delay packets and drop some of them. */
  readonly wantsShaping: boolean;
  readonly wantsClock: boolean;
  /** Whether the agent skews clocks by patching process memory, for nodes that bring their own software. */
  readonly turnsClocks: boolean;
  /** Whether the nodes share the process namespaces of their holders. */
  readonly sharesProcesses?: boolean;
  /** Whether containers get a volume for the output of the Antithesis SDKs. */
  readonly hasAssertions?: boolean;
  /** If nodes may move: the addresses of each, starting with its first. */
  readonly addresses?: Readonly<Record<string, readonly string[]>> | undefined;
  /** Whether the holder forwards packets to a node. */
  readonly isFront?: boolean;
  /** Entries for the /etc/hosts of the pod, as `NAME:ADDRESS`. */
  readonly extraHosts?: readonly string[];
  readonly hasOpenNetwork: boolean;
  readonly topology: ComposeTopology;
  /** Reports something that the system's files ask for and this run goes without. */
  readonly onLeftOut: (message: string) => void;
};

/** A running container that owns a node's network identity, with its agent. */
export type Holder = {
  readonly engine: Engine;
  readonly node: string;
  /** Its address in the boot's network. A move changes that of a `Pod`. */
  readonly address: string;
  /** Every address that it may have. Firewall rules name all of them, so they outlast a move. */
  readonly addresses: readonly string[];
  readonly mac: string;
  /** The Docker host ports that forward to the pod; null if none are published. */
  readonly published: {
    readonly client: number;
    readonly agent: number;
    readonly ready: number;
  } | null;
  readonly agent: Agent;
  readonly containerId: string;
  readonly service?: ServiceSettings | undefined;
};

/** A holder, and a node's container. */
export type Pod = Holder & {
  /** The start of the run on this machine's monotonic clock, in nanoseconds. */
  readonly originNs: number;
  readonly clock: EngineClock;
  /** Patterns of files in the container that are logs, too. */
  readonly logs: readonly string[];
  /** Whether its wall clock can be skewed. */
  readonly wantsClock: boolean;
  /** Whether the agent skews it by patching process memory. */
  readonly turnsClocks: boolean;
  /** Runs before each start of the container. */
  readonly beforeStart?: (() => Promise<void>) | undefined;
  /** An upgrade replaces the container and sets `version`, so do not keep a reference across a start. */
  container: ReturnType<Engine["getContainer"]>;
  version?: string;
  /** The engine's name for the network interface, after a move. */
  engineInterface?: string;
  /** Set if the next start needs a new container, with this command and no data. */
  joinCommand?: NodeContainer["command"] | undefined;
};

export async function startHolder(engine: Engine, plan: PodPlan, node: string): Promise<Holder> {
  let agent: Agent | null = null;
  try {
    if (plan.nodeCode !== null) {
      await engine.createVolume({ Name: volumeOf(plan, node), Labels: plan.labels });
    }
    const holder = await createHolder(engine, plan, node);
    if (plan.nodeCode !== null) {
      await holder.putArchive(Readable.from(packVolume(plan.nodeCode)), { path: "/whitewater" });
    }
    const stream = await holder.attach(allStreams);
    agent = openAgent(engine, { node, stream });
    await holder.start();
    const [{ NetworkSettings: settings }] = await Promise.all([
      holder.inspect(),
      agent.ask("hello", {
        wantsFirewall: plan.wantsFirewall,
        wantsShaping: plan.wantsShaping,
        turnsClocks: plan.turnsClocks,
      }),
    ]);
    const joined = settings.Networks[plan.network];
    const { IPAddress = "", IPPrefixLen, MacAddress = "", Gateway: gateway = "" } = joined ?? {};
    if (isIsolated(plan, node)) {
      const subnet = `${IPAddress}/${IPPrefixLen}`;
      await isolate(agent, node, { subnet, gateway, resolvesAtGateway: await isPodman(engine) });
    }
    return {
      engine,
      node,
      address: IPAddress,
      addresses: plan.addresses?.[node] ?? [IPAddress],
      mac: MacAddress,
      published:
        plan.publishOn === null
          ? null
          : await waitForPorts(holder, settings.Ports, plan.portsOf(node)),
      agent,
      containerId: holder.id,
      service: plan.topology.services?.[node],
    };
  } catch (error) {
    agent?.close();
    if (error instanceof ClusterError && error.code === "E_AGENT") {
      throw new ClusterError(
        "E_AGENT",
        `${error.message}. The image needs Node 18 or later, iptables for partitions, and perl for packet delay`,
        { node },
        { cause: error },
      );
    }
    throw engineError(`cannot create the containers of ${node}`, error);
  }
}

/**
 * Starts the holder of a container that is no node. Each start gives a container a new namespace, so only a holder has the
 * rules before the first instruction, and after a restart.
 */
export async function startSideHolder(
  engine: Engine,
  plan: PodPlan,
  name: string,
  { detachers }: Pick<Creation, "detachers">,
): Promise<Holder> {
  const plain = {
    publishOn: null,
    wantsShaping: false,
    turnsClocks: false,
    sharesProcesses: false,
  };
  const holder = await startHolder(engine, { ...plan, ...plain }, name);
  detachers.push(holder.agent.close);
  await holder.agent.ask("stay", {});
  return holder;
}

function isIsolated({ hasOpenNetwork, topology }: PodPlan, node: string): boolean {
  return !hasOpenNetwork || topology.places[node]?.isInternal === true;
}

async function isolate(
  agent: Agent,
  node: string,
  network: Parameters<AgentCalls["isolate"]>[0],
): Promise<void> {
  await agent.ask("isolate", network).catch((error: Error) => {
    throw engineError(`cannot isolate ${node}`, error.message, {
      advice:
        "the node image needs iptables, and the Docker host's kernel needs connection tracking. To run without isolation, write `network: open` and `ignore: [internal]` in the system file",
    });
  });
}

/** Four parallel runs of this size still fit into the ARP table. */
const unpinnedMax = 15;

/**
 * By default, Linux keeps 1,024 learned ARP entries for all containers together, and then drops packets to other peers. 33 nodes
 * that talk to each other exceed that. Permanent entries do not count.
 */
export async function introducePeers(holders: readonly Holder[]): Promise<void> {
  if (holders.length <= unpinnedMax) return;
  const all = holders.map(({ address, mac }) => [address, mac] as const);
  await Promise.all(
    holders.map(({ agent }, at) => agent.ask("pin", { peers: all.toSpliced(at, 1) })),
  );
}

const portsWithinMs = scaled(15_000);
const portsEveryMs = 50;

/**
 * Docker Desktop reports published ports some time after the container has started. Null if they never appear: the
 * pod may still be reachable by its address.
 */
async function waitForPorts(
  holder: Docker.Container,
  first: Docker.ContainerInspectInfo["NetworkSettings"]["Ports"] | null,
  { client, ready }: ReturnType<PodPlan["portsOf"]>,
): Promise<Holder["published"]> {
  let ports = first;
  const portOf = (port: number): number => Number(ports?.[`${port}/tcp`]?.[0]?.HostPort ?? 0);
  const untilMs = performance.now() + portsWithinMs;
  while (performance.now() < untilMs) {
    if ([client, agentPort, ready].every((port) => port === 0 || portOf(port) > 0))
      return { client: portOf(client), agent: portOf(agentPort), ready: portOf(ready) };
    await sleep(portsEveryMs);
    ports = (await holder.inspect()).NetworkSettings.Ports;
  }
  return null;
}

/** The holder owns the address, network namespace, published port and rules, and runs the agent. */
async function createHolder(engine: Engine, plan: PodPlan, node: string) {
  const name = volumeOf(plan, node);
  const used = [...Object.values(plan.portsOf(node)), agentPort].filter((port) => port > 0);
  const ports = plan.publishOn === null ? [] : used.map((port) => `${port}/tcp`);
  const { [node]: place } = plan.topology.places;
  const endpoint = endpointOf(plan, node, place?.ip ?? plan.addresses?.[node]?.[0]);
  const toAnyPort = [{ HostIp: plan.publishOn ?? "", HostPort: "" }];
  // Docker may forward lookups of outside names from the host's namespace, where the pod's rules do not apply. It forwards
  // them from the pod to a server that is named here. Podman would no longer resolve the names of the services.
  const hasNoResolver = isIsolated(plan, node) && !(await isPodman(engine));
  return engine.createContainer({
    name: `${name}-holder`,
    Image: plan.image,
    Hostname: place?.hostname ?? node,
    Labels: plan.labels,
    User: "0:0",
    ...attachedProgram(plan.agentCode),
    Env: [
      `WHITEWATER_BOOT=${plan.boot}`,
      `${timeoutScaleVariable}=${timeoutScale()}`,
      `${ownProcessesVariable}=1`,
    ],
    ExposedPorts: Object.fromEntries(ports.map((port) => [port, {}])),
    // Containers in this namespace find each other by node name.
    NetworkingConfig: { EndpointsConfig: { [plan.network]: endpoint } },
    HostConfig: {
      ...confined,
      Binds: plan.nodeCode === null ? [] : [`${name}:/whitewater`],
      CapAdd: ["NET_ADMIN", ...(plan.sharesProcesses ? clockCapabilities : [])],
      // The node's orphans would otherwise remain as zombies.
      ...(plan.sharesProcesses && { Init: true }),
      LogConfig: { Type: "none", Config: {} },
      NetworkMode: plan.network,
      ...(hasNoResolver && { Dns: [outsideResolver] }),
      ...(plan.isFront && { Sysctls: { "net.ipv4.ip_forward": "1" } }),
      ExtraHosts: [...(plan.extraHosts ?? [])],
      DnsSearch: [...(place?.searchDomains ?? [])],
      // Used where this machine does not route to the pod's address.
      PortBindings: Object.fromEntries(ports.map((port) => [port, toAnyPort])),
    },
  });
}

export function endpointOf(plan: PodPlan, node: string, ip?: string): Docker.EndpointSettings {
  const aliases = plan.topology.places[node]?.aliases ?? [];
  return { Aliases: [node, ...aliases], ...(ip && { IPAMConfig: { IPv4Address: ip } }) };
}

/** Runs a bundled program that takes its commands from standard input. */
export function attachedProgram(code: Uint8Array): Docker.ContainerCreateOptions {
  return {
    Entrypoint: ["node"],
    Cmd: ["-e", Buffer.from(code).toString("utf8")],
    OpenStdin: true,
    StdinOnce: true,
    AttachStdin: true,
    AttachStdout: true,
    AttachStderr: true,
  };
}

export function volumeOf({ boot }: PodPlan, node: string): string {
  return `whitewater-${boot}-${node}`;
}

export const confined: Docker.HostConfig = {
  CapDrop: ["ALL"],
  SecurityOpt: ["no-new-privileges"],
  ReadonlyRootfs: true,
  Tmpfs: { "/run": "", "/tmp": "" },
  RestartPolicy: { Name: "no" },
};

/** The initial contents of the volume. */
function packVolume(nodeCode: Uint8Array): Pack {
  const archive = pack();
  const addFolder = (name: string, uid: number): void => {
    archive.entry({ name, type: "directory", mode: 0o755, uid, gid: uid });
  };
  const addFile = (name: string, bytes: Uint8Array | string): void => {
    archive.entry({ name, mode: 0o644 }, Buffer.from(bytes));
  };
  addFolder("program", 0);
  addFile("program/node.cjs", nodeCode);
  addFolder("control", 0);
  addFile("control/clock", "+0 x1\n");
  addFolder("node", nodeUid);
  addFolder("node/data", nodeUid);
  archive.finalize();
  return archive;
}
