import { groupBy } from "../group-by.ts";
import type { RunResult } from "../result.ts";

export type ClusterShape = { readonly [key in "roles" | "zones"]?: RunResult[key] | undefined };

const namesMax = 4;

/** The role or the zone of a node. */
export function nameIn(sets: ClusterShape["roles"], node: string): string | undefined {
  return Object.entries(sets ?? {}).find(([, nodes]) => nodes.includes(node))?.[0];
}

/** `zone a`, `n7 (gateway)` or `9 of 20 storage nodes`. Without roles and zones, it lists every name. */
export function describeNodes(
  nodes: readonly string[],
  { roles, zones = {} }: ClusterShape,
  separator = " ",
): string {
  const isWhole = (set: readonly string[]) =>
    set.length > 0 && set.every((node) => nodes.includes(node));
  if (nodes.length > 1 && isWhole(Object.values(roles ?? {}).flat())) return "all nodes";
  const whole = Object.entries(zones).filter(([, set]) => isWhole(set));
  if (nodes.length > 1 && whole.flatMap(([, set]) => set).length === nodes.length) {
    return whole.map(([zone]) => `zone ${zone}`).join(" and ");
  }
  const parts = groupBy(nodes, (node) => nameIn(roles, node)).map((some) => {
    const role = nameIn(roles, some[0]);
    if (role === undefined) return some.join(separator);
    const all = roles?.[role] ?? [];
    if (some.length > 1 && isWhole(all)) return `all ${role} nodes`;
    if (some.length > namesMax) return `${some.length} of ${all.length} ${role} nodes`;
    return `${some.join(separator)} (${role})`;
  });
  return parts.join(", ");
}
