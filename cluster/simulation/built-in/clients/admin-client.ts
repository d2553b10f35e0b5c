import type { Outcome, Request } from "../../../interfaces/node-env.ts";
import type { AdminCommand, GiveOrder, OrderAnswer } from "../../../interfaces/system.ts";
import { fieldsOf } from "../body-fields.ts";

/** Sends an admin command (`System.order`) to raft-kv: a leadership transfer, or a change of its members. */
export const giveKvOrder: GiveOrder = (env, to, order, timeoutMs, done) => {
  env.requester.request(to, formatOrder(order), timeoutMs, (outcome) =>
    done(adminOutcome(outcome)),
  );
};

function formatOrder({ order, node }: AdminCommand): Request {
  if (order === "transfer") return { method: "POST", path: "/transfer", body: { to: node } };
  return { method: "POST", path: "/members", body: { [order]: node } };
}

/** Only a rejection by the API proves that nothing started. An aborted transfer did start, but is over. */
function adminOutcome(outcome: Outcome): OrderAnswer {
  if (outcome.kind === "not-sent") return { kind: "refused", reason: "nobody listens" };
  if (outcome.kind === "lost") return { kind: "unknown", reason: outcome.error };
  const { status, body } = outcome;
  if (status === 200) return { kind: "done" };
  const { error } = fieldsOf(body);
  const reason = typeof error === "string" ? error : `http-${status}`;
  return { kind: [409, 421].includes(status) ? "refused" : "unknown", reason };
}
