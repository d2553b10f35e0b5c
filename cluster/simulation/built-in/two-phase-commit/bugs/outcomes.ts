import type { Bug } from "../../../../interfaces/program.ts";
import { plantRule } from "../../plant-rule.ts";
import type { Rules } from "../program.ts";
import { siteRules } from "../rules.ts";

export const T1: Bug<Rules> = {
  breaks: "a site that voted yes aborts unilaterally after 500 ms",
  clientMaySee: "a partially applied transaction",
  shownBy: "kill the coordinator after its first COMMIT",
  plant: plantRule("site", "inDoubt", (forMs) =>
    forMs > 500 ? "abort" : siteRules.inDoubt(forMs),
  ),
};

export const T2: Bug<Rules> = {
  breaks: "the coordinator sends COMMIT before it logs its decision",
  clientMaySee: "a partially applied transaction",
  shownBy: "kill the coordinator after its first COMMIT",
  plant: plantRule("coordinator", "waitsForLog", () => false),
};

export const T3: Bug<Rules> = {
  breaks: "a transaction without a record is presumed committed, but aborts are not logged",
  clientMaySee: "a partially applied transaction",
  shownBy: "drop one site's PREPARE and the other site's ABORT",
  plant: plantRule("coordinator", "presume", (isOpen) => (isOpen ? null : "commit")),
};

export const T8: Bug<Rules> = {
  breaks: "a coordinator reports outcomes without confirming that it is an up-to-date leader",
  clientMaySee: "a partially applied transaction",
  shownBy: "let a site query a new coordinator that has not committed anything yet",
  plant: plantRule("coordinator", "confirm", (_raft, then) => then()),
};

export const T9: Bug<Rules> = {
  breaks: "the coordinator forgets a decision after only one site acknowledges it",
  clientMaySee: "a partially applied transaction",
  shownBy: "drop one site's COMMIT, and commit another transaction",
  plant: plantRule("coordinator", "mayForget", () => true),
};

export const T10: Bug<Rules> = {
  breaks: "a transaction is presumed aborted while votes are still being collected",
  clientMaySee: "a partially applied transaction",
  shownBy: "delay one site's PREPARE until the other site asks for the outcome",
  plant: plantRule("coordinator", "presume", () => "abort"),
};

export const T13: Bug<Rules> = {
  breaks: "a coordinator that is deposed while logging a decision reports an abort",
  clientMaySee: "the writes of an aborted transaction",
  shownBy: "deliver the decision to the coordinator's followers, but drop their responses",
  plant: plantRule("coordinator", "unlogged", () => ({ status: 409, body: { error: "aborted" } })),
};
