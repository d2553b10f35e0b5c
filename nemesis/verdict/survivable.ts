import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import {
  type Group,
  spareCount,
  type Topology,
  tolerates,
} from "../../cluster/interfaces/topology.ts";
import { type Effect, marked, suspendsService } from "../effect.ts";
import type { FaultRecord } from "./fault-records.ts";

/**
 * Pure functions that decide whether a system must survive the combined faults of a run. See "Fault limits" in
 * cluster/docs/workloads/schedules.md.
 *
 * Stopped nodes, cut links and clock skew have no limit, because they affect only liveness, and only while they last. Data
 * loss is limited: a node that has lost durable state (an acknowledged entry or a vote) must never rejoin, and every group
 * must keep a quorum without such nodes. A node that is temporarily not a voter counts as lost. So does a node with damaged
 * files, and one that forgets with the system's consent.
 */

/** The part of an effect that remains after the heal, or null if nothing remains. */
export function lastingOf({ retired = [], forgets = [], damaged }: Effect): Effect | null {
  if (retired.length === 0 && forgets.length === 0 && damaged === undefined) return null;
  return { retired, forgets, ...(damaged && { damaged }) };
}

/** Whether nothing is left of these faults but lost data and membership changes. */
export function areHealed(effects: readonly Effect[]): boolean {
  return effects.every((effect) => effect.joined ?? (!effect.down && lastingOf(effect)));
}

/** The nodes whose data cannot be relied on any more. */
function lostIn(effects: readonly Effect[]): NodeName[] {
  return (["retired", "forgets", "damaged"] as const).flatMap((mark) => marked(effects, mark));
}

/**
 * Returns a short reason why one more instance would exceed what the system must survive, or null if it would not. `effects` has the
 * effects of all active instances and the permanent effects of the others.
 */
export function whyNotSurvivable(
  topology: Topology,
  effects: readonly Effect[],
  next: Effect,
  survivesDataLoss = false,
): string | null {
  const away = new Set(marked(effects, "away"));
  const forgetful = next.forgets ?? [];
  if (forgetful.length > 0 && !survivesDataLoss)
    return `${list(forgetful)} would rejoin after losing durable data`;
  const whyNotStarted = whyNotRestarted(effects, next);
  if (whyNotStarted !== null) return whyNotStarted;
  const stranded = lostIn([next]).filter((node) => away.has(node));
  if (stranded.length > 0) return `${list(stranded)} could never become a voter again`;
  const spares = lostIn([next]).filter((node) => topology.spares?.includes(node));
  if (spares.length > 0) return `the spare ${list(spares)} must keep its data`;
  // The next instance loses no further node.
  if (lostIn([next]).length === 0 && next.away === undefined) return null;
  const missing = [...lostIn(effects), ...away];
  const lost = [...missing, ...lostIn([next]), ...(next.away ?? [])];
  // A group that is already beyond its limit objects only to losing another node.
  const broken = topology.groups.find(
    (group) => spareCount(group, lost) < Math.min(0, spareCount(group, missing)),
  );
  if (broken !== undefined) {
    const isAway = away.size > 0 || next.away !== undefined;
    const what = isAway ? "be removed or lose their data" : "lose their data";
    return `no more than ${describeSpare(broken, topology)} may ${what}`;
  }
  return null;
}

/**
 * The rule that applies to every schedule, even with `beyond`: a heal must not restart a node that has lost its data and is
 * treated as gone. Otherwise the system would be blamed for the missing data.
 */
export function whyNotRestarted(effects: readonly Effect[], next: Effect): string | null {
  const retired = new Set(marked(effects, "retired"));
  const stopped = [...(next.down ?? []), ...(next.disks ?? [])];
  const returning = [...new Set(stopped)].filter((node) => retired.has(node));
  return returning.length > 0 ? `${list(returning)} lost data and must not restart` : null;
}

/**
 * The rule for stalls, which also applies to every schedule. A process that writes to a stalled disk cannot be killed or
 * paused, so the driver would have to end the stall early. `active` has the effects that are injected and not yet healed.
 */
export function whyNotWithStall(active: readonly Effect[], next: Effect): string | null {
  const heldIn = (effects: readonly Effect[]): NodeName[] =>
    (["down", "paused", "disks", "upgraded"] as const).flatMap((mark) => marked(effects, mark));
  const stalled = marked(active, "stalled").filter((node) => heldIn([next]).includes(node));
  if (stalled.length > 0) return `the disk of ${list(stalled)} is stalled`;
  const busy = (next.stalled ?? []).filter((node) => heldIn(active).includes(node));
  return busy.length > 0 ? `a stall cannot overlap the other fault on ${list(busy)}` : null;
}

/** The guarantees that a cluster must provide in one run. */
export type Expectations = {
  /** Safety (no lost acknowledged write, at most one leader per term, and so on) must hold until this time (ns). */
  readonly safeUntilNs: number;
  /** Whether a leader and an acknowledged write are required within a time limit once everything is healed. */
  readonly liveness: boolean;
};

/**
 * Retired and damaged nodes affect only liveness, and only if a quorum is lost. Once a node silently loses data and may rejoin, nothing
 * is guaranteed any more, unless the system promises to survive that and every group keeps a quorum.
 */
export function expectationsOf(
  topology: Topology,
  records: readonly Injected[],
  survivesDataLoss = false,
): Expectations {
  const injected = records
    .filter(({ injectedAt }) => injectedAt !== null)
    .sort((one, other) => (one.injectedAt ?? 0) - (other.injectedAt ?? 0));
  const lost: NodeName[] = [];
  let hasForgotten = false;
  let isTolerated = true;
  for (const { injectedAt, effect, groups = topology.groups } of injected) {
    lost.push(...lostIn([effect]));
    if (lostIn([effect]).length > 0) isTolerated &&= tolerates({ groups }, lost);
    hasForgotten ||= (effect.forgets ?? []).length > 0;
    if (hasForgotten && (!survivesDataLoss || !isTolerated)) {
      return { safeUntilNs: injectedAt ?? 0, liveness: false };
    }
  }
  return {
    safeUntilNs: Number.POSITIVE_INFINITY,
    liveness: isTolerated && !records.some(staysImpaired),
  };
}

type Injected = Pick<FaultRecord, "injectedAt" | "effect" | "groups"> &
  Partial<Pick<FaultRecord, "healedAt">>;

/** Whether a failed heal left nodes in an unknown condition. The system then owes only safety. */
export function staysImpaired({ effect, healedAt }: Injected): boolean {
  return (suspendsService(effect) || effect.joined !== undefined) && healedAt === null;
}

/** Such as `2 of 5 nodes`: how many nodes the group can lose. It is named if there are several. */
export function describeSpare(group: Group, topology: Topology): string {
  return `${spareCount(group)} of ${group.nodes.length} nodes${topology.groups.length > 1 ? ` of ${group.name}` : ""}`;
}

function list(nodes: readonly NodeName[]): string {
  return nodes.join(" and ");
}
