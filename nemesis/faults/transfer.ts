import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import type { AdminCommand } from "../../cluster/interfaces/system.ts";
import type { Fault, Instance, Lead } from "../fault.ts";
import {
  describeAdminCommands,
  doneIn,
  leadIn,
  probeAdminCommands,
} from "../probes/admin-command-probe.ts";
import { drawNodes, nodesSchema, whyNoVoter } from "../targets/select-nodes.ts";

/**
 * Asks the leader to transfer leadership to another node (Raft thesis 3.10), as an administrator does before stopping a
 * machine. If the leader or its target is cut off, the leader gives up and the fault has no effect.
 */
export const fault: Fault = {
  name: "transfer",
  summary: "Transfer leadership to another node",
  examples: ["{ fault: transfer, to: follower, every: 5s, for: 1s }"],
  movesLeader: true,
  needsNoLoad: true,
  stateProof: "leader",
  aimEntry: (entry, role) => ({ ...entry, to: role }),
  needs: "orders",
  isMomentary: true,
  leaderUse: () => "lookup",
  parameters: {
    to: { ...nodesSchema, description: "The node that becomes the leader. Default: `follower`." },
  },
  required: [],

  resolve(view, parameters, rng) {
    const { leader } = view;
    if (leader === null) return "no leader known";
    const whyNot = whyNoVoter(view);
    const whyNotTo = (node: NodeName): string | null =>
      node === leader ? "already the leader" : whyNot(node);
    const nodes = drawNodes(parameters["to"], view, rng, whyNotTo, "follower");
    if (typeof nodes === "string") return nodes;
    const to = rng.pick(nodes);
    return { targets: [to], detail: { from: leader }, effect: { leads: [to] } };
  },

  detail: (nodes) => ({ from: { enum: nodes } }),

  effectOf: ({ targets }) => ({ leads: targets }),

  inject({ admin }, instance, done) {
    admin.look((lead) => {
      if (lead === null) done(null);
      else admin.order(lead, orderOf(instance), () => done(null));
    });
  },

  heal(_context, _instance, done) {
    done(null);
  },

  probe: probeAdminCommands,

  judge(instance, { before, during, after }) {
    const ordered = doneIn(during, orderOf(instance));
    const lead = leadIn(during);
    const seen = { before: leadIn(before), during: lead, after: leadIn(after) };
    const leads = Object.entries(seen).map(([when, one]) => `${when} ${describeLead(one)}`);
    return {
      effective: ordered === null ? null : isFollowed(ordered.term, lead, instance),
      healed: seen.after !== null,
      evidence: () => `${leads.join(", ")}; ${describeAdminCommands(during)}`,
    };
  },
};

/** Returns null if a third node was elected meanwhile, or if no leader was observed. */
function isFollowed(term: number, lead: Lead | null, { targets }: Instance): boolean | null {
  if (lead === null) return null;
  if (lead.term <= term) return false;
  return targets.includes(lead.leader) ? true : null;
}

function orderOf({ targets }: Instance): AdminCommand {
  return { order: "transfer", node: targets[0] ?? "" };
}

function describeLead(lead: Lead | null): string {
  return lead === null
    ? "no leader observed"
    : `${lead.leader} was the leader of term ${lead.term}`;
}
