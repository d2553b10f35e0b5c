import type { AdminCommand } from "../../cluster/interfaces/system.ts";
import { doneWord, wordsOf } from "../admin/admin.ts";
import type { Answered, Fault, Lead, Observation } from "../fault.ts";

/** The probe for faults that send admin commands. It records the leader, the members and the responses. */
export const probeAdminCommands: Fault["probe"] = ({ admin }, _instance, done) => {
  admin.look((lead) => done(null, { lead, orders: admin.orders() }));
};

/** The leader in an observation. Null if the probe found no leader or did not run. */
export function leadIn(look: Observation): Lead | null {
  return (look["lead"] ?? null) as Lead | null;
}

/** The response to the command if it succeeded, otherwise null. */
export function doneIn(look: Observation, order: AdminCommand): Answered | null {
  const answered = ordersIn(look)[wordsOf(order)];
  return answered?.answer === doneWord ? answered : null;
}

/** For instance `remove n3: refused (busy) by n1 in term 4`. */
export function describeAdminCommands(look: Observation): string {
  const all = Object.entries(ordersIn(look)).map(
    ([words, { by, term, answer }]) => `${words}: ${answer} by ${by} in term ${term}`,
  );
  return all.length === 0 ? "no admin command was sent" : all.join(", ");
}

function ordersIn(look: Observation): Readonly<Record<string, Answered>> {
  return (look["orders"] ?? {}) as Readonly<Record<string, Answered>>;
}
