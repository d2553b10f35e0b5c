import type { Bug, ClientBug } from "../../../../interfaces/program.ts";
import { clerkRules } from "../../clients/clerk-rules.ts";
import type { ClientRules } from "../../clients/client-rules.ts";
import { plantRule } from "../../plant-rule.ts";
import type { Rules } from "../program.ts";

/** The clerk treats a 503 as proof that the request had no effect. */
export const C1: ClientBug<ClientRules> = {
  breaks: "the clerk treats 503 outcome-unknown as a rejection",
  clientMaySee: "a failed put whose value is read",
  shownBy: "depose a leader with a partition, a pause or a transfer while clients wait for it",
  plantClient: plantRule("clerk", "effectOf", (call, outcome) =>
    outcome.kind === "response" && outcome.status === 503
      ? { kind: "nothing", error: "outcome-unknown", leader: null }
      : clerkRules.effectOf(call, outcome),
  ),
};

/** A session is named after the thread, so a new client restarts at sequence number 1 in an old session. */
export const C2: ClientBug<ClientRules> = {
  breaks: "a new client reuses its predecessor's session and restarts its sequence numbers",
  clientMaySee: "a lost append",
  shownBy: "let appends time out, so that their clients are replaced",
  plantClient: plantRule("clerk", "sessionOf", ({ thread }) => `t${thread}`),
};

/** A redirect clears the doubt about earlier attempts. */
export const C3: ClientBug<ClientRules> = {
  breaks: "after a redirect, the clerk forgets that it is retrying",
  clientMaySee: "a failed put whose value is read",
  shownBy: "isolate a leader after it accepts a put, and let a follower redirect to the new leader",
  plantClient: plantRule("clerk", "doubtAfter", (effect, doubt) =>
    effect.kind === "nothing" ? null : clerkRules.doubtAfter(effect, doubt),
  ),
};

/** A retried append is executed again, because nothing records its first execution. */
export const M33: Bug<Rules> = {
  breaks: "the state machine does not deduplicate requests",
  clientMaySee: "a duplicate append",
  shownBy: "drop responses to clients, or kill the leader between commit and response",
  plant: plantRule("machine", "earlierReply", () => null),
};

/** A retried put that is rejected for its version is reported as failed. */
export const M35: ClientBug<ClientRules> = {
  breaks: "the clerk returns ErrVersion although an earlier attempt may have taken effect",
  clientMaySee: "a failed put whose value is read",
  shownBy: "drop responses, or isolate a leader after it accepts a put",
  plantClient: plantRule("clerk", "complete", (call, effect, doubt) =>
    clerkRules.complete(call, effect, effect.kind === "refused" ? null : doubt),
  ),
};
