import type { Bug } from "../../../interfaces/program.ts";
import { plantRule } from "../../plant-rule.ts";
import type { Rules } from "../program.ts";

/** Breaks the output rule: a response waits only for the primary's own disk. */
export const P1: Bug<Rules> = {
  breaks: "the primary answers before its backup has the operation",
  clientMaySee: "an acknowledged write is lost in a take-over",
  shownBy: "cut the primary off from its backup while clients write, then let the backup take over",
  plant: plantRule("replica", "mayAnswer", ({ index, durable }) => index <= durable),
};

/** A lost or late message leaves a gap in the backup's operations. */
export const P2: Bug<Rules> = {
  breaks:
    "the backup executes what arrives, without looking whether something is missing before it",
  clientMaySee: "an acknowledged write is lost in a take-over",
  shownBy: "links that lose or reorder messages between primary and backup, then a take-over",
  plant: plantRule("replica", "next", (first, operations, executed) =>
    operations.slice(Math.max(0, executed + 1 - first)),
  ),
};

/** Clients receive acknowledgements for operations that the new primary may not have. */
export const P3: Bug<Rules> = {
  breaks: "a primary that is deposed lets the answers go that it held back",
  clientMaySee: "an acknowledged write is lost in a take-over",
  shownBy: "cut the primary off while clients write, and heal after its backup took over",
  plant: plantRule("replica", "deposed", (answer) => answer),
};

/** The state sent to a new backup has the values, but not the clients' sessions. */
export const P4: Bug<Rules> = {
  breaks: "the state sent to a new backup leaves out which appends clients have had executed",
  clientMaySee: "an append is executed twice",
  shownBy: "appends whose answer is lost in a take-over by a backup that had joined later",
  plant: plantRule("machine", "savedSessions", () => []),
};

/** Writes during a state transfer are neither in the state nor in the operations that follow it. */
export const P12: Bug<Rules> = {
  breaks: "writes that come while the state is on its way to a new backup are not sent after it",
  clientMaySee: "an acknowledged write is lost in a take-over",
  shownBy: "write while a backup joins, then let it take over",
  plant: plantRule("replica", "forwarded", (operation, { received }) =>
    received < 0 ? null : operation,
  ),
};

/** The backup recomputes nondeterministic values, which must come from the log. */
export const P13: Bug<Rules> = {
  breaks: "the backup reads its own clock and draws its own tags",
  clientMaySee: "the stamp of a value changes in a take-over",
  shownBy: "any write",
  plant: plantRule(
    "replica",
    "replayed",
    (operation, draw) => operation && { ...operation, stamp: draw() },
  ),
};
