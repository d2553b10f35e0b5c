import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import type { ClusterView, ElectorateView } from "../fault.ts";

export const subsetKeys = ["role", "shard", "zone"] as const;

/** A selector such as `{ role: meta, pick: leader }`. It picks among the nodes that match all of its other keys. */
export type Subset = { readonly [Key in (typeof subsetKeys)[number]]?: string | number } & {
  readonly pick?: string;
};

export function isSubset(value: unknown): value is Subset {
  return typeof value === "object" && value !== null && subsetKeys.some((key) => key in value);
}

/** Such as `role meta in zone a`. */
export function subsetName(subset: Subset): string {
  return subsetKeys.flatMap((key) => (key in subset ? `${key} ${subset[key]}` : [])).join(" in ");
}

/** The nodes to pick from, in cluster order, or a short reason why there are none. */
export function nodesOf(subset: Subset, view: ClusterView): readonly NodeName[] | string {
  const { role, shard, zone } = subset;
  const { roles, zones } = view.topology;
  const members = shard === undefined ? view.nodes : electoratesOf(subset, view)[0]?.nodes;
  if (members === undefined) {
    const known = view.electorates.flatMap((one) => one.shard ?? []).join(", ");
    return `no node reported the shard ${shard} (reported: ${known || "none"})`;
  }
  const nodes = view.nodes.filter(
    (node) =>
      members.includes(node) &&
      (role === undefined || roles?.[role]?.includes(node)) &&
      (zone === undefined || zones?.[zone]?.includes(node)),
  );
  return nodes.length > 0 ? nodes : `${subsetName(subset)} has no nodes`;
}

/** The electorates whose leaders and followers a subset can pick. */
export function electoratesOf({ shard }: Subset, view: ClusterView): readonly ElectorateView[] {
  const { electorates, nodes, leader } = view;
  if (shard !== undefined) return electorates.filter((one) => one.shard === String(shard));
  return electorates.length > 0 ? electorates : [{ nodes, leader }];
}

/** `view.leader` and the nodes that follow it. If those are not known, they are the nodes that lead nothing. */
export function ledNodes({ nodes, leader, electorates }: ClusterView): readonly NodeName[] {
  const own = electorates.find((one) => one.leader === leader && one.nodes.length > 1);
  const isLed = (node: NodeName) => !electorates.some((one) => one.leader === node);
  return own?.nodes ?? nodes.filter((node) => node === leader || isLed(node));
}
