import type { Bug } from "../../../interfaces/program.ts";
import { plantRule } from "../../plant-rule.ts";
import type { Rules } from "../program.ts";

/** A primary that was deposed without noticing keeps serving reads. */
export const P5: Bug<Rules> = {
  breaks: "the primary answers reads by itself, without asking its backup",
  clientMaySee: "a stale read, or a value that is gone later",
  shownBy: "pause or cut off the primary until its backup took over, then read from it",
  plant: plantRule("replica", "isPassedOn", (operation) => operation !== null),
};
