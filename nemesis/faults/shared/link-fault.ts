import { type Link, linkKey } from "../../../cluster/interfaces/control.ts";
import { type LinkShape, plainLink } from "../../../cluster/interfaces/link-shape.ts";
import type { NodeName } from "../../../cluster/interfaces/node-env.ts";
import type { Rng } from "../../../cluster/interfaces/utilities/rng.ts";
import { type LinkMark, marked } from "../../effect.ts";
import type { ClusterView, Fault, FaultTraits, Instance, Observation } from "../../fault.ts";
import { drawWord, wordsSchema } from "../../targets/draw-words.ts";
import { drawNodes, drawSelector, nodesSchema, selectNodes } from "../../targets/select-nodes.ts";

const directions = ["both", "from", "to"] as const;

/** The parts that differ between the faults that shape their targets' links. */
export type LinkFault = FaultTraits &
  Pick<Fault, "name" | "summary" | "examples" | "probe" | "judge" | "fit"> & {
    /** The mark of the affected links in the effect. For `cut`, the links are clogged. */
    readonly mark: LinkMark;
    readonly parameters?: Fault["parameters"];
    /** The schemas of the fields that `draw` returns. */
    readonly detail?: Readonly<Record<string, object>>;
    /** Returns the `LinkShape` fields for the instance's detail, or a short reason why there are none. */
    draw?(parameters: Observation, rng: Rng): Observation | string;
  };

export function linkFault({ mark, parameters, detail, draw, ...given }: LinkFault): Fault {
  return {
    ...given,
    needs: "shape-links",
    parameters: {
      nodes: nodesSchema,
      direction: {
        ...wordsSchema(directions),
        description:
          "Which traffic of `nodes` is affected: what they send (`from`), what they receive (`to`), or `both`. Default: chosen at random.",
      },
      from: {
        ...nodesSchema,
        description:
          "The senders. Use `from` and `to` instead of `nodes` and `direction`. Default: `all`, if `to` is set.",
      },
      to: { ...nodesSchema, description: "The receivers. Default: `all`, if `from` is set." },
      ...parameters,
    },
    required: [],
    isExclusive: mark !== "cut",
    checkEntry: ({ from, to, nodes, direction }) =>
      (from ?? to) !== undefined && (nodes ?? direction) !== undefined
        ? { path: [], message: "expected from and to, or nodes and direction, got both" }
        : null,

    resolve(view, written, rng) {
      // A node's counters cannot distinguish two instances.
      if (mark !== "cut" && marked(view.effects, mark).length > 0) return `links already ${mark}`;
      const ends = drawEnds(view, written, rng);
      if (typeof ends === "string") return ends;
      const links = linksOf(view.nodes, ends);
      if (links.length === 0) return "a single node has no links";
      const drawn = draw?.(written, rng) ?? {};
      if (typeof drawn === "string") return drawn;
      const { targets, ...which } = ends;
      const instance = { targets, detail: { ...which, ...drawn }, effect: { [mark]: links } };
      return mark === "cut" ? unlessCut(instance, view) : instance;
    },

    detail: (nodes) => ({
      direction: { enum: directions },
      others: { title: "a list of nodes", type: "array", items: { enum: nodes } },
      ...detail,
    }),

    effectOf({ targets, detail, effect }, { nodes }) {
      const direction = directions.find((word) => word === detail["direction"]) ?? "both";
      const others = Array.isArray(detail["others"])
        ? { others: detail["others"].map(String) }
        : {};
      const links = effect[mark] ?? linksOf(nodes, { targets, direction, ...others });
      return links.length === 0 ? "a single node has no links" : { [mark]: links };
    },

    inject({ control }, { effect, detail }, done) {
      const { direction, others, ...shape } = detail;
      const isClogged = mark === "cut";
      control.shapeLinks(
        effect[mark] ?? [],
        { ...plainLink, isClogged, ...(shape as Partial<LinkShape>) },
        done,
      );
    },

    heal({ control }, { effect }, done) {
      control.shapeLinks(effect[mark] ?? [], null, done);
    },
  };
}

/** Returns the instance, unless other faults have already cut all of its links. */
export function unlessCut(instance: Instance, { effects }: ClusterView): Instance | string {
  const alreadyCut = new Set(marked(effects, "cut").map(linkKey));
  const { cut: links = [] } = instance.effect;
  return links.every((link) => alreadyCut.has(linkKey(link))) ? "links already cut" : instance;
}

/** The target nodes, and which of their links are affected. */
type Ends = {
  readonly targets: readonly NodeName[];
  readonly direction: (typeof directions)[number];
  /** The nodes at the other end of the links. Default: all nodes. */
  readonly others?: readonly NodeName[];
};

/** Uses `from` and `to` if either is set, and `nodes` and `direction` otherwise. */
function drawEnds(view: ClusterView, written: Observation, rng: Rng): Ends | string {
  const select = (name: string) => drawNodes(written[name], view, rng, () => null, "all");
  const { from, to } = written;
  if (from === undefined && to === undefined) {
    const selector = drawSelector(written["nodes"], "random", rng);
    const direction = drawWord(written["direction"], directions, rng);
    const targets = selectNodes(selector, view, rng, () => null);
    return typeof targets === "string" ? targets : { targets, direction };
  }
  const direction = from === undefined ? "to" : "from";
  const targets = select(direction);
  if (typeof targets === "string") return targets;
  if (from === undefined || to === undefined) return { targets, direction };
  const others = select("to");
  return typeof others === "string" ? others : { targets, direction, others };
}

/** Returns the links in node order. */
function linksOf(nodes: readonly NodeName[], { targets, direction, others = nodes }: Ends): Link[] {
  const isMeant = ({ from, to }: Link): boolean =>
    (direction !== "to" && targets.includes(from) && others.includes(to)) ||
    (direction !== "from" && targets.includes(to) && others.includes(from));
  const links = nodes.flatMap((from) => nodes.map((to) => ({ from, to })));
  return links.filter((link) => link.from !== link.to && isMeant(link));
}
