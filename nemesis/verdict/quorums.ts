import { electorateName } from "porcupine-ts/internal";
import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import {
  type Group,
  isPlainMajority,
  membersOf,
  type Quorum,
  quorumSize,
  type Topology,
} from "../../cluster/interfaces/topology.ts";
import { type Effect, marked, suspendsService } from "../effect.ts";
import type { ElectorateView } from "../fault.ts";

// Decides whether the system must keep serving under the active faults. A group is a set of nodes with a quorum, which `needs`
// in the system file sets. An electorate is a set of nodes that elect one leader, such as a shard.

/** A node with one of these marks cannot be part of a quorum. */
const missingMarks = ["down", "paused", "retired", "damaged", "away"] as const;

/** Enough for any cuts among 15 nodes, and for the partition shapes among 50. */
const searchStepsMax = 5000;

/**
 * Adds the groups of the current shards and of their leaders. A majority of all nodes means nothing to a system with shards,
 * declared or not, so it needs every node that no `needs` covers.
 */
export function withShards(
  topology: Topology,
  electorates: readonly ElectorateView[] = [],
): Topology {
  const shards = electorates.filter(({ shard }) => shard !== undefined);
  const unnamed = electorates.filter((one) => electorateName(one) === "");
  if (shards.length === 0 && unnamed.length < 2 && topology.shards === undefined) return topology;
  const { needs, leaders } = topology.shards ?? {};
  const covered = new Set(needs === undefined ? [] : shards.flatMap(({ nodes }) => nodes));
  const groups = topology.groups.map((group): Group => {
    if (!group.isDefault) return group;
    return { ...group, nodes: group.nodes.filter((node) => !covered.has(node)), quorum: "all" };
  });
  for (const shard of shards) {
    // Any node of a shard without a known leader may be the one that `leaders` needs.
    const quorum = leaders !== undefined && shard.leader === null ? "all" : (needs ?? 1);
    groups.push({
      ...groupOf(electorateName(shard), shard.nodes, quorum),
      isDefault: needs === undefined,
    });
  }
  const leading = new Set(shards.flatMap(({ leader }) => leader ?? []));
  if (leaders !== undefined) groups.push(groupOf("the shards' leaders", [...leading], leaders));
  return { ...topology, groups: groups.filter(({ nodes }) => nodes.length > 0) };
}

/** A shard may have fewer nodes than `needs` asks for. It must still serve when all of them are up. */
function groupOf(name: string, nodes: readonly NodeName[], quorum: Quorum): Group {
  return {
    name,
    nodes,
    quorum: typeof quorum === "number" ? Math.min(quorum, nodes.length) : quorum,
  };
}

/**
 * Whether the system owes service while all these effects are active. It does if some nodes are still members, running, not
 * paused and all connected both ways, and they include a quorum of every group.
 */
export function hasQuorums(topology: Topology, effects: readonly Effect[]): boolean {
  const { groups } = topology;
  if (effects.some(suspendsService)) return false;
  // Roles or shards without any `needs` promise nothing under a fault, even one that stops no node.
  if (groups.every(({ isDefault }) => isDefault) && !isPlainMajority(topology))
    return effects.length === 0;
  const missing = new Set<NodeName>();
  for (const mark of missingMarks) for (const node of marked(effects, mark)) missing.add(node);
  const alive = membersOf(topology).filter((node) => !missing.has(node));
  const areEnough = (nodes: readonly NodeName[]): boolean =>
    groups.every(
      (group) => group.nodes.filter((node) => nodes.includes(node)).length >= quorumSize(group),
    );
  const cuts = marked(effects, "cut");
  if (!areEnough(alive)) return false;
  if (cuts.length === 0) return true;
  const cutFrom = new Map(alive.map((node) => [node, new Set<NodeName>()]));
  for (const { from, to } of cuts) {
    cutFrom.get(from)?.add(to);
    cutFrom.get(to)?.add(from);
  }
  let steps = 0;

  /**
   * Either the node with the most cuts is left out, or all nodes that it cannot reach are. Finding a clique is NP-hard, so the
   * search gives up on a contrived set of cuts. The system then owes nothing.
   */
  function hasClique(candidates: readonly NodeName[]): boolean {
    if (++steps > searchStepsMax || !areEnough(candidates)) return false;
    let worst = { node: "", peers: candidates };
    for (const node of candidates) {
      const cut = cutFrom.get(node);
      const peers = candidates.filter((peer) => !cut?.has(peer));
      if (peers.length < worst.peers.length) worst = { node, peers };
    }
    if (worst.peers === candidates) return true;
    return hasClique(worst.peers) || hasClique(candidates.filter((node) => node !== worst.node));
  }
  return hasClique(alive);
}
