import type { Workload } from "../../../workloads/workload.ts";
import type { NodeName } from "../../interfaces/node-env.ts";
import type { Subject } from "../../interfaces/subject.ts";
import type { Topology } from "../../interfaces/topology.ts";

/**
 * `n1`, `n2`, ... The names are taken from object keys, which V8 interns and compares by address. This matters because a
 * simulation compares and looks up names for every message.
 */
export function nodeNames(count: number): NodeName[] {
  const names = Array.from({ length: count }, (_, at) => [`n${at + 1}`, null]);
  return Object.keys(Object.fromEntries(names));
}

export function topologyOf(run: {
  readonly subject: Subject;
  readonly workload: Workload;
}): Topology {
  return run.subject.topology(nodeNames(run.workload.nodes), run.workload.options);
}

/** What reports label the nodes with. Roles that share their nodes would not tell them apart. */
export function labelsOf({ roles, zones }: Topology): Record<"roles" | "zones", Topology["roles"]> {
  const nodes = Object.values(roles ?? {}).flat();
  return { roles: new Set(nodes).size < nodes.length ? undefined : roles, zones };
}
