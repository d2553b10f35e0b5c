import type { Op } from "porcupine-ts";
import { traitsOf } from "../../../../nemesis/known-faults.ts";
import { schedulesOf } from "../../../../nemesis/plan/fault-kinds.ts";
import { leaderUseOf } from "../../../../nemesis/plan/leader-use.ts";
import type { FaultSpec } from "../../../../nemesis/plan/nemesis-spec.ts";
import {
  failoverLimitMs,
  failoverNeedsMs,
  hasRoomForFailover,
} from "../../../../nemesis/plan/sequence.ts";
import { Leadership } from "../../../../nemesis/verdict/leadership.ts";
import type { Exercised } from "../../../../reports/result.ts";
import { firstFew } from "../../../../reports/wording/describe.ts";
import { loadLimitMs, type Workload } from "../../../../workloads/src/workload.ts";
import type { Load } from "../../run-request.ts";
import { silentIn } from "../checks/failed-restarts.ts";
import type { RunEvidence } from "../run-evidence.ts";
import { applicationCoverage } from "./coverage.ts";

type Run = Pick<RunEvidence, "workload" | "topology" | "load">;

function membersOf({ topology, load }: Run): string[] {
  return load.nodes.filter((node) => !topology.spares?.includes(node));
}

export function leadershipIn(ops: readonly Op[], run: Run): Leadership {
  const leadership = new Leadership(membersOf(run).length, run.topology);
  for (const op of ops) leadership.push(op);
  return leadership;
}

/** What the run put the system through. */
export function exercisedIn(run: Run, leadership: Leadership): Omit<Exercised, "skipped"> {
  const { workload, topology, load } = run;
  const { records, nodes } = load;
  const stayedDown = nodes.filter((node) => hasStayedDown(node, load));
  const restarted = records.flatMap(({ fault, targets, effect, effective, healed, looks }) => {
    const { down, stalled, upgraded = [] } = effect;
    if (effective !== true || healed !== true) return [];
    const own = traitsOf(fault).restarted?.(targets, looks);
    // Without `down`, the nodes were restarted one at a time.
    if (own !== undefined) return down ? [own] : own.map((node) => [node]);
    // Under a stall, `down` means only that the node may stop.
    if (down === undefined || stalled !== undefined) return upgraded.map((node) => [node]);
    const silent = effect.damaged === undefined ? [] : silentIn(looks.after);
    return [down.filter((node) => !silent.includes(node))];
  });
  const needsMs = tooShortForFailover(workload);
  return {
    ...(topology.application && { application: applicationCoverage(topology, load) }),
    leader: leadership.source,
    failovers: leadership.knowsLeader ? leadership.failovers : [],
    ...seatsIn(leadership, workload),
    restarts: restarted.flat().length,
    fullRestarts: restarted.filter(({ length }) => length >= membersOf(run).length).length,
    ...(stayedDown.length > 0 && { stayedDown }),
    ...(needsMs !== null && { failoverNeedsMs: needsMs }),
  };
}

/** Whether the node was silent after its files were damaged, and it served no client later. */
function hasStayedDown(node: string, { ops, records }: Load): boolean {
  const damage = records.findLast(({ effect }) => effect.damaged?.includes(node));
  if (damage === undefined || !silentIn(damage.looks.after).includes(node)) return false;
  const sinceNs = damage.healedAt ?? 0;
  return !ops.some((op) => op.time > sinceNs && op.type === "ok" && op.node === node);
}

/** The duration that a failover needs, if the workload waits for one and is shorter than that; otherwise null. */
export function tooShortForFailover(workload: Workload): number | null {
  const { nemesis, nodes } = workload;
  if (failoverLimitMs(nemesis) === null || nodes === 1) return null;
  return hasRoomForFailover(nemesis, loadLimitMs(workload)) ? null : failoverNeedsMs(nemesis);
}

/**
 * What a result says about a cluster with several leaders, besides its failovers. A seat is the position of one leader. Claimants
 * are nodes that claim to lead at the same time without naming their shards.
 */
function seatsIn(
  leadership: Leadership,
  workload: Workload,
): Pick<Exercised, "claimants" | "shardsLeftOut" | "shardsUnknown"> {
  const { claimants, goneShards: gone } = leadership;
  const targets = leadership.targets().map(({ name }) => name);
  const left = leadership
    .seats()
    .filter(({ name, wasForced }) => !targets.includes(name) && !wasForced);
  const [idle = [], overLimit = []] = [false, true].map((serves) =>
    left.flatMap(({ shard, isServing }) => (isServing === serves ? (shard ?? []) : [])).sort(),
  );
  const hasShards = leadership.seats().some(({ shard }) => shard !== undefined);
  const hasLeftOut =
    idle.length + gone.length + overLimit.length > 0 && entriesOnEachLeader(workload).length > 0;
  return {
    ...(claimants.length > 0 && { claimants }),
    ...(hasShards && !leadership.knowsShards && { shardsUnknown: true }),
    ...(hasLeftOut && { shardsLeftOut: { idle, gone, overLimit } }),
  };
}

export function entriesOnEachLeader({ nemesis }: Workload): FaultSpec[] {
  return schedulesOf(nemesis)
    .flatMap(({ sequential, faults }) => (sequential === true ? faults : []))
    .filter((entry) => leaderUseOf(entry) === "target" && !entry.optional);
}

export function declareShards(claimants: readonly string[]): string {
  return `${firstFew(claimants)} claim to lead at the same time. If they lead different shards, report the \`shards\` in \`leader\` or in the client's \`status\``;
}
