import { moduleBeside } from "../../interfaces/project.ts";
import type { OptionSchema, OwnSubject } from "../../interfaces/subject.ts";
import { plantedBugs } from "../planted-bugs.ts";
import { probeStatus } from "../probe-status.ts";
import { optionSchemas } from "../raft-kv/options.ts";
import * as leases from "./bugs/leases.ts";
import * as persistence from "./bugs/persistence.ts";
import * as replication from "./bugs/replication.ts";
import { FileClient } from "./client.ts";
import { steps } from "./messages.ts";
import { program } from "./program.ts";
import { ChunkWatch } from "./watch-chunks.ts";

/** A file system modelled on the GFS paper. */
export const subject: OwnSubject = {
  name: "gfs",
  summary:
    "GFS-style file system with a master, three replicas per chunk, leases and record append",
  // Any three nodes are a majority for the master's log, and have at least one replica of every chunk.
  nodeCounts: [5],
  nodesDefault: 5,
  models: { records: ["append", "write", "read", "read-tail", "create", "delete", "stat"] },
  readsWallClock: false,
  checkTraces: null,
  protocol: { checker: "chunks", steps, orders: ["flip-bit"], watch: () => new ChunkWatch() },
  program,
  programFile: moduleBeside(import.meta.url, "program"),
  bugs: plantedBugs({ leases, persistence, replication }, (family) =>
    moduleBeside(import.meta.url, `bugs/${family}`),
  ),
  options: { snapshotEntriesMax: optionSchemas["snapshotEntriesMax"] as OptionSchema },
  findOptionProblem: () => null,
  openClient: (_model, context) => new FileClient(context),
  status: probeStatus,
  order: null,
};
