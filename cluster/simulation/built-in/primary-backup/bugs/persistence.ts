import type { Bug } from "../../../../interfaces/program.ts";
import { plantRule } from "../../plant-rule.ts";
import type { Rules } from "../program.ts";

/** After a restart, the arbiter knows only the initial view. */
export const P9: Bug<Rules> = {
  breaks: "the arbiter does not persist the view",
  clientMaySee: "an outage, because no failover succeeds",
  shownBy: "restart the arbiter, then kill the primary",
  plant: plantRule("arbiter", "keep", (_disk, _view, done) => done(null)),
};

/** Killing the backup loses operations that it has acknowledged. */
export const P10: Bug<Rules> = {
  breaks: "the backup acknowledges operations before they are on disk",
  clientMaySee: "a lost write after a failover",
  shownBy: "kill the backup under load, restart it immediately, then kill the primary",
  plant: plantRule("replica", "received", (executed) => executed),
};

/** The restarted primary reuses indexes at which its backup already has operations. */
export const P11: Bug<Rules> = {
  breaks: "a restarted primary continues in its old view",
  clientMaySee: "a lost write after a failover",
  shownBy: "kill the primary under load and restart it before the failover",
  plant: plantRule("replica", "mayResume", () => true),
};

export const P14: Bug<Rules> = {
  breaks: "a new primary that restarts becomes the old primary's backup again",
  clientMaySee: "a lost write after a failover",
  shownBy: "restart the new primary while only the old primary can reach it",
  plant: plantRule("replica", "recordsTakeOver", () => false),
};
