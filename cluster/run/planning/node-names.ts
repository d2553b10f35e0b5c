import type { Workload } from "../../../workloads/workload.ts";
import type { NodeName } from "../../interfaces/node-env.ts";

/**
 * `n1`, `n2`, ... The names are taken from object keys, which V8 interns and compares by address. This matters because a
 * simulation compares and looks up names for every message.
 */
export function nodeNames(count: number): NodeName[] {
  const names = Array.from({ length: count }, (_, at) => [`n${at + 1}`, null]);
  return Object.keys(Object.fromEntries(names));
}

/** The initial voters: every node, or the first few if an option limits their number. */
export function voterNames({ nodes, options }: Pick<Workload, "nodes" | "options">): NodeName[] {
  const count = Number(options["initialVoters"] ?? 0);
  return nodeNames(nodes).slice(0, count === 0 ? nodes : count);
}
