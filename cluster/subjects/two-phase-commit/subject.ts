import { moduleBeside } from "../../interfaces/project.ts";
import type { OptionSchema, OwnSubject } from "../../interfaces/subject.ts";
import { plantedBugs } from "../planted-bugs.ts";
import { probeStatus } from "../probe-status.ts";
import { optionSchemas } from "../raft-kv/options.ts";
import * as locks from "./bugs/locks.ts";
import * as outcomes from "./bugs/outcomes.ts";
import * as persistence from "./bugs/persistence.ts";
import { openTransactionClient } from "./client.ts";
import { keysMax, steps } from "./messages.ts";
import { program } from "./program.ts";
import { findMapProblem, mapOptions } from "./site-map.ts";
import { watchCommits } from "./watch-commits.ts";

/** Strictly serializable transactions over three sites. */
export const subject: OwnSubject = {
  name: "two-phase-commit",
  summary: "two-phase commit across three sites, each a Raft group",
  nodeCounts: [3, 5],
  nodesDefault: 3,
  models: { "list-append": ["txn"], "rw-register": ["txn"], bank: ["transfer", "read"] },
  readsWallClock: false,
  checkTraces: null,
  protocol: { checker: "atomic-commit", steps, watch: watchCommits },
  transactionKeysMax: keysMax,
  program,
  programFile: moduleBeside(import.meta.url, "program"),
  bugs: plantedBugs({ locks, outcomes, persistence }, (family) =>
    moduleBeside(import.meta.url, `bugs/${family}`),
  ),
  options: {
    ...mapOptions,
    snapshotEntriesMax: optionSchemas["snapshotEntriesMax"] as OptionSchema,
  },
  findOptionProblem: findMapProblem,
  openClient: openTransactionClient,
  status: probeStatus,
  order: null,
};
