import type { Bug } from "../../../../interfaces/program.ts";
import { plantRule } from "../../plant-rule.ts";
import type { Rules } from "../program.ts";

export const Z4: Bug<Rules> = {
  breaks: "ephemeral znodes survive the expiry of their session",
  clientMaySee: "a lock that is never released",
  shownBy: "take a lock, and drop the session",
  plant: plantRule("tree", "expiring", () => []),
};

export const Z9: Bug<Rules> = {
  breaks: "a write is applied although its session expired while it was in flight",
  clientMaySee: "a write by a former lock holder",
  shownBy: "delay a lock holder's write until its session expires",
  plant: plantRule("tree", "mayWrite", () => true),
};

export const Z10: Bug<Rules> = {
  breaks: "a write that is forwarded to the leader twice is applied twice",
  clientMaySee: "a version that no write explains",
  shownBy: "delay a forwarded write until it is retried",
  plant: plantRule("tree", "isCopy", () => false),
};
