import type { Bug, ClientBug } from "../../../interfaces/program.ts";
import { clerkRules } from "../../clerk-rules.ts";
import type { ClientRules } from "../../client-rules.ts";
import { plantRule } from "../../plant-rule.ts";
import type { Rules } from "../program.ts";

/** The clerk treats a 503 as proof that the request had no effect. */
export const C1: ClientBug<ClientRules> = {
  breaks: "the clerk takes 503 outcome-unknown for a refusal that did nothing",
  clientMaySee: "a put that failed, and whose value is read all the same",
  shownBy:
    "a leader that loses its office while clients wait for it, by a cut, a pause or a transfer",
  plantClient: plantRule("clerk", "effectOf", (call, outcome) =>
    outcome.kind === "response" && outcome.status === 503
      ? { kind: "nothing", error: "outcome-unknown", leader: null }
      : clerkRules.effectOf(call, outcome),
  ),
};

/** A session is named after the thread, so a new client restarts at sequence number 1 in an old session. */
export const C2: ClientBug<ClientRules> = {
  breaks: "a client that starts anew goes on in its thread's old session, and numbers from 1 again",
  clientMaySee: "an acknowledged append that never happened: the store answered an older one",
  shownBy: "appends that time out, so that their clients are replaced",
  plantClient: plantRule("clerk", "sessionOf", ({ thread }) => `t${thread}`),
};

/** A redirect clears the doubt about earlier attempts. */
export const C3: ClientBug<ClientRules> = {
  breaks: "the clerk follows a redirect and no longer counts what it sends as a resend",
  clientMaySee: "a put that failed, and whose value is read all the same",
  shownBy: "a leader that is cut off after it took a put, and a follower that names its successor",
  plantClient: plantRule("clerk", "doubtAfter", (effect, doubt) =>
    effect.kind === "nothing" ? null : clerkRules.doubtAfter(effect, doubt),
  ),
};

/** A retried append is executed again, because nothing records its first execution. */
export const M33: Bug<Rules> = {
  breaks: "no check for duplicates in the state machine",
  clientMaySee: "a duplicate append",
  shownBy: "lose replies to clients, or the leader between commit and reply",
  plant: plantRule("machine", "earlierReply", () => null),
};

/** A retried put that is rejected for its version is reported as failed. */
export const M35: ClientBug<ClientRules> = {
  breaks: "the clerk says ErrVersion where an earlier copy of the put may have taken effect",
  clientMaySee: "a put that failed, and whose value is read all the same",
  shownBy: "lost replies, or a leader that is cut off after it took a put",
  plantClient: plantRule("clerk", "complete", (call, effect, doubt) =>
    clerkRules.complete(call, effect, effect.kind === "refused" ? null : doubt),
  ),
};
