import { mapValues } from "../../cluster/interfaces/callbacks.ts";
import type { Json, NodeName } from "../../cluster/interfaces/node-env.ts";
import type { Rng } from "../../cluster/interfaces/rng.ts";
import type { Observation } from "../fault.ts";

/**
 * The roles that script steps can name. `follower` and `other-follower` are two nodes that are neither the current nor the old
 * leader. They are chosen when the script starts, and again after each leader change.
 */
export const roles = ["leader", "old-leader", "new-leader", "follower", "other-follower"] as const;

type Role = (typeof roles)[number];

/** The node in each role. In a small cluster, some roles stay empty. */
export type Cast = Readonly<Partial<Record<Role, NodeName>>>;

/** Parameters of faults that name nodes. */
export const nodeParameters = ["nodes", "from", "to", "groups"] as const;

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
  return {
    leader,
    ...(oldLeader !== null && { "old-leader": oldLeader, "new-leader": leader }),
    ...(follower !== undefined && { follower }),
    ...(otherFollower !== undefined && { "other-follower": otherFollower }),
  };
}

/** Replaces the roles in parameters with node names. An empty role is left as it is, and matches no node. */
export function withCast(parameters: Observation, cast: Cast): Observation {
  const put = (value: Json): Json => {
    if (Array.isArray(value)) return value.map(put);
    return roles.map((role) => (role === value ? cast[role] : undefined)).find(Boolean) ?? value;
  };
  return mapValues(parameters, (value, name) =>
    nodeParameters.some((known) => known === name) ? put(value) : value,
  );
}
