import type { Bug } from "../../../../interfaces/program.ts";
import { plantRule } from "../../plant-rule.ts";
import type { Rules } from "../program.ts";
import { siteRules } from "../rules.ts";

export const T4: Bug<Rules> = {
  breaks: "locks are released at PREPARED",
  clientMaySee: "a partially applied transaction",
  shownBy: "delay one site's COMMIT, and read from both sites",
  plant: plantRule("site", "conflicts", () => false),
};

export const T7: Bug<Rules> = {
  breaks: "read locks are released immediately",
  clientMaySee: "write skew",
  shownBy: "let two transactions reach two sites in opposite orders",
  plant: plantRule(
    "site",
    "conflicts",
    (held, wanted) => held[0] !== "r" && siteRules.conflicts(held, wanted),
  ),
};

export const T11: Bug<Rules> = {
  breaks: "an in-doubt site never asks for the outcome",
  clientMaySee: "keys that stay locked forever",
  shownBy: "kill the coordinator before its decision",
  plant: plantRule("site", "inDoubt", () => "wait"),
};
