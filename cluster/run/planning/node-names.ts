import type { Workload } from "../../../workloads/src/workload.ts";
import type { System } from "../../interfaces/system.ts";
import { nodeNames, type Topology } from "../../interfaces/topology.ts";

export function topologyOf(run: {
  readonly system: System;
  readonly workload: Workload;
}): Topology {
  const { firstNode } = run.system;
  return run.system.topology(nodeNames(run.workload.nodes, { firstNode }), run.workload.options);
}

/** What reports label the nodes with. Roles that share their nodes would not tell them apart. */
export function labelsOf({ roles, zones }: Topology): Record<"roles" | "zones", Topology["roles"]> {
  const nodes = Object.values(roles ?? {}).flat();
  return { roles: new Set(nodes).size < nodes.length ? undefined : roles, zones };
}
