import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import type { StatusProbe } from "../../cluster/interfaces/system.ts";
import type { Topology } from "../../cluster/interfaces/topology.ts";
import { collectByName } from "../../cluster/interfaces/utilities/callbacks.ts";
import type { Roster } from "../admin/roster.ts";
import { type Effect, marked } from "../effect.ts";
import type { ClusterView, FaultContext, FaultLimits, Lead } from "../fault.ts";
import type { CallGraph } from "./call-graph.ts";
import { queryStatus } from "./status-probe.ts";

// Builds the view from which a fault chooses its targets. Electorates are sets of nodes that each elect their own leader.

/** What the nemesis knows without contacting the nodes. */
export type Known = {
  readonly nodes: readonly NodeName[];
  readonly faultLimits: FaultLimits;
  readonly hasRealDisks?: boolean;
  /** Returns the current effects of all instances. */
  readonly effects: () => readonly Effect[];
  readonly topology: Topology;
  /** Whether the first role reports may still be missing. */
  readonly isStarting?: () => boolean;
  readonly roster?: Roster | undefined;
  readonly calls?: Pick<CallGraph, "currentEdges"> | undefined;
  /** According to the latest role reports. */
  readonly electorates?: (() => ClusterView["electorates"]) | undefined;
};

/** The result of a status request to each node. */
type Probes = Readonly<Record<NodeName, StatusProbe>>;

/** Requests the status of every node that could respond. The rest of the view comes from `effects`. */
export function viewCluster(
  known: Known,
  context: Pick<FaultContext, "status" | "clock">,
  done: (view: ClusterView) => void,
): void {
  queryAll(nodesIn(known), muteOf(known), context, (probes) => done(viewOf(known, probes)));
}

/** Finds the node that claims to lead in the highest term, ignoring `but`. Null if there is none. */
export function findLeader(
  known: Known,
  context: Pick<FaultContext, "status" | "clock">,
  but: NodeName | null,
  done: (leader: NodeName | null) => void,
): void {
  const mute = muteOf(known);
  if (but !== null) mute.add(but);
  queryAll(nodesIn(known), mute, context, (probes) => done(leadOf(known, probes)?.leader ?? null));
}

/** The current members. */
export function nodesIn({ nodes, roster }: Known): readonly NodeName[] {
  return roster?.membersLike(nodes) ?? nodes;
}

/** The nodes that are known not to respond. */
function muteOf(known: Known): Set<NodeName> {
  const effects = known.effects();
  return new Set([...marked(effects, "paused"), ...marked(effects, "retired")]);
}

/** Collects the status of all nodes, in order. Nodes in `mute` get no request and count as silent. */
export function queryAll(
  nodes: readonly NodeName[],
  mute: ReadonlySet<NodeName>,
  context: Pick<FaultContext, "status" | "clock">,
  done: (probes: Probes) => void,
): void {
  const request = (node: NodeName, next: (probe: StatusProbe) => void): void =>
    mute.has(node) ? next({ kind: "silent" }) : queryStatus(context, node, next);
  collectByName(nodes, request, done);
}

/** The node that claims to lead in the highest term, or null. */
export function leaderAmong(probes: Probes): Lead | null {
  let lead: Lead | null = null;
  for (const [leader, probe] of Object.entries(probes)) {
    if (probe.kind !== "answers") continue;
    const { role, term = 0, members = null } = probe.status;
    // The single node of a system without elections counts as the leader.
    const isLeading = role === "leader" || role === "single";
    if (isLeading && term > (lead?.term ?? -1)) lead = { leader, term, members };
  }
  return lead;
}

/** Several claimants at the start may lead different shards. It is too early to say which of them matter. */
function leadOf({ isStarting }: Known, probes: Probes): Lead | null {
  const isClaim = (probe: StatusProbe) =>
    probe.kind === "answers" && probe.status.role === "leader";
  return isStarting?.() && Object.values(probes).filter(isClaim).length > 1
    ? null
    : leaderAmong(probes);
}

/** The view of a healthy cluster. A script that chooses its own targets ignores other active faults. */
export function wholeView(known: Known, leader: NodeName | null): ClusterView {
  return { ...viewOf({ ...known, effects: () => [] }, {}), leader };
}

/** A node that refuses connections is down, whatever stopped it. */
export function viewOf(known: Known, probes: Probes): ClusterView {
  const { roster, faultLimits } = known;
  const nodes = nodesIn(known);
  const effects = known.effects();
  const lead = leadOf(known, probes);
  const refusing = nodes.filter((node) => probes[node]?.kind === "refused");
  // Behind a proxy, a node that refuses to start is silent.
  const broken = marked(effects, "damaged").filter((node) => probes[node]?.kind === "silent");
  return {
    nodes,
    leader: lead?.leader ?? null,
    ...(roster && { outside: [...roster.outside] }),
    topology: roster?.topology() ?? known.topology,
    electorates: known.electorates?.() ?? [],
    ...(known.calls && { edges: known.calls.currentEdges }),
    voters: lead?.members?.voters ?? null,
    down: new Set([...refusing, ...broken, ...marked(effects, "down")]),
    effects,
    faultLimits,
    ...(known.hasRealDisks === true && { hasRealDisks: true }),
  };
}
