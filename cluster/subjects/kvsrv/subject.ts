import { moduleBeside } from "../../interfaces/project.ts";
import type { OwnSubject } from "../../interfaces/subject.ts";
import { openKvClient } from "../kv-client.ts";
import { plantedBugs } from "../planted-bugs.ts";
import { probeStatus } from "../probe-status.ts";
import * as clients from "./bugs/clients.ts";
import * as locks from "./bugs/locks.ts";
import * as server from "./bugs/server.ts";
import { program } from "./program.ts";

/** A single in-memory, versioned key-value server. It is linearizable as long as it is never killed. */
export const subject: OwnSubject = {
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
  checkTraces: null,
  program,
  programFile: moduleBeside(import.meta.url, "program"),
  bugs: plantedBugs({ clients, locks, server }, (family) =>
    moduleBeside(import.meta.url, `bugs/${family}`),
  ),
  options: {},
  findOptionProblem: () => null,
  openClient: openKvClient,
  status: probeStatus,
  order: null,
};
