import type { Json, NodeName } from "../../cluster/interfaces/node-env.ts";
import { leaderNames, selectors } from "../../cluster/interfaces/selector-words.ts";
import {
  type Group,
  majoritySize,
  membersOf,
  oneGroup,
  type Topology,
} from "../../cluster/interfaces/topology.ts";
import type { Rng } from "../../cluster/interfaces/utilities/rng.ts";
import { marked } from "../effect.ts";
import type { ClusterView } from "../fault.ts";
import { drawEntry, orListOf } from "./draw-words.ts";
import {
  electoratesOf,
  isRelative,
  isSubset,
  ledNodes,
  nodesOf,
  type Subset,
  subsetName,
} from "./subsets.ts";
import { surplusOf } from "./surplus.ts";

type Word = (typeof selectors)[number];

/** One choice of a parameter that takes nodes. */
type Selector =
  | { readonly kind: Word }
  | { readonly kind: "subset"; readonly subset: Subset }
  | { readonly kind: "names"; readonly names: readonly Json[] };

// `checkSubsets` checks the keys of a mapping, because it knows the roles and zones.
const name = { title: "a node or a selector", type: ["string", "object"], minLength: 1 };
const names = { type: "array", minItems: 1, items: name };

/** JSON Schema of a parameter that takes nodes, in the YAML form. */
export const nodesSchema: object = {
  ...orListOf(
    `${selectors.join(", ")}, a node, a mapping with role, shard or zone, or a list to choose from`,
    name,
    {
      anyOf: [name, names],
    },
  ),
  description:
    "The target nodes: `leader`, `follower`, `minority`, `majority`, `first-surplus`, `last-surplus`, `random`, `all` or a node name. `each` is every node in turn, and `event-node` is the node where a trigger's event happened. `[n1, n2]` picks one of the two, and `[[n1, n2]]` targets both. `{ role: meta, pick: leader }` picks within a `role`, `shard` or `zone`. `{ peers: leader }` is the other nodes of that node's role and shard, and `{ callers: db }` is the services that use a service. Default: `random`.",
};

/** Parses one of the words, a node's name, a subset, or a list of names and subsets. */
export function parseSelector(choice: Json): Selector {
  if (Array.isArray(choice)) return { kind: "names", names: choice };
  if (isSubset(choice)) return { kind: "subset", subset: choice };
  if (leaderNames.includes(String(choice))) return { kind: "leader" };
  const kind = selectors.find((word) => word === choice);
  return kind === undefined ? { kind: "names", names: [String(choice)] } : { kind };
}

export function drawSelector(value: Json | undefined, fallback: Word, rng: Rng): Selector {
  return parseSelector(drawEntry(value, rng) ?? fallback);
}

/**
 * Returns the nodes that a selector chooses, in cluster order, or a short reason why there are none.
 *
 * `excluded` returns why a node cannot be a target (`already down`), or null if it can. The sizes of `minority` and `majority`
 * apply to each group, and that of `all` to all nodes, but excluded nodes are never chosen. A selector for a specific node
 * (`leader` or a name) never falls back to another node.
 */
export function selectNodes(
  selector: Selector,
  view: ClusterView,
  rng: Rng,
  excluded: (node: NodeName) => string | null,
): readonly NodeName[] | string {
  const candidates = view.nodes.filter((node) => excluded(node) === null);
  const draw = (sizeOf: (count: number) => number, within = oneGroup(view.nodes)) => {
    const of = membersOf(within);
    const drawn = new Set<NodeName>();
    const isFull = ({ nodes }: Group): boolean =>
      nodes.filter((node) => drawn.has(node)).length >= sizeOf(nodes.length);
    const fits = (node: NodeName): boolean =>
      !within.groups.some((group) => group.nodes.includes(node) && isFull(group));
    if (!of.some(fits)) {
      if (within.groups.length > 1)
        return `no role or shard is large enough for a ${selector.kind}`;
      return `a cluster of ${of.length} has no ${selector.kind}`;
    }
    const able = candidates.filter((node) => of.includes(node) && fits(node));
    if (able.length === 0) return whyNone(of.filter(fits), excluded);
    for (const node of rng.shuffle(able)) if (fits(node)) drawn.add(node);
    return view.nodes.filter((node) => drawn.has(node));
  };
  switch (selector.kind) {
    case "leader":
      if (view.leader === null) return "no leader known";
      return candidates.includes(view.leader) ? [view.leader] : whyNone([view.leader], excluded);
    case "follower": {
      if (view.leader === null) return "no leader known";
      const led = ledNodes(view);
      const followers = candidates.filter((node) => node !== view.leader && led.includes(node));
      return followers.length === 0 ? "no follower is available" : [rng.pick(followers)];
    }
    case "minority":
      return draw((count) => count - majoritySize(count), votingGroups(view));
    case "majority":
      return draw(majoritySize, votingGroups(view));
    case "first-surplus":
    case "last-surplus": {
      // After a change of leader, the opposite order alone could take the same nodes again.
      const rank = (node: NodeName): number => (view.firstSurplus?.includes(node) ? 1 : 0);
      const order =
        selector.kind === "first-surplus"
          ? candidates
          : candidates.toReversed().sort((a, b) => rank(a) - rank(b));
      const surplus = surplusOf(order, view);
      return surplus.length === 0 ? "`needs` leaves no follower to spare" : surplus;
    }
    case "random":
      return draw(() => 1);
    case "all":
      return draw((count) => count);
    case "subset":
      return pickFrom(selector.subset, view, rng, excluded);
    case "names": {
      const named = namesIn(selector.names, view, rng);
      if (typeof named === "string") return named;
      const known = view.nodes.filter((node) => named.includes(node));
      const unknown = named.filter(
        (node) => !known.includes(node) && !view.outside?.includes(node),
      );
      if (unknown.length > 0) return `unknown node ${unknown.join(", ")}`;
      if (known.length === 0) return `${named.join(", ")} not in the cluster`;
      const left = known.filter((node) => candidates.includes(node));
      return left.length === 0 ? whyNone(known, excluded) : left;
    }
  }
}

