import type { Bug } from "../../../../interfaces/program.ts";
import { plantRule } from "../../plant-rule.ts";
import type { Rules } from "../program.ts";

/** A primary that was deposed without noticing keeps serving reads. */
export const P5: Bug<Rules> = {
  breaks: "the primary serves reads without contacting its backup",
  clientMaySee: "a stale read, or a value that later disappears",
  shownBy: "pause or isolate the primary until the failover, then read from it",
  plant: plantRule("replica", "isPassedOn", (operation) => operation !== null),
};
