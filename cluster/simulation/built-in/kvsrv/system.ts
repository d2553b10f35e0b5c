import type { ProgramSystem } from "../../../interfaces/system.ts";
import { openKvClient } from "../clients/kv-client.ts";
import { defineSystem } from "../define-system.ts";
import * as clients from "./bugs/clients.ts";
import * as locks from "./bugs/locks.ts";
import * as server from "./bugs/server.ts";
import { program } from "./program.ts";

/** A single in-memory, versioned key-value server. It is linearizable as long as it is never killed. */
export const system: ProgramSystem = defineSystem(import.meta.url, {
  name: "kvsrv",
  summary: "single in-memory key-value server with versioned conditional puts",
  nodeCounts: [1],
  nodesDefault: 1,
  models: {
    "versioned-kv": ["get", "put"],
    mutex: ["acquire", "release"],
    "fenced-lock": ["acquire", "release", "write", "read"],
  },
  readsWallClock: false,
  program,
  events: [],
  bugs: { clients, locks, server },
  search: {
    workloads: ["kvsrv-unreliable", "kvsrv-lock"],
    options: {},
    // It has no disk, so it does not survive a crash.
    faults: ["clock", "late-requests", "lose-messages", "pause"],
    progress: "all",
    timing: () => ({ failoverMs: 300, recoveryMs: 10_000 }),
  },
  openClient: openKvClient,
});
