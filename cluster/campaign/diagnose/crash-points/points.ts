import { posix } from "node:path";
import { describePoint } from "../../../../nemesis/faults/shared/io-fault.ts";
import { traitsOf } from "../../../../nemesis/known-faults.ts";
import type { FaultResult } from "../../../../reports/result.ts";
import { formatDuration } from "../../../../workloads/src/yaml/units.ts";
import { type IoPoint, partsOf } from "../../../interfaces/file-operations.ts";
import type { Shape } from "../../../interfaces/shape.ts";
import { labelOf } from "../../../interfaces/topology.ts";

// A crash point is a kill or a power loss just before or after one file operation of a store, such as the `fsync` of its log.
// This file derives the points from a trace of those operations, and writes the schedules that `explore` runs for them.

/** The keys of an entry in a schedule. */
export type CrashPoint = IoPoint & {
  readonly fault: "kill-at-io" | "power-loss-at-io";
  readonly nodes: string;
  readonly during: "load" | "restart";
};

const schedule = { sequential: true, gap: "200ms..600ms" };

export function nameOf(point: CrashPoint): string {
  return `${traitsOf(point.fault).cutsPower ? "power loss" : "kill"} of ${point.nodes} ${describePoint(point)}`;
}

/** Whatever its plain crashes break needs no crash point. */
export function learningSchedule({ roles, isPromised }: Shape, traceMs: number): object {
  const each = roles ? Object.keys(roles).map((role) => ({ role, pick: "random" })) : ["random"];
  const restarts = each.flatMap((nodes) => [
    { fault: "trace-io", during: "restart", nodes, for: formatDuration(traceMs / 2) },
    ...(isPromised("power-loss")
      ? [{ fault: "power-loss", nodes, for: "500ms", outage: "allowed" }]
      : []),
  ]);
  const load = { fault: "trace-io", nodes: "all", for: formatDuration(traceMs) };
  return { ...schedule, faults: [load, ...restarts] };
}

/** Each point is an episode, whose name has its position. */
export function crashSchedule(
  points: readonly CrashPoint[],
  traceMs: number,
  limitMs: number,
): object {
  const common = {
    within: formatDuration(traceMs / 2),
    for: "200ms",
    outage: "allowed",
    optional: true,
  };
  const faults = points.map((point, at) => ({ situation: situationAt(at), ...point, ...common }));
  return { ...schedule, episodes: formatDuration(Math.ceil(limitMs)), faults };
}

export function situationAt(position: number): string {
  return `point-${position + 1}`;
}

/**
 * Rare operations come first, because random kills hit the others anyway. So do the moments before them: the node has then done
 * all that it does after the previous operation, such as sending an acknowledgement.
 */
export function pointsOf(faults: readonly FaultResult[], shape: Shape): CrashPoint[] {
  const seen = operationsIn(faults, shape);
  const ofLoad = seen.flatMap(({ during, operation }) => (during === "load" ? operation : []));
  // The trace of a restart also covers the load that follows it, so such an operation may be nothing new.
  const rankOf = ({ during, operation }: Seen) =>
    Number(during === "restart" && ofLoad.includes(operation));
  seen.sort((one, other) => rankOf(one) - rankOf(other) || one.count - other.count);
  const firstIdle = seen.find((one) => isIdleSync(one, seen));
  const kept = seen.filter((one) => one === firstIdle || !isIdleSync(one, seen));
  const crashes = (["kill", "power-loss"] as const).filter(shape.isPromised);
  const pointsAt = (operations: readonly Seen[]) =>
    (["before", "after"] as const).flatMap((moment) =>
      operations.flatMap(({ count: _, ...operation }) =>
        crashes.map((crash) => ({
          fault: `${crash}-at-io` as const,
          ...operation,
          moment,
        })),
      ),
    );
  return [...pointsAt(kept), ...pointsAt(seen.filter((one) => !kept.includes(one)))];
}

/**
 * The points at which a store most likely has an acknowledged write to lose: before the most frequent write and sync under load,
 * which are usually those of its log. Random kills miss such a loss if the acknowledgement is only microseconds early.
 */
export function logPointsOf(
  all: readonly CrashPoint[],
  faults: readonly FaultResult[],
  shape: Shape,
): CrashPoint[] {
  const ofLoad = operationsIn(faults, shape).filter(({ during }) => during === "load");
  ofLoad.sort((one, other) => other.count - one.count);
  return [/^p?write /, /^fsync /].flatMap((kind) => {
    const busiest = ofLoad.find(({ operation }) => kind.test(operation))?.operation;
    return all.filter(
      ({ operation, moment, during }) =>
        operation === busiest && moment === "before" && during === "load",
    );
  });
}

type Seen = Pick<CrashPoint, "nodes" | "operation" | "during"> & { readonly count: number };

/** A recovery may sync every file and directory. A crash leaves the same state at all those that the store did not change, so they can wait. */
function isIdleSync({ operation }: Seen, seen: readonly Seen[]): boolean {
  const { path } = partsOf(operation);
  return !seen.some((other) => {
    const { kind, path: changed } = partsOf(other.operation);
    // A sync under load may follow writes through `mmap`.
    return (
      (kind !== "fsync" || other.during === "load") &&
      [changed, posix.dirname(changed)].includes(path)
    );
  });
}

/** Of the nodes with the same job, the busiest stands for all. A later boot may have another leader, so that is named by its job. */
function operationsIn(
  faults: readonly FaultResult[],
  { roles, nodes: all, shards }: Shape,
): Seen[] {
  const busiest = new Map<string, Seen>();
  for (const { fileOperations = {}, detail, leader } of faults)
    for (const [node, counts] of Object.entries(fileOperations)) {
      const during = detail["during"] as CrashPoint["during"];
      const role = labelOf(roles, node);
      const isLed =
        during === "load" && all.length > 1 && leader && role === labelOf(roles, leader);
      const job = isLed && (node === leader ? "leader" : "follower");
      // Other leaders may be in other roles, and then the plain selectors could mean those.
      const nodes = job && !roles && !shards ? job : node;
      for (const [operation, count] of Object.entries(counts)) {
        const key = JSON.stringify([role, job, during, operation]);
        if (count > (busiest.get(key)?.count ?? 0))
          busiest.set(key, { nodes, operation, during, count });
      }
    }
  return [...busiest.values()];
}

/** The points at which a node crashed, in the order of their latest crashes. */
export function firedIn(
  faults: readonly FaultResult[],
  points: readonly CrashPoint[],
): CrashPoint[] {
  const latest = (point: CrashPoint): number =>
    faults.findLastIndex(
      ({ situation, effective }) => effective && situation === situationAt(points.indexOf(point)),
    );
  return points
    .filter((point) => latest(point) >= 0)
    .sort((one, other) => latest(one) - latest(other));
}

/** The crash of this point at random moments. */
export function controlSchedule({ fault, nodes, during }: CrashPoint): object {
  const crash = {
    fault: traitsOf(fault).cutsPower ? "power-loss" : "kill",
    nodes,
    outage: "allowed",
  };
  const script = [{ heal: "kill" }, { after: "0ms..300ms", ...crash, id: "again" }];
  const inRestart = during === "restart" && { fault: "kill", for: "1s", script };
  return { ...schedule, faults: [{ ...crash, for: "200ms", ...inRestart }] };
}
