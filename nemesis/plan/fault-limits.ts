import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import {
  isPlainMajority,
  membersOf,
  spareCount,
  type Topology,
} from "../../cluster/interfaces/topology.ts";
import { createRng } from "../../cluster/interfaces/utilities/rng.ts";
import type { Effect } from "../effect.ts";
import type { Fault } from "../fault.ts";
import { wholeView } from "../probes/view-cluster.ts";
import { describeSpare, whyNotSurvivable } from "../verdict/survivable.ts";
import type { Entry } from "./fault-kinds.ts";
import type { NemesisSpec } from "./nemesis-spec.ts";

/** Enough draws to meet every selector in a list. */
const draws = 100;

/**
 * Whether the fault limits apply to a schedule. A run's schedule.yaml does not record `faultLimits`, so a timed script is
 * limited only if it says so. Without real disks, the same holds for steps and sequential schedules.
 */
export function hasLimits(spec: NemesisSpec, hasRealDisks = false): boolean {
  if (spec.atlas !== undefined) return spec.atlas === "within";
  if (spec.script !== undefined) return false;
  return hasRealDisks || (spec.steps === undefined && spec.sequential !== true);
}

export type LimitedCluster = {
  readonly nodes: readonly NodeName[];
  readonly topology: Topology;
  readonly hasRealDisks: boolean;
  readonly survivesDataLoss: boolean;
};

/** Why the limits on data loss forbid every instance of an entry even on a healthy cluster, and what to do. Otherwise null. */
export function whyAlwaysBeyond(
  fault: Fault,
  entry: Omit<Entry, "fault">,
  cluster: LimitedCluster,
): string | null {
  if (fault.needs !== "disk" && fault.needs !== "wipe") return null;
  const { survivesDataLoss } = cluster;
  const { groups, shards } = cluster.topology;
  // The shards' `needs` replaces the defaults, but the shards are not known before the run.
  const topology = {
    groups: groups.filter(({ isDefault }) => !isDefault || shards?.needs === undefined),
  };
  const effects = possibleEffects(fault, entry, cluster);
  const isAllowed = (effect: Effect): boolean =>
    whyNotSurvivable(topology, [], effect, survivesDataLoss) === null;
  if (effects.length === 0 || effects.some(isAllowed)) return null;
  const isPlain = isPlainMajority(cluster.topology) && shards === undefined;
  if (isPlain && topology.groups.every((group) => spareCount(group) === 0)) {
    return `only a minority of nodes may lose data, and a cluster of ${membersOf(topology).length} has no minority. Add nodes, or set \`faultLimits: beyond\``;
  }
  if (!survivesDataLoss && effects.some(({ forgets }) => forgets !== undefined)) {
    return (
      "a node would forget what it acknowledged. If the system tolerates that on some nodes, add `data-loss` to " +
      "`survives` in its system file. Otherwise set `faultLimits: beyond`, which checks only the history before that fault"
    );
  }
  const limits = topology.groups.map((group) => describeSpare(group, topology)).join(" and ");
  return `at most ${limits} may lose data. Choose fewer \`nodes\`, ${isPlain ? "" : "state a lower `needs` in the system file, "}or set \`faultLimits: beyond\``;
}

function possibleEffects(
  fault: Fault,
  { given, targets }: Omit<Entry, "fault">,
  cluster: LimitedCluster,
): Effect[] {
  const known = { ...cluster, faultLimits: "within", effects: () => [] } as const;
  const view = wholeView(known, membersOf(cluster.topology)[0] ?? null);
  if (targets !== undefined) {
    const effect = fault.effectOf?.({ targets, detail: given, effect: {} }, view);
    return typeof effect === "object" ? [effect] : [];
  }
  const rng = createRng(0);
  return Array.from({ length: draws }, () => fault.resolve(view, given, rng)).flatMap((drawn) =>
    typeof drawn === "string" ? [] : drawn.effect,
  );
}