/** Replaces the subsets and services in a list with the nodes that they pick. Returns a short reason if one of them picks none. */
export function namesIn(list: readonly Json[], view: ClusterView, rng: Rng): NodeName[] | string {
  const { application, roles = {} } = view.topology;
  const services = new Map(application && Object.entries(roles));
  const picked = list.map((one) => {
    if (!isSubset(one)) return services.get(String(one)) ?? [String(one)];
    const nodes = pickFrom(one, view, rng, () => null);
    // A node may have no peers, which leaves the rest of the list.
    return typeof nodes === "string" && isRelative(one) && list.length > 1 ? [] : nodes;
  });
  return picked.find((one) => typeof one === "string") ?? picked.flat();
}

function pickFrom(
  subset: Subset,
  view: ClusterView,
  rng: Rng,
  excluded: (node: NodeName) => string | null,
): readonly NodeName[] | string {
  const all = nodesOf(subset, view);
  if (typeof all === "string") return all;
  const pick = parseSelector(subset.pick ?? "all");
  const among = (nodes: readonly NodeName[], selector: Selector) =>
    nodes.length === 0 || (selector.kind === "minority" && nodes.length < 3)
      ? `${subsetName(subset)} has no ${pick.kind}`
      : selectNodes(
          selector,
          { ...view, nodes, topology: oneGroup(nodes), electorates: [] },
          rng,
          excluded,
        );
  if (pick.kind !== "leader" && pick.kind !== "follower") return among(all, pick);
  const led = electoratesOf(subset, view).filter(({ leader }) => leader !== null);
  const leaders = all.filter((node) => led.some(({ leader }) => leader === node));
  const followers = all.filter((node) =>
    led.some(({ nodes, leader }) => leader !== node && nodes.includes(node)),
  );
  return among(pick.kind === "leader" ? leaders : followers, { kind: "random" });
}

/** The groups in which a minority or majority is counted. Sets of nodes with their own leader replace the groups they overlap. */
function votingGroups({ topology, electorates }: ClusterView): Topology {
  const own = electorates.flatMap(({ nodes }) => (nodes.length > 1 ? oneGroup(nodes).groups : []));
  const voters = membersOf({ groups: own });
  const others = topology.groups.filter(
    ({ nodes }) => !nodes.some((node) => voters.includes(node)),
  );
  return { groups: [...own, ...others] };
}

function whyNone(nodes: readonly NodeName[], excluded: (node: NodeName) => string | null): string {
  return nodes.map((node) => `${node} ${excluded(node) ?? ""}`.trim()).join(", ");
}

/** Explains why a node cannot be the target of a fault that needs a running process. */
export function whyAsleep(view: ClusterView): (node: NodeName) => string | null {
  return (node) => {
    if (marked(view.effects, "retired").includes(node)) return "retired";
    if (view.down.has(node)) return "already down";
    return marked(view.effects, "paused").includes(node) ? "already paused" : null;
  };
}

/** Explains why a node cannot be the target of an admin command that needs a voter. */
export function whyNoVoter(view: ClusterView): (node: NodeName) => string | null {
  const whyNot = whyAsleep(view);
  // If no leader reports the voters, use those of the healthy cluster: the heal would make any other node a voter too.
  const voters = view.voters ?? membersOf(view.topology);
  return (node) => {
    if (marked(view.effects, "away").includes(node)) return "already removed or demoted";
    if (!voters.includes(node)) return "not a voter";
    return whyNot(node);
  };
}

/**
 * Chooses nodes for a parameter among those that `excluded` allows. The default is one running node. Returns a short reason if
 * there are none.
 */
export function drawNodes(
  value: Json | undefined,
  view: ClusterView,
  rng: Rng,
  excluded: (node: NodeName) => string | null = whyAsleep(view),
  fallback: Word = "random",
): readonly NodeName[] | string {
  return selectNodes(drawSelector(value, fallback, rng), view, rng, excluded);
}
