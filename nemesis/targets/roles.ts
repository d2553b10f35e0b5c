import type { Json, NodeName } from "../../cluster/interfaces/node-env.ts";
import { mapValues } from "../../cluster/interfaces/utilities/callbacks.ts";
import type { Rng } from "../../cluster/interfaces/utilities/rng.ts";
import { traitsOf } from "../known-faults.ts";
import type { FaultCall } from "../plan/nemesis-spec.ts";
import { isRelative, isSubset, type Subset } from "./subsets.ts";

/**
 * The roles that script steps can name. `follower` and `other-follower` are two nodes that are neither the current nor the old
 * leader. They are chosen when the script starts, and again after each leader change.
 */
export const roles = ["leader", "old-leader", "new-leader", "follower", "other-follower"] as const;

/** `event-node` is the node of the latest trigger's event, and `each` is the node whose turn it is. Faults can name them too. */
type Role = (typeof roles)[number] | "event-node" | "each";

/** The node in each role. To cast a role is to give it a node. In a small cluster, some roles stay empty. */
export type Cast = Readonly<Partial<Record<Role, NodeName | null | undefined>>>;

const nodeParameters = ["nodes", "from", "to", "groups", "via"];

/** The parameters of this fault that can name nodes. */
export function nodeKeysOf(fault: unknown): readonly string[] {
  return traitsOf(fault).hasOwnTo ? ["nodes"] : nodeParameters;
}

/** The subsets that name a role, shard or zone. */
export function subsetsIn(call: FaultCall): Subset[] {
  return mappingsIn(call).filter((subset) => !isRelative(subset));
}

/** The selectors that are mappings. */
export function mappingsIn({ fault, parameters }: FaultCall): Subset[] {
  // This runs for every fault of a sweep, and `flat` is slow.
  const mayHaveOne = (key: string): boolean => typeof parameters[key] === "object";
  return nodeKeysOf(fault)
    .filter(mayHaveOne)
    .flatMap((key) => [parameters[key] as unknown].flat(2).filter(isSubset));
}

/** A subset with `pick: each` is cast like `each`, and only limits which nodes get a turn. */
function roleIn(value: unknown): unknown {
  return isSubset(value) && value.pick === "each" ? "each" : value;
}

/** `leader` is null if no leader is known. `oldLeader` is null before the first leader change. */
export function castRoles(
  nodes: readonly NodeName[],
  leader: NodeName | null,
  oldLeader: NodeName | null,
  rng: Rng,
): Cast {
  if (leader === null) return {};
  const others = nodes.filter((node) => node !== leader && node !== oldLeader);
  const [follower, otherFollower] = rng.shuffle(others);
  const changed = oldLeader !== null && { "old-leader": oldLeader, "new-leader": leader };
  return { leader, ...changed, follower, "other-follower": otherFollower };
}

export function namesRole(parameters: Readonly<Record<string, unknown>>, role: Role): boolean {
  const names = (value: unknown): boolean =>
    roleIn(value) === role || (isSubset(value) && value.peers === role);
  return nodeParameters.some((name) => [parameters[name]].flat(2).some(names));
}

/** Replaces the roles in parameters with node names. An empty role is left as it is, and matches no node. */
export function withCast<Call extends FaultCall>(call: Call, cast: Cast): Call {
  const { fault, parameters } = call;
  const put = (value: Json): Json => {
    if (Array.isArray(value)) return value.map(put);
    if (isSubset(value) && value.peers !== undefined) return { ...value, peers: put(value.peers) };
    return Object.entries(cast).find(([role]) => role === roleIn(value))?.[1] ?? value;
  };
  const putIn = (value: Json, key: string) =>
    nodeKeysOf(fault).includes(key) ? put(value) : value;
  return { ...call, parameters: mapValues(parameters, putIn) };
}
