import { moduleBeside } from "../../interfaces/project.ts";
import type { OptionSchema, OwnSubject } from "../../interfaces/subject.ts";
import { plantedBugs } from "../planted-bugs.ts";
import { probeStatus } from "../probe-status.ts";
import { optionSchemas } from "../raft-kv/options.ts";
import { localReads, logged } from "./api.ts";
import * as reads from "./bugs/reads.ts";
import * as sessions from "./bugs/sessions.ts";
import * as snapshots from "./bugs/snapshots.ts";
import { SessionClient } from "./client.ts";
import { program } from "./program.ts";

/** A built-in coordination service. Like a third-party service, it is checked only by what its clients observe. */
export const subject: OwnSubject = {
  name: "znodes",
  summary:
    "ZooKeeper-style service on Raft with sessions, watches, ephemeral znodes and follower reads",
  nodeCounts: [3, 5, 7],
  nodesDefault: 3,
  models: { znodes: [...localReads, ...logged, "move-session", "drop-session"] },
  readsWallClock: false,
  checkTraces: null,
  program,
  programFile: moduleBeside(import.meta.url, "program"),
  bugs: plantedBugs({ reads, sessions, snapshots }, (family) =>
    moduleBeside(import.meta.url, `bugs/${family}`),
  ),
  options: { snapshotEntriesMax: optionSchemas["snapshotEntriesMax"] as OptionSchema },
  findOptionProblem: () => null,
  openClient: (_model, context) => new SessionClient(context),
  status: probeStatus,
  order: null,
};
