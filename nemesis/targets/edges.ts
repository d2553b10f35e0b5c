import type { Edge } from "../../cluster/interfaces/calls.ts";
import type { Link } from "../../cluster/interfaces/control.ts";
import type { Topology } from "../../cluster/interfaces/topology.ts";
import type { ClusterView, FaultTraits, Observation } from "../fault.ts";

// Chooses the targets of faults on an application's calls. An edge is a pair of services of which one calls the other.

/** How long a fault waits for a call on its edge. Many workers poll every five seconds. */
export function callLimitMs(load: { readonly roundMs?: number | undefined } = {}): number {
  // A suite may make a call once in a round, and a trap may let a few messages pass.
  return 6000 + 3 * (load.roundMs ?? 0);
}

/** The links from each replica of the caller to each replica of the callee. */
export function linksOf({ caller, callee }: Edge, roles: Topology["roles"] = {}): Link[] {
  const links = (roles[caller] ?? []).flatMap((from) =>
    (roles[callee] ?? []).map((to) => ({ from, to })),
  );
  return links.filter(({ from, to }) => from !== to);
}

/** The edges that an entry may hit. An entry that names both ends gets its edge even if the warm-up did not use it. */
export function matchingEdges(
  { edges = [], topology }: Pick<ClusterView, "edges" | "topology">,
  { caller, callee }: Observation,
  { onEdge, onStandIn }: FaultTraits,
): Edge[] {
  if (typeof caller === "string" && typeof callee === "string") return [{ caller, callee }];
  const { excluded = [], unkillable = [], standIns = [] } = topology.application ?? {};
  const spared = onEdge === "kills-caller" && caller === undefined ? unkillable : [];
  return edges
    .filter((edge) => edge.perSecond > 0 && !spared.includes(edge.caller))
    .filter((edge) => !excluded.includes(edge.caller) && !excluded.includes(edge.callee))
    .filter((edge) => !onStandIn || standIns.includes(edge.callee))
    .filter((edge) => edge.caller === (caller ?? edge.caller))
    .filter((edge) => edge.callee === (callee ?? edge.callee))
    .map((edge) => ({ caller: edge.caller, callee: edge.callee }));
}

/** The services that call this one or name it in `depends_on`, and that a fault may kill. */
export function callersOf(
  callee: string,
  { edges = [], topology }: Pick<ClusterView, "edges" | "topology">,
): string[] {
  const { excluded = [], unkillable = [], dependsOn = {} } = topology.application ?? {};
  const calls = (caller: string): boolean =>
    dependsOn[caller]?.includes(callee) === true ||
    edges.some((edge) => edge.caller === caller && edge.callee === callee);
  return Object.keys(topology.roles ?? {}).filter(
    (name) => calls(name) && ![callee, ...excluded, ...unkillable].includes(name),
  );
}
