import { partitionSides } from "porcupine-ts/internal";
import type { Place } from "../application-result.ts";
import { groupBy } from "../group-by.ts";
import type { FaultResult, RunResult } from "../result.ts";

export type ClusterShape = {
  readonly [key in "nodes" | "roles" | "zones"]?: RunResult[key] | undefined;
};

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
    // The nodes of an application are named after their services.
    if (role === undefined || some[0] === role || some[0].startsWith(`${role}-`))
      return some.join(separator);
    const all = roles?.[role] ?? [];
    if (some.length > 1 && isWhole(all)) return `all ${role} nodes`;
    if (some.length > namesMax) return `${some.length} of ${all.length} ${role} nodes`;
    return `${some.join(separator)} (${role})`;
  });
  return parts.join(", ");
}

/** The caller of an application's entry. No Compose service can have this name. */
export const clients = "test clients";

/** `worker → postgres`, or `postgres`. */
export function placeName(place: Place): string {
  return "service" in place ? place.service : `${place.caller} → ${place.callee}`;
}

export function edgeOf({ detail: { caller, callee } }: Pick<FaultResult, "detail">): Place | null {
  return typeof caller === "string" && typeof callee === "string" ? { caller, callee } : null;
}

/** The edge of a fault, the sides of a partition that has no single victim, or the nodes. */
export function describeTargets(fault: FaultResult, cluster: ClusterShape): string {
  const edge = edgeOf(fault);
  if (edge !== null) return placeName(edge);
  const sides = partitionSides(fault.targets, fault.effect?.cut ?? []);
  return (sides.length > 0 ? sides : [fault.targets])
    .map((side) => describeNodes(side, cluster))
    .join(" / ");
}
