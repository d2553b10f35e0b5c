import type { Bug } from "../../../../interfaces/program.ts";
import { plantRule } from "../../plant-rule.ts";
import type { Rules } from "../program.ts";

/** Two nodes that cannot reach each other both continue alone, without waiting for the arbiter. */
export const P6: Bug<Rules> = {
  breaks: "after a timeout, primary and backup each continue without asking the arbiter",
  clientMaySee: "split brain with conflicting and lost writes",
  shownBy: "partition the primary from the backup",
  plant: plantRule("replica", "waitsForArbiter", () => false),
};

/** The arbiter skips the test of its test-and-set. */
export const P7: Bug<Rules> = {
  breaks: "the arbiter accepts every proposed view",
  clientMaySee: "split brain with conflicting and lost writes",
  shownBy:
    "partition the primary from the backup while both reach the arbiter, one over a slow link",
  guided: "one proposal must be in flight to the arbiter while it accepts another",
  plant: plantRule("arbiter", "mayFollow", () => true),
};

/** A node is named backup, and may take over, while the state is still in transit. */
export const P8: Bug<Rules> = {
  breaks: "a new node becomes the backup before it has the state",
  clientMaySee: "an empty store after a failover",
  shownBy: "kill the primary just as a backup joins",
  guided: "the primary must crash during the few milliseconds of the state transfer",
  plant: plantRule("replica", "mayBeBackup", () => true),
};
