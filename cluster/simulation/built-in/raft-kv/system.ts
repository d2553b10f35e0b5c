import type { ProgramSystem } from "../../../interfaces/system.ts";
import { oneGroup } from "../../../interfaces/topology.ts";
import { giveKvOrder } from "../clients/admin-client.ts";
import { openKvClient } from "../clients/kv-client.ts";
import { defineSystem } from "../define-system.ts";
import { raftEvents } from "../raft-events.ts";
import * as clients from "./bugs/clients.ts";
import * as elections from "./bugs/elections.ts";
import * as locks from "./bugs/locks.ts";
import * as membership from "./bugs/membership.ts";
import * as persistence from "./bugs/persistence.ts";
import * as reads from "./bugs/reads.ts";
import * as replication from "./bugs/replication.ts";
import * as snapshots from "./bugs/snapshots.ts";
import { findOptionProblem, optionSchemas } from "./options.ts";
import { program } from "./program.ts";
import { search } from "./search-space.ts";

/** The versioned store of kvsrv, and exactly-once appends, replicated by Raft. */
export const system: ProgramSystem = defineSystem(import.meta.url, {
  name: "raft-kv",
  summary: "versioned key-value store replicated by Raft, reads through ReadIndex",
  nodeCounts: [1, 2, 3, 4, 5, 6, 7],
  nodesDefault: 5,
  search,
  models: {
    "versioned-kv": ["get", "put"],
    "append-list": ["append", "read"],
    mutex: ["acquire", "release"],
    "fenced-lock": ["acquire", "release", "write", "read"],
  },
  readsWallClock: false,
  checkTraces: async (traces) =>
    (await import("../raft/trace-check/check-traces.ts")).checkTraces(traces),
  program,
  events: [...raftEvents, "restored", "send timeoutNow"],
  topology: (nodes, { initialVoters }) =>
    oneGroup(nodes.slice(0, Number(initialVoters) || nodes.length)),
  bugs: { clients, elections, locks, membership, persistence, reads, replication, snapshots },
  options: optionSchemas,
  findOptionProblem,
  openClient: openKvClient,
  order: giveKvOrder,
});
