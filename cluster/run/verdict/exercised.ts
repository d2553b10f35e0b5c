import { traitsOf } from "../../../nemesis/known-faults.ts";
import {
  failoverLimitMs,
  failoverNeedsMs,
  hasRoomForFailover,
} from "../../../nemesis/plan/sequence.ts";
import type { FaultRecord } from "../../../nemesis/verdict/fault-records.ts";
import { Leadership } from "../../../nemesis/verdict/leadership.ts";
import { hasQuorums } from "../../../nemesis/verdict/quorums.ts";
import type { Exercised } from "../../../reports/result.ts";
import { loadLimitMs, type Workload } from "../../../workloads/workload.ts";
import { formatDuration } from "../../../workloads/yaml/units.ts";
import type { Topology } from "../../interfaces/topology.ts";
import type { Load } from "../run-request.ts";
import { silentIn } from "./checks/failed-restarts.ts";
import { applicationCoverage } from "./explain/coverage.ts";
import { missedSeats, seatsIn } from "./missed-seats.ts";

/** What the run put the system through, and why the run is vacuous if an expected failover did not happen. */
export function exercisedIn(
  { workload, topology }: { readonly workload: Workload; readonly topology: Topology },
  load: Load,
): { readonly exercised: Omit<Exercised, "skipped">; readonly vacuous: readonly string[] } {
  const { ops, records, nodes } = load;
  const members = nodes.filter((node) => !topology.spares?.includes(node));
  const leadership = new Leadership(members.length, topology);
  for (const op of ops) leadership.push(op);
  const stayedDown = nodes.filter((node) => hasStayedDown(node, load));
  const restarted = records.flatMap(({ fault, targets, effect, effective, healed, looks }) => {
    const { down, stalled, upgraded = [] } = effect;
    if (effective !== true || healed !== true) return [];
    const own = traitsOf(fault).restarted?.(targets, looks);
    if (own !== undefined) return [own];
    // Under a stall, `down` means only that the node may stop.
    if (down === undefined || stalled !== undefined) return upgraded.map((node) => [node]);
    const silent = effect.damaged === undefined ? [] : silentIn(looks.after);
    return [down.filter((node) => !silent.includes(node))];
  });
  const needsMs = tooShortForFailover(workload);
  const exercised = {
    ...(topology.application && { application: applicationCoverage(topology, load) }),
    leader: leadership.source,
    failovers: leadership.knowsLeader ? leadership.failovers : [],
    ...seatsIn(leadership, workload),
    restarts: restarted.flat().length,
    fullRestarts: restarted.filter(({ length }) => length >= members.length).length,
    ...(stayedDown.length > 0 && { stayedDown }),
    ...(needsMs !== null && { failoverNeedsMs: needsMs }),
  };
  const limitMs = failoverLimitMs(workload.nemesis);
  if (limitMs === null || members.length === 1 || needsMs !== null)
    return { exercised, vacuous: [] };
  const problem = missedFailover(leadership, load, limitMs, topology);
  const advice =
    `If the system needs more time, raise \`timeouts.failover\` in the system file (now ${formatDuration(limitMs)}). ` +
    "If it has no automatic failover, set `failover: false`";
  const missed = load.stoppedEarly ? [] : missedSeats(leadership, workload, advice);
  if (missed.length > 0 || problem === null) return { exercised, vacuous: missed };
  return { exercised, vacuous: [`no failover happened: ${problem}. ${advice}`] };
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

function missedFailover(
  leadership: Leadership,
  load: Load,
  limitMs: number,
  topology: Topology,
): string | null {
  const held = load.records.filter(
    (record) => record.effective === true && heldNs(record) >= limitMs * 1e6,
  );
  const [first] = held;
  if (first === undefined || leadership.source === "several") return null;
  if (leadership.knowsLeader) {
    if (leadership.failovers.length > 0) return null;
    return `no other node became the leader and served writes during ${held.map(describe).join(", ")}`;
  }
  // Without a known leader, a missing failover only shows as an outage that lasts as long as the fault.
  // Nothing can replace a whole role, or more nodes than `needs` allows to lose. A missing `needs` is no such statement.
  const isOwed = ({ effect, groups = topology.groups }: FaultRecord): boolean => {
    const least = groups.map(({ isDefault, ...group }) =>
      isDefault ? { ...group, quorum: 1 } : group,
    );
    return groups.length === 1 || hasQuorums({ groups: least }, [effect]);
  };
  const outage = held.find((record) => isOwed(record) && !wasWritten(load, record));
  return outage === undefined ? null : `no write succeeded during ${describe(outage)}`;
}

function heldNs({ injectedAt, healBeganAt }: FaultRecord): number {
  return (healBeganAt ?? 0) - (injectedAt ?? Number.POSITIVE_INFINITY);
}

/** Whether a write succeeded in the second half of the fault. */
function wasWritten({ ops, nodes }: Load, record: FaultRecord): boolean {
  const untilNs = record.healBeganAt ?? 0;
  const leadership = new Leadership(nodes.length);
  for (const op of ops) if (op.time < untilNs) leadership.push(op);
  return leadership.hasWrittenSince(untilNs - heldNs(record) / 2);
}

function describe({ id, targets }: FaultRecord): string {
  return `${id} on ${targets.join(" and ")}`;
}
