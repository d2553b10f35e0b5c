import type { OptionSchema, ProgramSystem } from "../../../interfaces/system.ts";
import { oneGroup } from "../../../interfaces/topology.ts";
import { defineSystem } from "../define-system.ts";
import { raftEvents, sent } from "../raft-events.ts";
import { optionSchemas } from "../raft-kv/options.ts";
import { defaultTiming, snapshotSizes } from "../raft-kv/search-space.ts";
import { outages } from "../tolerated-faults.ts";
import * as leases from "./bugs/leases.ts";
import * as persistence from "./bugs/persistence.ts";
import * as replication from "./bugs/replication.ts";
import { FileClient } from "./client.ts";
import { steps } from "./messages.ts";
import { program } from "./program.ts";
import { ChunkWatch } from "./watch-chunks.ts";

/** A file system modelled on the GFS paper. */
export const system: ProgramSystem = defineSystem(import.meta.url, {
  name: "gfs",
  summary:
    "GFS-style file system with a master, three replicas per chunk, leases and record append",
  // Any three nodes are a majority for the master's log, and have at least one replica of every chunk.
  nodeCounts: [5],
  nodesDefault: 5,
  models: { records: ["append", "write", "read", "read-tail", "create", "delete", "stat"] },
  topology: (nodes) => ({ ...oneGroup(nodes), roles: { master: nodes, chunkserver: nodes } }),
  readsWallClock: false,
  protocol: { checker: "chunks", steps, orders: ["flip-bit"], watch: () => new ChunkWatch() },
  program,
  events: [
    ...raftEvents,
    ..."holds chunk dropped flipped asked primary round".split(" "),
    ...sent("heartbeat leases seal copy copied mutate mutated"),
  ],
  bugs: { leases, persistence, replication },
  options: { snapshotEntriesMax: optionSchemas["snapshotEntriesMax"] as OptionSchema },
  search: {
    workloads: ["gfs", "sim-gfs"],
    options: { snapshotEntriesMax: snapshotSizes },
    // `flip-bit` is tolerated on one node. On several nodes, it can corrupt every replica of a chunk.
    faults: [...outages, "crash", "admin"],
    progress: "majority",
    timing: () => ({ ...defaultTiming, hasLeases: true }),
  },
  openClient: (_model, context) => new FileClient(context),
});
