import type { LeaderUse } from "../fault.ts";
import { traitsOf } from "../known-faults.ts";
import { mappingsIn, nodeKeysOf, roles } from "../targets/roles.ts";
import { parseSelector } from "../targets/select-nodes.ts";
import { callsOf } from "./fault-kinds.ts";
import type { FaultCall, FaultSpec } from "./nemesis-spec.ts";

/**
 * How an entry or a step depends on the leader, according to its selectors and to what its fault declares. A subset says which
 * leader it means, so it is only a `lookup`.
 */
export function leaderUseOf({ fault, parameters }: FaultCall): LeaderUse {
  const values = nodeKeysOf(fault).map((key) => parameters[key] ?? []);
  if (values.some((value) => parseSelector(value).kind === "leader")) return "target";
  const picks = mappingsIn({ fault, parameters }).flatMap(({ pick, peers }) => peers ?? pick ?? []);
  const isRelative = [...values.flat(), ...picks].some((choice) => {
    const selector = parseSelector(choice);
    if (selector.kind === "names") return roles.some((role) => selector.names.includes(role));
    return selector.kind === "leader" || selector.kind === "follower";
  });
  return traitsOf(fault).leaderUse?.(parameters) ?? (isRelative ? "lookup" : null);
}

/** Whether an entry of a sequential schedule needs one leader to aim at. The roles of a script are relative to one. */
export function aimsAtLeader(entry: FaultSpec): boolean {
  return entry.steps ? callsOf(entry).some(leaderUseOf) : leaderUseOf(entry) === "target";
}
