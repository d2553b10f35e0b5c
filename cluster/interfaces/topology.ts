import type { NodeName } from "./node-env.ts";

/** How many nodes must be up and connected to one another. */
export type Quorum = "majority" | "all" | number;

/** Nodes that serve together, such as the voters of a Raft cluster. */
export type Group = {
  readonly name: string;
  readonly nodes: readonly NodeName[];
  readonly quorum: Quorum;
  /** Set if the system does not state this quorum with `needs`. */
  readonly isDefault?: boolean;
};

type NodesByName = Readonly<Record<string, readonly NodeName[]>>;

/** The declared shape of a healthy cluster. Its shards are not listed, because the nodes report them during a run. */
export type Topology = {
  /**
   * The system must be available only while every group has its quorum. A node can be in several groups. A node in no group,
   * such as a learner, counts toward no quorum.
   */
  readonly groups: readonly Group[];
  /** In a system file, each node has exactly one role. A built-in system runs all of its roles on every node. */
  readonly roles?: NodesByName;
  /** Failure domains. Each node is in at most one. */
  readonly zones?: NodesByName;
  /** The constant one-way delay between nodes in different zones. */
  readonly zoneLatencyMs?: number;
  /** The nodes that clients talk to. Default: all. */
  readonly entry?: readonly NodeName[];
  /** The Kubernetes Services in `entry`, each with the nodes that may be behind it. A Service has an address, but is no node. */
  readonly services?: NodesByName;
  /** The nodes that start outside the cluster. They are in no group. */
  readonly spares?: readonly NodeName[];
  /** Present for an application, in which each Compose service is a role. */
  readonly application?: {
    /** The services that get no faults. */
    readonly excluded: readonly string[];
    /** The data stores that do not promise to survive a kill. */
    readonly unkillable: readonly string[];
    /** The fake outside services. Only their calls get faults, because they keep their effects in memory. */
    readonly standIns?: readonly string[];
    /** The services that each service waits for at its first start. */
    readonly dependsOn?: Readonly<Record<string, readonly string[]>>;
  };
  readonly shards?: {
    /** The quorum of each shard's nodes. */
    readonly needs?: Quorum;
    /** The quorum of the nodes that lead a shard. */
    readonly leaders?: Quorum;
    /** The most shards in which a sequential schedule forces a failover. */
    readonly failovers?: number;
  };
};

export type NamedNodes = {
  readonly nodeNames?: readonly NodeName[] | undefined;
  /** The number in the name of the first node. Default: 1. */
  readonly firstNode?: number | undefined;
};

/**
 * `n1`, `n2`, ... The names are taken from object keys, which V8 interns and compares by address. This matters because a
 * simulation compares and looks up names for every message. The nodes of an application have the names of its services instead.
 */
export function nodeNames(count: number, system?: NamedNodes): NodeName[] {
  if (system?.nodeNames !== undefined) return [...system.nodeNames];
  const names = Array.from({ length: count }, (_, at) => [
    `n${at + (system?.firstNode ?? 1)}`,
    null,
  ]);
  return Object.keys(Object.fromEntries(names));
}

/** The default topology. */
export function oneGroup(nodes: readonly NodeName[]): Topology {
  return { groups: [{ name: "cluster", nodes, quorum: "majority", isDefault: true }] };
}

/** Whether the system has no roles, shards or `needs` that replace the default majority. */
export function isPlainMajority({ groups }: Topology): boolean {
  return groups.every(({ isDefault, quorum }) => isDefault && quorum === "majority");
}

/** The services whose nodes get no faults: those with `faults: false`, and the stand-ins. */
export function sparedServices(application: Topology["application"]): string[] {
  return [...(application?.excluded ?? []), ...(application?.standIns ?? [])];
}

export function faultableNodes(
  nodes: readonly NodeName[],
  { roles, application }: Partial<Topology> = {},
): NodeName[] {
  const spared = sparedServices(application);
  return nodes.filter((node) => !spared.includes(labelOf(roles, node) ?? ""));
}

/** Replaces each Service among these names with the nodes that may be behind it. */
export function nodesBehind(
  names: readonly string[],
  { services = {} }: Partial<Topology>,
): NodeName[] {
  return [
    ...new Set(names.flatMap((name) => (Object.hasOwn(services, name) && services[name]) || name)),
  ];
}

/** The names at which a fault on client traffic can act: these nodes, and the Services. */
export function withServices(
  nodes: readonly NodeName[],
  { services = {} }: Partial<Topology> = {},
): string[] {
  return [...new Set([...nodes, ...Object.keys(services)])];
}

/** The role or the zone of a node. */
export function labelOf(labels: NodesByName | undefined, node: NodeName): string | undefined {
  return labels && Object.keys(labels).find((name) => labels[name]?.includes(node));
}

/** More than half of `count` nodes. */
export function majoritySize(count: number): number {
  return Math.floor(count / 2) + 1;
}

export function quorumSize({ nodes, quorum }: Group): number {
  if (quorum === "all") return nodes.length;
  return quorum === "majority" ? majoritySize(nodes.length) : quorum;
}

/** How many more nodes the group can lose after those in `lost`. Negative if it has no quorum without them. */
export function spareCount(group: Group, lost: readonly NodeName[] = []): number {
  return group.nodes.filter((node) => !lost.includes(node)).length - quorumSize(group);
}

/** Whether every group has enough nodes for its quorum without those in `lost`. */
export function tolerates(topology: Topology, lost: readonly NodeName[]): boolean {
  return topology.groups.every((group) => spareCount(group, lost) >= 0);
}

/** The nodes that are in at least one group. */
export function membersOf(topology: Topology): NodeName[] {
  const members = new Set<NodeName>();
  for (const { nodes } of topology.groups) for (const node of nodes) members.add(node);
  return [...members];
}
