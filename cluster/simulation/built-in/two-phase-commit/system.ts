import type { OptionSchema, ProgramSystem } from "../../../interfaces/system.ts";
import { oneGroup } from "../../../interfaces/topology.ts";
import { mapValues } from "../../../interfaces/utilities/callbacks.ts";
import { defineSystem } from "../define-system.ts";
import { raftEvents, sent } from "../raft-events.ts";
import { optionSchemas } from "../raft-kv/options.ts";
import { defaultTiming, snapshotSizes } from "../raft-kv/search-space.ts";
import { outages } from "../tolerated-faults.ts";
import * as locks from "./bugs/locks.ts";
import * as outcomes from "./bugs/outcomes.ts";
import * as persistence from "./bugs/persistence.ts";
import { openTransactionClient } from "./client.ts";
import { keysMax, steps } from "./messages.ts";
import { program } from "./program.ts";
import { findMapProblem, mapOptions } from "./site-map.ts";
import { watchCommits } from "./watch-commits.ts";

/** Strictly serializable transactions over three sites. */
export const system: ProgramSystem = defineSystem(import.meta.url, {
  name: "two-phase-commit",
  summary: "two-phase commit across three sites, each a Raft group",
  nodeCounts: [3, 5],
  nodesDefault: 3,
  models: { "list-append": ["txn"], "rw-register": ["txn"], bank: ["transfer", "read"] },
  topology: (nodes) => ({ ...oneGroup(nodes), roles: { coordinator: nodes, participant: nodes } }),
  readsWallClock: false,
  protocol: { checker: "atomic-commit", steps, watch: watchCommits },
  transactionKeysMax: keysMax,
  program,
  events: [
    ...raftEvents,
    ..."begun prepared refused decided given-up presumed-abort committed aborted".split(" "),
    ...sent("prepare vote commit committed abort ask"),
  ],
  bugs: { locks, outcomes, persistence },
  options: {
    ...mapOptions,
    snapshotEntriesMax: optionSchemas["snapshotEntriesMax"] as OptionSchema,
  },
  findOptionProblem: findMapProblem,
  search: {
    workloads: ["two-phase-commit", "sim-two-phase-commit", "bank"],
    options: {
      ...mapValues(mapOptions, () => [0, 2, 4, 4, 4, 6, 12]),
      snapshotEntriesMax: snapshotSizes,
    },
    faults: [...outages, "crash"],
    // With a longer queue on a hot key, each transaction gets its locks just before the coordinator gives up on it.
    clientsMax: 12,
    progress: "majority",
    // A transaction needs a leader in up to four groups. It holds its locks during several writes to disks that the groups share.
    timing: () => ({ ...defaultTiming, failoverMs: 2000, slowDiskMsMax: 8 }),
  },
  openClient: openTransactionClient,
});
