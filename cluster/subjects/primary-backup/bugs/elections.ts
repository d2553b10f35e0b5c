import type { Bug } from "../../../interfaces/program.ts";
import { plantRule } from "../../plant-rule.ts";
import type { Rules } from "../program.ts";

/** Two nodes that cannot reach each other both continue alone, without waiting for the arbiter. */
export const P6: Bug<Rules> = {
  breaks: "primary and backup go on alone after a time-out, without the arbiter's word",
  clientMaySee: "two primaries: writes that contradict each other, and are lost",
  shownBy: "cut primary and backup off from each other",
  plant: plantRule("replica", "waitsForArbiter", () => false),
};

/** The arbiter skips the test of its test-and-set. */
export const P7: Bug<Rules> = {
  breaks: "the arbiter takes every view that it is asked for",
  clientMaySee: "two primaries: writes that contradict each other, and are lost",
  shownBy:
    "cut primary and backup off from each other while both reach the arbiter, one over a slow link",
  guided: "a proposal must be on its way to the arbiter while another one is taken",
  plant: plantRule("arbiter", "mayFollow", () => true),
};

/** A node is named backup, and may take over, while the state is still in transit. */
export const P8: Bug<Rules> = {
  breaks: "a node that has just joined becomes backup before it has the state",
  clientMaySee: "everything is gone after a take-over",
  shownBy: "kill the primary in the moment in which a backup joins",
  guided: "the primary must end within the milliseconds in which the state is on its way",
  plant: plantRule("replica", "mayBeBackup", () => true),
};
