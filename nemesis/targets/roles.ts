import { mapValues } from "../../cluster/interfaces/callbacks.ts";
import type { Json, NodeName } from "../../cluster/interfaces/node-env.ts";
import type { Rng } from "../../cluster/interfaces/rng.ts";
import type { Observation } from "../fault.ts";
import { traitsOf } from "../known-faults.ts";

/**
 * The roles that script steps can name. `follower` and `other-follower` are two nodes that are neither the current nor the old
 * leader. They are chosen when the script starts, and again after each leader change.
 */
export const roles = ["leader", "old-leader", "new-leader", "follower", "other-follower"] as const;

/** `event-node` is the node of the latest trigger's event, and `each` is the node whose turn it is. Faults can name them too. */
type Role = (typeof roles)[number] | "event-node" | "each";

/** The node in each role. In a small cluster, some roles stay empty. */
export type Cast = Readonly<Partial<Record<Role, NodeName>>>;

const nodeParameters = ["nodes", "from", "to", "groups"];

/** The parameters of this fault that can name nodes. */
export function nodeKeysOf(fault: unknown): readonly string[] {
  return traitsOf(fault).hasOwnTo ? ["nodes"] : nodeParameters;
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
  return {
    leader,
    ...(oldLeader !== null && { "old-leader": oldLeader, "new-leader": leader }),
    ...(follower !== undefined && { follower }),
    ...(otherFollower !== undefined && { "other-follower": otherFollower }),
  };
}

export function namesRole(parameters: Readonly<Record<string, unknown>>, role: Role): boolean {
  return nodeParameters.some((name) => [parameters[name]].flat(2).includes(role));
}

/** Replaces the roles in parameters with node names. An empty role is left as it is, and matches no node. */
export function withCast(parameters: Observation, cast: Cast): Observation {
  const put = (value: Json): Json => {
    if (Array.isArray(value)) return value.map(put);
    return Object.entries(cast).find(([role]) => role === value)?.[1] ?? value;
  };
  return mapValues(parameters, (value, name) =>
    nodeParameters.some((known) => known === name) ? put(value) : value,
  );
}
