import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import type { Topology } from "../../cluster/interfaces/topology.ts";
import type { Effect } from "../effect.ts";
import { hasQuorums } from "./quorums.ts";

// Decides whether a fault excuses an outage, because it took away the leader or all of a given set of nodes.

/** A fault, and the cluster at its injection. */
export type Strike = Pick<Topology, "groups"> & {
  readonly targets: readonly NodeName[];
  /** Of this fault, and of those that overlap it. */
  readonly effects: readonly Effect[];
  /** Null stands for a leader that is not known, so any node may be it. */
  readonly leaders: readonly (NodeName | null)[];
};

export function hitsLeader(strike: Strike): boolean {
  return strike.leaders.some((leader) => leader === null || hitsAll(strike, [leader]));
}

/** Whether each of these nodes is a target, or none of them can be part of a quorum. */
export function hitsAll({ groups, targets, effects }: Strike, nodes: readonly NodeName[]): boolean {
  const spared = nodes.filter((node) => !targets.includes(node));
  // The extra group asks whether one of the spared nodes can still be part of a quorum.
  return !hasQuorums({ groups: [...groups, { name: "", nodes: spared, quorum: 1 }] }, effects);
}
