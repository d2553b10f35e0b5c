import { type Link, linkKey } from "../../cluster/interfaces/control.ts";
import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import type { StatusProbe } from "../../cluster/interfaces/system.ts";
import { byName } from "../../cluster/interfaces/utilities/callbacks.ts";
import type { Fault, Observation } from "../fault.ts";
import { describeAdminCommands, doneIn } from "./admin-command-probe.ts";

/** `held` counts the messages, timers and disk results that a paused process has not seen yet. */
type NodeState = {
  readonly process: "down" | "starting" | "running" | "paused";
  readonly held: number;
};
/** `stopped` counts the messages that a cut has dropped or a clog has held since the start. */
type LinkReading = { readonly isCut: boolean; readonly stopped: number };

/** What the simulator knows without asking the nodes. Reading it takes no time and changes nothing. */
export type WorldState = {
  node(name: NodeName): NodeState;
  link(link: Link): LinkReading;
  /** Has only the role and the term. */
  status(name: NodeName): StatusProbe;
};

type Proof = (state: WorldState) => Pick<Fault, "probe" | "judge">;

/** A link that carried nothing while it was cut proves nothing. */
const ofLinks: Proof = (state) => ({
  probe: (_context, { effect: { cut = [] } }, done) =>
    done(null, Object.fromEntries(cut.map((link) => [linkKey(link), state.link(link)]))),
  judge(_instance, { before, during, after }) {
    const links = pairs<LinkReading>(before, during);
    const stopped = links.reduce((sum, [, from, to]) => sum + to.stopped - from.stopped, 0);
    return {
      effective: links.some(([, , { isCut }]) => !isCut) ? false : stopped > 0 || null,
      healed: (Object.values(after) as LinkReading[]).every(({ isCut }) => !isCut),
      evidence: () => `simulator: messages stopped on the cut links: ${stopped}`,
    };
  },
});

/** A node that was already down proves nothing, nor does a pause that delayed nothing. */
const ofNodes =
  (wanted: "down" | "paused"): Proof =>
  (state) => ({
    probe: (_context, { targets }, done) => done(null, byName(targets, state.node)),
    judge(_instance, { before, during, after }) {
      const nodes = pairs<NodeState>(before, during).filter(
        ([, { process }]) => process === "running" || process === "starting",
      );
      const changed = nodes.filter(([, , { process }]) => process === wanted);
      const isFelt = changed.some(([, , { held }]) => wanted === "down" || held > 0);
      const described = nodes.map(([node, from, { process, held }]) => {
        const delayed = process === "paused" ? ` (events delayed: ${held})` : "";
        return `${node} was ${from.process}, then ${process}${delayed}`;
      });
      return {
        effective: nodes.length > 0 && changed.length === 0 ? false : isFelt || null,
        healed: (Object.values(after) as NodeState[]).every(({ process }) => process === "running"),
        evidence: () => `simulator: ${described.join("; ") || "no target was running"}`,
      };
    },
  });

/** The next election is not awaited, so that another fault can follow at once. */
const ofTransfer: Proof = (state) => ({
  probe({ admin }, { detail }, done) {
    const probe = state.status(String(detail["from"]));
    const { role = "stopped", term = 0 } = probe.kind === "answers" ? probe.status : {};
    done(null, { role, term, orders: admin.orders() });
  },
  judge({ targets: [node = ""], detail }, { during }) {
    const order = doneIn(during, { order: "transfer", node });
    const hasLeft = during["role"] !== "leader" || during["term"] !== order?.term;
    return {
      effective: order === null ? null : hasLeft,
      healed: true,
      evidence: () =>
        `${describeAdminCommands(during)}; simulator: ${detail["from"]} was then ${during["role"]}`,
    };
  },
});

const proofs: Readonly<Record<NonNullable<Fault["stateProof"]>, Proof>> = {
  links: ofLinks,
  down: ofNodes("down"),
  paused: ofNodes("paused"),
  leader: ofTransfer,
};

/** The same fault, with probes that read the simulator's state and finish synchronously. */
export function provenByState(fault: Fault, state: WorldState): Fault {
  return fault.stateProof ? { ...fault, ...proofs[fault.stateProof](state) } : fault;
}

/** The entries that both observations have. Another fault may have hidden the rest. */
function pairs<T>(before: Observation, during: Observation): [string, T, T][] {
  return Object.keys(during).flatMap((key): [string, T, T][] =>
    key in before ? [[key, before[key] as T, during[key] as T]] : [],
  );
}
