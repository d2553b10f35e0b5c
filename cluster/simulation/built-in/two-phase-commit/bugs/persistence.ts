import type { Bug } from "../../../../interfaces/program.ts";
import { plantRule } from "../../plant-rule.ts";
import type { Rules } from "../program.ts";

export const T5: Bug<Rules> = {
  breaks: "a site forgets finished transactions and executes a duplicate PREPARE again",
  clientMaySee: "a duplicate append",
  shownBy: "let the first PREPARE arrive after the transaction has committed",
  plant: plantRule("site", "isLate", () => false),
};

export const T6: Bug<Rules> = {
  breaks: "a site's snapshot omits in-doubt transactions",
  clientMaySee: "a partially applied transaction",
  shownBy: "restart all nodes between PREPARED and COMMIT, after a snapshot",
  plant: plantRule("site", "saved", () => []),
};

export const T12: Bug<Rules> = {
  breaks: "the coordinator's snapshot omits its decisions",
  clientMaySee: "a partially applied transaction",
  shownBy: "restart all nodes between PREPARED and COMMIT, after a snapshot",
  plant: plantRule("coordinator", "saved", () => []),
};
