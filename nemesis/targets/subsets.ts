import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import { labelOf } from "../../cluster/interfaces/topology.ts";
import type { ClusterView, ElectorateView } from "../fault.ts";
import { callersOf } from "./edges.ts";

export const subsetKeys = ["role", "shard", "zone", "peers", "callers"] as const;

/** A selector such as `{ role: meta, pick: leader }`. It picks among the nodes that match all of its other keys. */
export type Subset = { readonly [Key in (typeof subsetKeys)[number]]?: string | number } & {
  readonly pick?: string;
};

export function isSubset(value: unknown): value is Subset {
  return typeof value === "object" && value !== null && subsetKeys.some((key) => key in value);
}

/** Whether its nodes depend on another node or service, and so on the moment. */
export function isRelative({ peers, callers }: Subset): boolean {
  return (peers ?? callers) !== undefined;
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
  const related = relatedNodes(subset, view);
  if (typeof related === "string") return related;
  const nodes = view.nodes.filter(
    (node) =>
      members.includes(node) &&
      related.every((some) => some.includes(node)) &&
      (role === undefined || roles?.[role]?.includes(node)) &&
      (zone === undefined || zones?.[zone]?.includes(node)),
  );
  return nodes.length > 0 ? nodes : `${subsetName(subset)} has no nodes`;
}

function relatedNodes(
  { peers, callers }: Subset,
  view: ClusterView,
): (readonly NodeName[])[] | string {
  const node = peers === "leader" ? view.leader : peers;
  if (node === null) return "no leader known";
  const services = callers === undefined ? null : callersOf(String(callers), view);
  return [
    ...(node === undefined ? [] : [peersOf(String(node), view)]),
    ...(services === null ? [] : [services.flatMap((name) => view.topology.roles?.[name] ?? [])]),
  ];
}

/** The other nodes that hold the same data: those of its role, and of the shards that it leads or else belongs to. */
export function peersOf(node: NodeName, view: ClusterView): NodeName[] {
  const { roles } = view.topology;
  const own = view.electorates.filter(({ nodes }) => nodes.length > 1 && nodes.includes(node));
  const led = own.filter(({ leader }) => leader === node);
  const shared = led.length > 0 ? led : own;
  return (view.nodes.includes(node) ? view.nodes : []).filter(
    (other) =>
      other !== node &&
      labelOf(roles, other) === labelOf(roles, node) &&
      (shared.length === 0 || shared.some(({ nodes }) => nodes.includes(other))),
  );
}

/** The electorates (sets of nodes that elect one leader, such as shards) whose leaders and followers a subset can pick. */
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
