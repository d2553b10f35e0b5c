import type { Json, NodeName } from "../../cluster/interfaces/node-env.ts";
import type { Rng } from "../../cluster/interfaces/rng.ts";
import {
  type Group,
  majoritySize,
  membersOf,
  oneGroup,
} from "../../cluster/interfaces/topology.ts";
import { marked } from "../effect.ts";
import type { ClusterView } from "../fault.ts";
import { drawEntry, orListOf } from "./draw-words.ts";

export const selectors = ["leader", "follower", "minority", "majority", "random", "all"] as const;

/** What other protocols call their leader. */
export const leaderNames: readonly string[] = ["coordinator", "primary", "master"];

type Word = (typeof selectors)[number];

/** One choice of a parameter that takes nodes. */
type Selector =
  | { readonly kind: Word }
  | { readonly kind: "names"; readonly names: readonly NodeName[] };

const name = { type: "string", minLength: 1 };
const names = { type: "array", minItems: 1, items: name };

/** JSON Schema of a parameter that takes nodes, in the YAML form. */
export const nodesSchema: object = {
  ...orListOf(`${selectors.join(", ")}, a node, or a list to choose from`, name, {
    anyOf: [name, names],
  }),
  description:
    "The target nodes: `leader`, `follower`, `minority`, `majority`, `random`, `all` or a node name. `each` is every node in turn, and `event-node` is the node where a trigger's event happened. `[n1, n2]` picks one of the two, and `[[n1, n2]]` targets both. Default: `random`.",
};

/** Parses one of the words, a node's name, or a list of names. */
export function parseSelector(choice: Json): Selector {
  if (Array.isArray(choice)) return { kind: "names", names: choice.map(String) };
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
    if (!of.some(fits)) return `a cluster of ${of.length} has no ${selector.kind}`;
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
      const followers = candidates.filter((node) => node !== view.leader);
      return followers.length === 0 ? "no follower is available" : [rng.pick(followers)];
    }
    case "minority":
      return draw((count) => count - majoritySize(count), view.topology);
    case "majority":
      return draw(majoritySize, view.topology);
    case "random":
      return draw(() => 1);
    case "all":
      return draw((count) => count);
    case "names": {
      const known = view.nodes.filter((node) => selector.names.includes(node));
      const unknown = selector.names.filter((node) => !known.includes(node));
      if (known.length < selector.names.length) return `unknown node ${unknown.join(", ")}`;
      const left = known.filter((node) => candidates.includes(node));
      return left.length === 0 ? whyNone(known, excluded) : left;
    }
  }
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
