import type { ClientBug } from "../../../interfaces/program.ts";
import type { ClientRules } from "../../client-rules.ts";
import { plantRule } from "../../plant-rule.ts";

/** The resource does not compare tokens, so any client that believes that it holds the lock can write. */
export const M37: ClientBug<ClientRules> = {
  breaks:
    "a lock with a lease and without fencing: a holder that was slow writes after its successor",
  clientMaySee: "a write with an older token is taken after one with a newer: its update is lost",
  shownBy: "a holder that is slow beyond its lease, in itself or by a paused or cut-off leader",
  plantClient: plantRule("resource", "mayWrite", () => true),
};
