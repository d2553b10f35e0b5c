import type { ProgramSystem } from "../../../interfaces/system.ts";
import { openKvClient } from "../clients/kv-client.ts";
import { defineSystem } from "../define-system.ts";
import { sent } from "../raft-events.ts";
import { outages } from "../tolerated-faults.ts";
import * as elections from "./bugs/elections.ts";
import * as persistence from "./bugs/persistence.ts";
import * as reads from "./bugs/reads.ts";
import * as replication from "./bugs/replication.ts";
import { program } from "./program.ts";
import { steps } from "./view.ts";
import { TakeOverWatch } from "./watch-failovers.ts";

/** The store of raft-kv, replicated by a primary and its backup. */
export const system: ProgramSystem = defineSystem(import.meta.url, {
  name: "primary-backup",
  summary: "versioned key-value store with a primary, a hot standby and an arbiter",
  nodeCounts: [3],
  nodesDefault: 3,
  models: {
    "versioned-kv": ["get", "put"],
    "append-list": ["append", "read"],
    mutex: ["acquire", "release"],
    "fenced-lock": ["acquire", "release", "write", "read"],
  },
  readsWallClock: true,
  protocol: { checker: "take-overs", steps, watch: () => new TakeOverWatch() },
  program,
  events: [
    ..."start follower leader deposed view lead apply answer".split(" "),
    ...sent("look propose view join state operations received"),
  ],
  bugs: { elections, persistence, reads, replication },
  search: {
    workloads: ["primary-backup", "sim-primary-backup"],
    options: {},
    faults: [...outages, "crash"],
    // Two nodes are not enough if the remaining server has not yet become the backup.
    progress: "all",
    // Each lost transfer of the state delays a new backup by a second.
    timing: () => ({ failoverMs: 700, recoveryMs: 10_000, settleMs: 5000 }),
  },
  openClient: openKvClient,
});
