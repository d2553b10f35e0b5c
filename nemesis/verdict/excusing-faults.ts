import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import type { Topology } from "../../cluster/interfaces/topology.ts";
import type { Effect } from "../effect.ts";
import { hasQuorums } from "./quorums.ts";

/** A fault, and the cluster at its injection. */
export type Strike = Pick<Topology, "groups"> & {
  readonly targets: readonly NodeName[];
  /** Of this fault, and of those that overlap it. */
  readonly effects: readonly Effect[];
  /** Null stands for a leader that is not known, so any node may be it. */
  readonly leaders: readonly (NodeName | null)[];
  readonly hasFailover: boolean;
};

/**
 * The situations in which a system owes no service although it has its quorums. The nemesis reports them in the `quorum` line, so
 * every check ignores them, and the limit of `recovery` runs from the heal.
 */
const situations: readonly ((strike: Strike) => boolean)[] = [
  (strike) => !strike.hasFailover && hitsLeader(strike),
];

export function excusesService(strike: Strike): boolean {
  return situations.some((applies) => applies(strike));
}

export function hitsLeader(strike: Omit<Strike, "hasFailover">): boolean {
  return strike.leaders.some((leader) => leader === null || hitsAll(strike, [leader]));
}

/** Whether each of these nodes is a target, or none of them can be part of a quorum. */
export function hitsAll(
  { groups, targets, effects }: Omit<Strike, "hasFailover">,
  nodes: readonly NodeName[],
): boolean {
  const spared = nodes.filter((node) => !targets.includes(node));
  return !hasQuorums({ groups: [...groups, { name: "", nodes: spared, quorum: 1 }] }, effects);
}
