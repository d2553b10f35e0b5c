import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import {
  type Group,
  nodesBehind,
  quorumSize,
  spareCount,
  tolerates,
} from "../../cluster/interfaces/topology.ts";
import type { ClusterView } from "../fault.ts";
import { withShards } from "../verdict/quorums.ts";

// Implements the selectors `first-surplus` and `last-surplus`: as many followers as the cluster can lose while it keeps a
// quorum and a node that accepts clients. If n1 leads five nodes, they are n2 and n3, or n4 and n5.

/** Whether the group can lose a node, and then needs several others. A quorum of one says nothing about replication. */
export function hasSurplus(group: Group): boolean {
  return quorumSize(group) > 1 && spareCount(group) > 0;
}

/**
 * Takes followers in this order until only a bare quorum is left. With majorities, the opposite order takes none of the same
 * nodes, so every node is in one of the two quorums.
 */
export function surplusOf(order: readonly NodeName[], view: ClusterView): NodeName[] {
  const topology = withShards(view.topology, view.electorates);
  const leaders = [view, ...view.electorates].map(({ leader }) => leader);
  const replicas = topology.groups.filter(hasSurplus).flatMap(({ nodes }) => nodes);
  const entry = nodesBehind(topology.entry ?? view.nodes, topology);
  const surplus: NodeName[] = [];
  for (const node of order.filter((one) => replicas.includes(one) && !leaders.includes(one))) {
    const lost = [...view.down, ...surplus, node];
    if (tolerates(topology, lost) && entry.some((one) => !lost.includes(one))) surplus.push(node);
  }
  return view.nodes.filter((node) => surplus.includes(node));
}
