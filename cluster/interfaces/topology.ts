import type { NodeName } from "./node-env.ts";

/** Nodes that serve together, such as the voters of a Raft cluster. */
export type Group = {
  readonly name: string;
  readonly nodes: readonly NodeName[];
  /** How many of the nodes must be up and connected to one another for the group to serve. */
  readonly quorum: "majority" | number;
};

/**
 * The groups of a healthy cluster. The system must be available only while every group has its quorum. A node can be in
 * several groups. A node in no group, such as a learner, counts toward no quorum.
 */
export type Topology = readonly Group[];

/** The default topology. */
export function oneGroup(nodes: readonly NodeName[]): Topology {
  return [{ name: "cluster", nodes, quorum: "majority" }];
}

/** More than half of `count` nodes. */
export function majoritySize(count: number): number {
  return Math.floor(count / 2) + 1;
}

export function quorumSize({ nodes, quorum }: Group): number {
  return quorum === "majority" ? majoritySize(nodes.length) : quorum;
}

/** How many more nodes the group can lose after those in `lost`. Negative if it has no quorum without them. */
export function spareCount(group: Group, lost: readonly NodeName[] = []): number {
  return group.nodes.filter((node) => !lost.includes(node)).length - quorumSize(group);
}

/** Whether every group has enough nodes for its quorum without those in `lost`. */
export function tolerates(topology: Topology, lost: readonly NodeName[]): boolean {
  return topology.every((group) => spareCount(group, lost) >= 0);
}

/** The nodes that are in at least one group. */
export function membersOf(topology: Topology): NodeName[] {
  return [...new Set(topology.flatMap(({ nodes }) => nodes))];
}
