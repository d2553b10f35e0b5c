import type { ClientBug } from "../../../../interfaces/program.ts";
import type { ClientRules } from "../../clients/client-rules.ts";
import { plantRule } from "../../plant-rule.ts";

/** The resource does not compare tokens, so any client that believes that it holds the lock can write. */
export const M37: ClientBug<ClientRules> = {
  breaks: "a leased lock has no fencing, so a slow holder writes after its successor",
  clientMaySee: "a lost update",
  shownBy: "delay a holder beyond its lease, directly or by pausing or isolating the leader",
  plantClient: plantRule("resource", "mayWrite", () => true),
};
