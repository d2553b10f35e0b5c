import type { Bug } from "../../../../interfaces/program.ts";
import { plantRule } from "../../plant-rule.ts";
import type { Rules } from "../program.ts";

/** Breaks the output rule: a response waits only for the primary's own disk. */
export const P1: Bug<Rules> = {
  breaks: "the primary responds before its backup has the operation",
  clientMaySee: "a lost write after a failover",
  shownBy: "partition the primary from its backup while clients write, then fail over",
  plant: plantRule("replica", "mayAnswer", ({ index, durable }) => index <= durable),
};

/** A lost or late message leaves a gap in the backup's operations. */
export const P2: Bug<Rules> = {
  breaks: "the backup applies operations without checking for gaps",
  clientMaySee: "a lost write after a failover",
  shownBy: "drop or reorder messages between primary and backup, then fail over",
  plant: plantRule("replica", "next", (first, operations, executed) =>
    operations.slice(Math.max(0, executed + 1 - first)),
  ),
};

/** Clients receive acknowledgements for operations that the new primary may not have. */
export const P3: Bug<Rules> = {
  breaks: "a deposed primary sends the responses that it was holding back",
  clientMaySee: "a lost write after a failover",
  shownBy: "isolate the primary while clients write, and heal after the failover",
  plant: plantRule("replica", "deposed", (answer) => answer),
};

/** The state sent to a new backup has the values, but not the clients' sessions. */
export const P4: Bug<Rules> = {
  breaks: "the state sent to a new backup omits the deduplication table",
  clientMaySee: "a duplicate append",
  shownBy: "drop responses to appends during a failover to a backup that joined later",
  plant: plantRule("machine", "savedSessions", () => []),
};

/** Writes during a state transfer are neither in the state nor in the operations that follow it. */
export const P12: Bug<Rules> = {
  breaks: "writes during a state transfer never reach the new backup",
  clientMaySee: "a lost write after a failover",
  shownBy: "write while a backup joins, then fail over to it",
  plant: plantRule("replica", "forwarded", (operation, { received }) =>
    received < 0 ? null : operation,
  ),
};

/** The backup recomputes nondeterministic values, which must come from the log. */
export const P13: Bug<Rules> = {
  breaks: "the backup uses its own clock and its own random tags",
  clientMaySee: "a value whose stamp changes in a failover",
  shownBy: "any write",
  plant: plantRule(
    "replica",
    "replayed",
    (operation, draw) => operation && { ...operation, stamp: draw() },
  ),
};
