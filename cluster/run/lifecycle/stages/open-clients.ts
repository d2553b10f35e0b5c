import type { Op } from "porcupine-ts";
import { isReadOnly } from "porcupine-ts/internal";
import type { Roster } from "../../../../nemesis/admin/roster.ts";
import type { Generator } from "../../../../workloads/src/clients/generator.ts";
import { awaitedBy } from "../../../../workloads/src/clients/read-rounds.ts";
import { withSizedValues } from "../../../../workloads/src/clients/sized-client.ts";
import type { WorkersOptions } from "../../../../workloads/src/clients/workers.ts";
import type { Control } from "../../../interfaces/control.ts";
import type { ClientEnv } from "../../../interfaces/node-env.ts";
import type { Client, Invocation } from "../../../interfaces/system.ts";
import type { RunContext } from "../../run-request.ts";
import { openObserved } from "../watch/observe-client.ts";

/** Returns the function that opens each client of the load. A planted client bug replaces the system's own client. */
export function clientOpener(
  { workload, model, system, bug, seed }: RunContext,
  envOf: (process: number) => ClientEnv,
  nodes: Control["nodes"],
  roster: Roster | undefined,
): WorkersOptions["openClient"] {
  const open = bug?.openClient ?? system.openClient;
  return (process, thread, timeoutMs, { group: { route }, home }) => {
    const serving = roster?.serving(nodes);
    const place = { env: envOf(process), nodes, serving, process, thread, home, route, timeoutMs };
    const client = openObserved(open, model, { seed: `${seed}/client/${process}`, ...place });
    return withSizedValues(client, workload.operations, model);
  };
}

/** A shared client program keeps a session for each number, and no process of the load counts this far. */
const replicaReaders = 900_000_000;

export type Replicas = {
  /** The reads that show whether a replica lags. They are repeated, so they skip the keys that lived only briefly. */
  reads(): Invocation[];
  /** Opens one client for each node. Their operations stay out of the history. */
  open(): Client[];
  /** For each node, whether it may be a standby: other nodes have served reads in this run, and it has not. */
  standbys(): boolean[];
  push(op: Op): void;
};

/** Lets a run read each replica directly, to see whether it has caught up. Undefined unless a check lets the replicas lag. */
export function replicasOf(
  { workload: { check, timeoutMs }, system, model }: RunContext,
  env: ClientEnv,
  nodes: Control["nodes"],
  generator: Generator,
): Replicas | undefined {
  if (nodes.length < 2 || awaitedBy(check).length === 0) return undefined;
  const place = { env, nodes, timeoutMs, route: "pinned", seed: "" } as const;
  const readers = new Set<string | undefined>();
  return {
    push: (op) => void (op.type === "ok" && isReadOnly(op) && readers.add(op.node)),
    standbys: () =>
      nodes.map((node) => !readers.has(node) && nodes.some((one) => readers.has(one))),
    reads: () => generator.finalReads("main").filter((read) => isReadOnly(read) && !read.custom),
    open: () =>
      nodes.map((home, thread) =>
        system.openClient(model, { ...place, home, thread, process: replicaReaders + thread }),
      ),
  };
}
