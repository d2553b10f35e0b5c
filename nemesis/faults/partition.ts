import type { Link } from "../../cluster/interfaces/control.ts";
import type { Json, NodeName } from "../../cluster/interfaces/node-env.ts";
import type { Rng } from "../../cluster/interfaces/utilities/rng.ts";
import type { ClusterView, Fault, Observation } from "../fault.ts";
import { provenByProbes } from "../probes/link-probe.ts";
import { drawEntry, wordsSchema } from "../targets/draw-words.ts";
import {
  between,
  betweenGroups,
  bridge,
  halves,
  isolate,
  majoritiesRing,
  oneWay,
} from "../targets/partition-shapes.ts";
import { drawNodes, namesIn, nodesSchema } from "../targets/select-nodes.ts";
import { ledNodes } from "../targets/subsets.ts";
import { unlessCut } from "./shared/link-fault.ts";
import { aimEntry, checkEntry } from "./shared/partition-entries.ts";

/** Explicit sides of the partition, instead of a shape. */
const groupsSchema = {
  title: "a list of groups of nodes, such as [[n1, n2], [n3, n4, n5]]",
  description:
    "The sides of the partition, such as `[[n1, n2], [n3, n4, n5]]` or `[{ zone: a }, { zone: b }]`.",
  type: "array",
  minItems: 2,
  items: {
    title: "a list of nodes, or a mapping with role, shard or zone",
    type: ["array", "object"],
    minItems: 1,
    items: { title: "a node", type: ["string", "object"], minLength: 1 },
  },
};

const leaderShapes = ["isolate-leader", "deafen-leader", "leader-in-minority"];
const shapes = [
  "isolate",
  ...leaderShapes,
  "halves",
  "bridge",
  "majorities-ring",
  "one-way",
  "minority-third",
];

/**
 * Silently drops messages between nodes, on links that form one of several shapes. Clients still reach every node.
 *
 * - `isolate` and `one-way` choose their victim at random. `one-way` also chooses whether it can still receive or still send.
 * - `leader-in-minority` leaves the leader some followers, so its entries are on several nodes when they are overwritten.
 * - `deafen-leader` lets the leader send but not receive for a moment, and then isolates it. The others have its last
 *   messages, but it never learns that.
 * - `groups` names fixed sides instead of a shape.
 */
export const fault: Fault = {
  name: "partition",
  summary: "Create a network partition between nodes",
  examples: [
    "{ fault: partition, shape: [isolate-leader, halves], every: 10s..20s, for: 5s }",
    "{ fault: partition, groups: [[n1, n2], [n3, n4, n5]], every: 15s, for: 4s }",
  ],
  color: "violet",
  needsNoLoad: true,
  stateProof: "links",
  byHand: ({ effects, healedAt }) =>
    `partition the network between the nodes: ${effects}. Clients still reach all nodes. Heal it at ${healedAt}.`,
  checkEntry,
  aimEntry,
  needs: "cut",
  parameters: {
    shape: {
      ...wordsSchema(shapes),
      description: "Which links to cut. Set either `shape` or `groups`.",
    },
    groups: groupsSchema,
    nodes: {
      ...nodesSchema,
      description: "With `shape: isolate` or `one-way`: the nodes to cut off. Default: `random`.",
    },
    from: {
      ...nodesSchema,
      description:
        "With `shape: isolate` and `nodes`: cuts `nodes` off from only these nodes, such as `{ peers: leader }`. Default: all others.",
    },
  },
  // Either `shape` or `groups` is required, which `checkNemesis` enforces.
  required: [],

  leaderUse({ shape }) {
    if (!leaderShapes.some((one) => [shape].flat().includes(one))) return null;
    return Array.isArray(shape) ? "lookup" : "target";
  },

  resolve(view, parameters, rng) {
    const { groups } = parameters;
    const shape = groups === undefined ? String(drawEntry(parameters["shape"], rng)) : "groups";
    const drawn =
      groups === undefined
        ? drawShape(shape, parameters, view, rng)
        : drawGroups(groups as Json[], view, rng);
    if (typeof drawn === "string") return drawn;
    if (drawn.links.length === 0)
      return `the partition (${shape}) cuts no links in a cluster of this size`;
    const [{ targets }, cut] = [drawn, withOutside(drawn, view)];
    const heard = shape === "deafen-leader" ? { heardForMs: rng.int(50, 200) } : {};
    const others = drawn.others && { others: drawn.others };
    return unlessCut({ targets, detail: { shape, ...heard, ...others }, effect: { cut } }, view);
  },

  detail: (nodes) => ({
    others: { title: "a list of nodes", type: "array", items: { enum: nodes } },
    shape: { enum: [...shapes, "groups"] },
    heardForMs: { title: "a number of milliseconds", type: "integer", minimum: 0, maximum: 10_000 },
  }),

  effectOf({ effect: { cut = [] } }) {
    return cut.length === 0 ? "effect.cut lists no links" : { cut };
  },

  inject({ control, clock }, { targets, detail, effect: { cut = [] } }, done) {
    const { heardForMs } = detail;
    if (typeof heardForMs !== "number") {
      control.cut(cut, done);
      return;
    }
    const isHeard = ({ from }: Link): boolean => targets.includes(from);
    control.cut(
      cut.filter((link) => !isHeard(link)),
      (error) => {
        if (error !== null) done(error);
        else clock.setTimer(heardForMs, () => control.cut(cut.filter(isHeard), done));
      },
    );
  },

  heal({ control }, { effect }, done) {
    control.join(effect.cut ?? [], done);
  },

  ...provenByProbes,
};

