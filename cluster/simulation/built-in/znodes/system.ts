import type { OptionSchema, ProgramSystem } from "../../../interfaces/system.ts";
import { defineSystem } from "../define-system.ts";
import { raftEvents, sent } from "../raft-events.ts";
import { optionSchemas } from "../raft-kv/options.ts";
import { defaultTiming, snapshotSizes } from "../raft-kv/search-space.ts";
import { outages } from "../tolerated-faults.ts";
import { localReads, logged } from "./api.ts";
import * as reads from "./bugs/reads.ts";
import * as sessions from "./bugs/sessions.ts";
import * as snapshots from "./bugs/snapshots.ts";
import { SessionClient } from "./client.ts";
import { program } from "./program.ts";

/** A built-in coordination service. Like a third-party service, it is checked only by what its clients observe. */
export const system: ProgramSystem = defineSystem(import.meta.url, {
  name: "znodes",
  summary:
    "ZooKeeper-style service on Raft with sessions, watches, ephemeral znodes and follower reads",
  nodeCounts: [1, 2, 3, 4, 5, 6, 7],
  nodesDefault: 3,
  models: { znodes: [...localReads, ...logged, "move-session", "drop-session"] },
  readsWallClock: false,
  program,
  events: [...raftEvents, ...sent("forward heard")],
  bugs: { reads, sessions, snapshots },
  options: { snapshotEntriesMax: optionSchemas["snapshotEntriesMax"] as OptionSchema },
  search: {
    workloads: ["znodes", "sim-znodes"],
    options: { snapshotEntriesMax: snapshotSizes },
    faults: outages,
    progress: "majority",
    // A session is a lease.
    timing: () => ({ ...defaultTiming, hasLeases: true }),
  },
  openClient: (_model, context) => new SessionClient(context),
});
