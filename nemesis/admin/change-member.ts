import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import type { AdminCommand } from "../../cluster/interfaces/system.ts";
import type { Admin, FaultContext, Lead } from "../fault.ts";

/** A node's membership state. */
export type Standing = "voter" | "learner" | "removed";

type Context = Pick<FaultContext, "clock"> & { readonly admin: Pick<Admin, "look" | "order"> };

const stepsMax = 8;
/** A change waits for the one before it, and a learner must catch up. */
const pauseMs = 100;

/**
 * Moves a node to a membership state by sending admin commands, each to the current leader. Fails after `stepsMax` steps.
 * Succeeds when the leader reports the wanted state and no earlier change is pending. Until then, a command that got no
 * response may still take effect.
 *
 * A leader is asked to transfer leadership first, as an administrator would, unless `handsOver` is false. If the transfer
 * fails, the leader is removed anyway.
 */
export function changeMember(
  { admin, clock }: Context,
  node: NodeName,
  wanted: Standing,
  done: (error: Error | null) => void,
  handsOver = true,
): void {
  let hasHandedOver = !handsOver;

  function step(left: number): void {
    const again = (): void => step(left - 1);
    admin.look((lead) => {
      const standing = standingOf(lead, node);
      if (standing === wanted && lead?.members?.isSettled === true) {
        done(null);
      } else if (left === 0) {
        const actual = standing === null ? "no leader reports its state" : `it is ${standing}`;
        const why = standing === wanted ? "the change is not committed" : actual;
        done(new Error(`could not change ${node} to ${wanted}: ${why}`));
      } else if (lead === null || standing === null || standing === wanted) {
        clock.setTimer(pauseMs, again);
      } else {
        const heir = hasHandedOver ? null : heirOf(lead, node);
        hasHandedOver ||= heir !== null;
        const change: AdminCommand = { order: nextOrder(standing, wanted), node };
        const order: AdminCommand = heir === null ? change : { order: "transfer", node: heir };
        admin.order(lead, order, (isDone) => {
          if (isDone) again();
          else clock.setTimer(pauseMs, again);
        });
      }
    });
  }
  step(stepsMax);
}

/** If the node is the leader, the node that should take over: the next voter. */
function heirOf({ leader, members }: Lead, node: NodeName): NodeName | null {
  if (leader !== node || members === null) return null;
  const { voters } = members;
  const heir = voters[(voters.indexOf(node) + 1) % voters.length];
  return heir === undefined || heir === node ? null : heir;
}

/** Null if there is no leader, or the leader does not report its members. */
export function standingOf(lead: Lead | null, node: NodeName): Standing | null {
  if (!lead?.members) return null;
  const { voters, learners } = lead.members;
  if (voters.includes(node)) return "voter";
  return learners.includes(node) ? "learner" : "removed";
}

/** A voter must be removed before it becomes a learner. A removed node must be a learner before it becomes a voter. */
function nextOrder(standing: Standing, wanted: Standing): AdminCommand["order"] {
  if (standing === "voter" || wanted === "removed") return "remove";
  return standing === "learner" ? "promote" : "add";
}
