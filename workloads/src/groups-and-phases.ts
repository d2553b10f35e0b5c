import type { Trigger } from "../../cluster/interfaces/run-events.ts";
import type { Route } from "../../cluster/interfaces/system.ts";
import type { Range } from "../../nemesis/plan/nemesis-spec.ts";
import type { OperationSpec } from "./operation-spec.ts";

/** What makes operations overlap. A phase overrides a group, and a group overrides the workload. */
export type Contention = {
  /** Absent: `even`. */
  readonly arrivals?: "even" | "poisson" | "staggered";
  /** The percentage of writes, such as `20%`, that other clients join by writing to the same object at once. Absent: none. */
  readonly collisions?: string;
};

/** Each key as the last owner sets it. A key that none sets stays absent, so that older workloads keep the ids of their runs. */
export function contentionOf(...owners: readonly (Contention | undefined)[]): Contention {
  const arrivals = owners.findLast((owner) => owner?.arrivals)?.arrivals;
  const collisions = owners.findLast((owner) => owner?.collisions)?.collisions;
  return { ...(arrivals && { arrivals }), ...(collisions && { collisions }) };
}

/** The contention of the loads that Whitewater chooses. */
export const defaultContention = { arrivals: "poisson", collisions: "20%" } as const;

export function defaultClientsMax(clients: number): number {
  return 10 * clients;
}

/** Clients with their own operations, rate and routing. */
export type ClientGroup = Contention & {
  readonly name: string;
  readonly clients: number;
  readonly clientsMax: number;
  readonly route: Route;
  /** The node at which every operation starts: a node's name, or one of `groupRoles`. */
  readonly node?: string;
  /** The variable `mode` of the group's requests, with which they can choose their consistency. */
  readonly mode?: string;
  readonly ratePerSecond?: number;
  /** Empty if every phase of the group has its own operations. */
  readonly operations: readonly OperationSpec[];
};

/** A part of the load. Its faults are in the workload's `nemesis`. */
export type LoadPhase = Contention & {
  readonly name: string;
  /** With `until`, the limit. */
  readonly durationMs: number;
  readonly until?: Trigger;
  /** The total operations per second at the start and at the end of the phase. */
  readonly rate?: Range;
  /** Replaces the operations of every group. */
  readonly operations?: readonly OperationSpec[];
  /** The groups that run. Default: all. */
  readonly groups?: readonly string[];
};

/** What one group does during a phase. Without a rate, it runs a closed loop. */
export type GroupLoad = { readonly operations: readonly OperationSpec[]; readonly rate?: Range };

export const groupRoles: readonly string[] = ["leader", "follower", "old-leader", "new-leader"];

export function followsRole({ node = "" }: Pick<ClientGroup, "node">): boolean {
  return groupRoles.includes(node);
}

/** Returns null if the group is idle in this phase. The groups share a phase's rate in proportion to their clients. */
export function groupLoad(
  group: ClientGroup,
  groups: readonly ClientGroup[],
  phase: Pick<LoadPhase, "rate" | "operations" | "groups"> = {},
): GroupLoad | null {
  const running = groups.filter(({ name }) => phase.groups?.includes(name) ?? true);
  if (!running.includes(group) || (phase.rate?.from === 0 && phase.rate.to === 0)) return null;
  const operations = phase.operations ?? group.operations;
  if (phase.rate !== undefined) {
    const share = group.clients / running.reduce((sum, { clients }) => sum + clients, 0);
    return { operations, rate: { from: phase.rate.from * share, to: phase.rate.to * share } };
  }
  const { ratePerSecond: rate } = group;
  return rate === undefined ? { operations } : { operations, rate: { from: rate, to: rate } };
}

/** The operations that these groups run at some time, each listed once. */
export function operationsOf(
  chosen: readonly ClientGroup[],
  groups: readonly ClientGroup[],
  phases: readonly LoadPhase[] | undefined,
): OperationSpec[] {
  const all = (phases ?? [undefined]).flatMap((phase) =>
    chosen.flatMap((group) => groupLoad(group, groups, phase)?.operations ?? []),
  );
  return [...new Map(all.map((operation) => [JSON.stringify(operation), operation])).values()];
}

type Clients = Omit<ClientGroup, "name" | "node"> & { readonly groups?: readonly ClientGroup[] };

/** The clients of a workload without `groups` form one group that has no name. */
export function groupsOf(workload: Clients): readonly ClientGroup[] {
  const { groups, clients, clientsMax, route, ratePerSecond, operations } = workload;
  const rate = ratePerSecond === undefined ? {} : { ratePerSecond };
  return groups ?? [{ name: "", clients, clientsMax, route, operations, ...rate }];
}

/** For each regular thread, the node that its group is pinned to by name. */
export function pinnedNodes({ groups = [] }: Pick<Clients, "groups">): (string | undefined)[] {
  return groups.flatMap((group) =>
    Array.from({ length: group.clients }, () => (followsRole(group) ? undefined : group.node)),
  );
}

/** Below this rate, the gaps between random arrivals could leave a short fault with too few requests. */
export const poissonRateMin = 20;