type Drawn = {
  readonly targets: readonly NodeName[];
  readonly links: readonly Link[];
  /** Set if the targets lose only these nodes. */
  readonly others?: readonly NodeName[];
};

/** A node that joins during the partition would connect its sides, so it shares the cuts of a node that is not a victim. */
function withOutside({ targets, links }: Drawn, { nodes, outside = [] }: ClusterView): Link[] {
  const host = nodes.find((node) => !targets.includes(node)) ?? nodes[0];
  const side = (node: NodeName) => (node === host ? [node, ...outside] : [node]);
  return links.flatMap((link) =>
    side(link.from).flatMap((from) => side(link.to).map((to) => ({ from, to }))),
  );
}

function drawGroups(groups: readonly Json[], view: ClusterView, rng: Rng): Drawn | string {
  const sides = groups.map((side) => namesIn(Array.isArray(side) ? side : [side], view, rng));
  const problem = sides.find((side) => typeof side === "string");
  if (problem !== undefined) return problem;
  const links = betweenGroups(view.nodes, sides as NodeName[][]);
  return { targets: view.nodes.filter((node) => links.some(({ from }) => from === node)), links };
}

function drawAround(
  shape: string,
  { nodes: chosen, from }: Observation,
  view: ClusterView,
  rng: Rng,
): Drawn | string {
  const targets = drawNodes(chosen, view, rng, () => null);
  if (typeof targets === "string") return targets;
  const lost = from === undefined ? view.nodes : drawNodes(from, view, rng, () => null);
  if (typeof lost === "string") return lost;
  const others = lost.filter((node) => !targets.includes(node));
  const links = betweenGroups(view.nodes, [targets, others]);
  if (shape === "isolate") return { targets, links, ...(from !== undefined && { others }) };
  const isMute = rng.chance(1, 2);
  return { targets, links: links.filter((link) => targets.includes(link.from) === isMute) };
}

/** `targets` are the nodes that are cut off, or all nodes if the shape has no victim. */
function drawShape(
  shape: string,
  parameters: Observation,
  view: ClusterView,
  rng: Rng,
): Drawn | string {
  const { nodes, leader } = view;
  if (
    parameters["nodes"] !== undefined &&
    (shape === "isolate" || parameters["shape"] === "one-way")
  )
    return drawAround(shape, parameters, view, rng);
  const shuffled = rng.shuffle(nodes);
  const random = rng.pick(nodes);
  const victim = leaderShapes.includes(shape) ? leader : random;
  if (victim === null) return "no leader known";
  const half = Math.floor(nodes.length / 2);
  switch (shape) {
    case "isolate":
    case "isolate-leader":
    case "deafen-leader":
      return { targets: [victim], links: isolate(nodes, victim) };
    case "leader-in-minority": {
      const ordered = [victim, ...shuffled.filter((node) => node !== victim)];
      const led = ledNodes(view);
      // With roles, half of all nodes could be a majority of the leader's own role.
      const role =
        Object.values(view.topology.roles ?? {}).find((one) => one.includes(victim)) ?? led;
      const peers = ordered.filter((node) => led.includes(node) && role.includes(node));
      const targets = [victim, ...peers.slice(1, Math.floor(peers.length / 2))];
      return {
        targets,
        links: between(
          targets,
          ordered.filter((node) => !targets.includes(node)),
        ),
      };
    }
    case "halves":
      return { targets: shuffled.slice(0, half), links: halves(shuffled) };
    case "minority-third": {
      const targets = shuffled.slice(0, Math.ceil(nodes.length / 3) - 1);
      return { targets, links: between(targets, shuffled.slice(targets.length)) };
    }
    case "bridge":
      return { targets: nodes, links: bridge(shuffled) };
    case "majorities-ring":
      if (nodes.length < 3) return "majorities-ring needs at least three nodes";
      return { targets: nodes, links: majoritiesRing(shuffled) };
    case "one-way": {
      const left = rng.pick(["only-hears", "only-sends"] as const);
      return { targets: [victim], links: oneWay(nodes, victim, left) };
    }
    default:
      return `unknown shape ${shape}`;
  }
}
