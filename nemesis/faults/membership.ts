import type { Done } from "../../cluster/interfaces/control.ts";
import { quorumSize } from "../../cluster/interfaces/topology.ts";
import { forEach } from "../../cluster/interfaces/utilities/callbacks.ts";
import { changeMember, type Standing, standingOf } from "../admin/change-member.ts";
import { marked } from "../effect.ts";
import type { ClusterView, Fault, Instance, Observation } from "../fault.ts";
import {
  describeAdminCommands,
  doneIn,
  leadIn,
  probeAdminCommands,
} from "../probes/admin-command-probe.ts";
import { drawWord, wordsSchema } from "../targets/draw-words.ts";
import { drawNodes, nodesSchema, whyNoVoter } from "../targets/select-nodes.ts";
import { backgroundSchema } from "./shared/background.ts";

const standings = ["removed", "learner"] as const satisfies readonly Standing[];
const withSpares = ["added", "replaced"];
const changes = [...standings, ...withSpares];

/**
 * Removes voters one at a time, as an administrator would (Raft thesis, chapter 4). At the heal, they are added as learners,
 * catch up and are promoted. `as: learner` adds them back immediately and keeps them as learners. The remaining voters are
 * always a majority of all nodes.
 *
 * The nodes keep running. A removed node may not know that it was removed, and one that knows may be killed.
 *
 * For a system file, `admin/member-commands.ts` replaces the methods.
 */
export const fault: Fault = {
  name: "membership",
  summary: "Remove, demote, add or replace members, and restore them later",
  examples: ["{ fault: membership, nodes: [leader, random], as: removed, every: 8s, for: 3s }"],
  needs: "orders",
  isUnrepeatable: true,
  usesMemberCommands: true,
  adviceIfIneffective: ({ effect, evidence }) => (effect.joined === undefined ? null : evidence),
  parameters: {
    nodes: nodesSchema,
    as: {
      ...wordsSchema(changes),
      description:
        "The change. `removed`: the nodes leave the cluster until the fault ends. `learner` (built-in Raft only): each node rejoins at once without a vote. If the system file has `spares`, `replaced` swaps the nodes for spares, and `added` adds spares to the nodes' role. Default: chosen at random.",
    },
    via: {
      ...nodesSchema,
      description:
        "For a system file: the member that runs the commands, even if it is cut off. The change is then not undone, and the system may refuse it. `as` must be `removed` or `added`, and `nodes` defaults to the other members.",
    },
    handover: {
      type: "boolean",
      description:
        "Whether the leader of the built-in Raft transfers leadership before it is removed. Default: `true`.",
    },
    background: backgroundSchema("injection", "heal"),
  },
  required: [],

  resolve(view, parameters, rng) {
    if (withSpares.some((word) => [parameters["as"]].flat().includes(word)))
      return "only a system file can have `spares`";
    if (parameters["via"] !== undefined) return "only a system file can have `via`";
    const chosen = drawNodes(parameters["nodes"], view, rng, whyNoVoter(view));
    if (typeof chosen === "string") return chosen;
    const standing = drawWord(parameters["as"], standings, rng);
    const spare = removableCount(view);
    if (spare <= 0) return "too few voters would remain";
    const targets = chosen.length <= spare ? chosen : rng.shuffle(chosen).slice(0, spare);
    const detail = { as: standing, ...(parameters["handover"] === false && { handover: false }) };
    return { targets, detail, effect: { away: targets } };
  },

  detail: (nodes) => ({
    as: { enum: changes },
    handover: { type: "boolean" },
    via: { enum: nodes },
    spares: { type: "array", items: { enum: nodes } },
  }),

  effectOf: ({ targets }) => ({ away: targets }),

  /** A change that cannot be made is not an injection failure. The probes report that it did not happen. */
  inject(context, instance, done) {
    const handsOver = instance.detail["handover"] !== false;
    const change = (node: string, next: Done): void =>
      changeMember(context, node, wantedOf(instance), () => next(null), handsOver);
    forEach(instance.targets, change, done);
  },

  heal(context, { targets }, done) {
    forEach(targets, (node, next) => changeMember(context, node, "voter", next), done);
  },

  probe: probeAdminCommands,

  judge(instance, { before, during, after }) {
    const looks = { before, during, after };
    const seen = Object.entries(looks).map(([when, look]) => `${when} ${describe(instance, look)}`);
    return {
      effective: isChanged(instance, before, during),
      healed: areAll(instance, after, "voter"),
      evidence: () => `${seen.join("; ")}; ${describeAdminCommands(during)}`,
    };
  },
};

/** How many more voters the leader's group can lose. Nodes that are permanently gone do not count as voters. */
function removableCount({ topology, leader, voters, effects }: ClusterView): number {
  const group =
    topology.groups.find(({ nodes }) => nodes.includes(leader ?? "")) ?? topology.groups[0];
  if (group === undefined) return 0;
  const gone = [...marked(effects, "retired"), ...marked(effects, "away")];
  return (voters ?? group.nodes).filter((node) => !gone.includes(node)).length - quorumSize(group);
}

function wantedOf({ detail }: Instance): Standing {
  return standings.find((word) => word === detail["as"]) ?? "removed";
}

/** Trusts only a leader whose membership is committed. */
function areAll({ targets }: Instance, look: Observation, standing: Standing): boolean {
  const lead = leadIn(look);
  const isSettled = lead?.members?.isSettled === true;
  return isSettled && targets.every((node) => standingOf(lead, node) === standing);
}

/** True if the change was observed and is new. False if the cluster confirmed a change that did not happen. */
function isChanged(instance: Instance, before: Observation, during: Observation): boolean | null {
  const isPromised = wasPromised(instance, during);
  if (!areAll(instance, during, wantedOf(instance))) return isPromised ? false : null;
  return isPromised || areAll(instance, before, "voter") ? true : null;
}

/** Whether the cluster confirmed every command, and its membership is now committed. */
function wasPromised(instance: Instance, during: Observation): boolean {
  const order = wantedOf(instance) === "learner" ? "add" : "remove";
  const isOrdered = instance.targets.every((node) => doneIn(during, { order, node }) !== null);
  return isOrdered && leadIn(during)?.members?.isSettled === true;
}

function describe({ targets }: Instance, look: Observation): string {
  const lead = leadIn(look);
  if (lead === null) return "no leader observed";
  const words = targets.map((node) => `${node} ${standingOf(lead, node) ?? "not reported"}`);
  const isSettled = lead.members?.isSettled === true;
  return `${words.join(", ")} according to ${lead.leader} in term ${lead.term}${isSettled ? "" : ", not committed"}`;
}
