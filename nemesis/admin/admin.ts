import type { RunScript } from "../../cluster/interfaces/control.ts";
import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import type { AdminCommand, OrderAnswer } from "../../cluster/interfaces/system.ts";
import { marked } from "../effect.ts";
import type { Admin, Answered, FaultContext } from "../fault.ts";
import { type Known, leaderAmong, queryAll } from "../probes/view-cluster.ts";

/** Sends one admin command to one node. Calls `done` exactly once, within a time limit. */
export type SendOrder = (
  to: NodeName,
  order: AdminCommand,
  done: (answer: OrderAnswer) => void,
) => void;

/** Sends the admin commands (`order`) of one fault instance, and keeps the responses as its evidence. `look` finds the leader. */
export function createAdmin(
  known: Pick<Known, "nodes" | "effects">,
  context: Pick<FaultContext, "status" | "clock">,
  { order: send, runOrder }: { readonly order: SendOrder; readonly runOrder: RunScript },
): Admin {
  const answers: Record<string, Answered> = {};
  const carriedOut: NodeName[] = [];
  let termMin = 0;
  return {
    // Skip paused nodes, which would delay the probe.
    look: (done) =>
      queryAll(known.nodes, new Set(marked(known.effects(), "paused")), context, (probes) => {
        const lead = leaderAmong(probes);
        done(lead === null || lead.term < termMin ? null : lead);
      }),
    order: ({ leader: by, term }, order, done) => {
      termMin = Math.max(termMin, term);
      send(by, order, (answer) => {
        answers[wordsOf(order)] = { by, term, answer: formatAnswer(answer) };
        done(answer.kind === "done");
      });
    },
    orders: () => ({ ...answers }),
    run: (node, order, done) =>
      runOrder(node, order, (error) => {
        if (error === null) carriedOut.push(node);
        done(error);
      }),
    carriedOut: () => [...carriedOut],
  };
}

export function wordsOf({ order, node }: AdminCommand): string {
  return `${order} ${node}`;
}

export const doneWord = "done";

function formatAnswer(answer: OrderAnswer): string {
  return answer.kind === "done" ? doneWord : `${answer.kind} (${answer.reason})`;
}
