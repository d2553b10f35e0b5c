import type { Bug } from "../../../interfaces/program.ts";
import { plantRule } from "../../plant-rule.ts";
import type { Rules } from "../program.ts";

/** After a restart, the arbiter knows only the initial view. */
export const P9: Bug<Rules> = {
  breaks: "the arbiter keeps the view in memory only",
  clientMaySee: "two primaries after the arbiter was started again: stale reads and lost writes",
  shownBy: "let the second server take over, then restart the arbiter and the first server",
  plant: plantRule("arbiter", "keep", (_disk, _view, done) => done(null)),
};

/** Killing the backup loses operations that it has acknowledged. */
export const P10: Bug<Rules> = {
  breaks: "the backup confirms operations before they are on its disk",
  clientMaySee: "an acknowledged write is lost in a take-over",
  shownBy: "kill the backup under load, start it at once, then kill the primary",
  plant: plantRule("replica", "received", (executed) => executed),
};

/** The restarted primary reuses indexes at which its backup already has operations. */
export const P11: Bug<Rules> = {
  breaks: "a primary that was killed goes on in its old view when it is started again",
  clientMaySee: "an acknowledged write is lost in a take-over",
  shownBy: "kill the primary under load and start it before its backup takes over",
  plant: plantRule("replica", "mayResume", () => true),
};

export const P14: Bug<Rules> = {
  breaks:
    "a node that took over and was started again is the backup of the primary that it replaced",
  clientMaySee: "an acknowledged write is lost after a take-over",
  shownBy: "restart the new primary while only the old one reaches it",
  plant: plantRule("replica", "recordsTakeOver", () => false),
};
