// The liveness phase at the end of a simulated run requires a core of nodes, with a quorum of each group, to serve clients
// without the other nodes. This file chooses the core and excludes the others.
import type { FaultRecord } from "../../../nemesis/verdict/fault-records.ts";
import type { Control, Done, Link } from "../../interfaces/control.ts";
import type { NodeName } from "../../interfaces/node-env.ts";
import { membersOf, quorumSize, type Topology } from "../../interfaces/topology.ts";
import { forEach } from "../../interfaces/utilities/callbacks.ts";
import type { Rng } from "../../interfaces/utilities/rng.ts";

/**
 * How the other nodes are excluded while the core must serve. They are either stopped, or running but cut off in one or both
 * directions. A node that can send but not receive must not disrupt the leader.
 */
const absences = ["stopped", "cut-off", "only-sends", "only-hears"] as const;
export type Absence = (typeof absences)[number];

/** The nodes that must serve at the end of a run, and the nodes that are excluded meanwhile. */
export type CorePlan = {
  readonly core: readonly NodeName[];
  readonly away: readonly NodeName[];
  /** The nodes in `away` that have lost their data. They are always stopped permanently. */
  readonly lost: ReadonlySet<NodeName>;
  readonly absence: Absence;
  /** Whether the nodes in `away` have been excluded since the load ended. */
  readonly isEarly?: boolean;
};

/** Returns the nodes that have lost their data, or that a fault removed and has not made voters again. */
export function neverBack(records: readonly FaultRecord[]): Set<NodeName> {
  return new Set(
    records.flatMap(({ effect: { retired = [], away = [] }, injectedAt, healed }) => {
      const isLeftAway = injectedAt !== null && healed !== true;
      return isLeftAway ? [...retired, ...away] : retired;
    }),
  );
}

/**
 * Chooses a random core. Each group gives all its eligible nodes in half of the runs, and otherwise at least a quorum. The nodes
 * in `lost` have lost their data and must never take part again.
 */
export function drawCore(topology: Topology, lost: ReadonlySet<NodeName>, rng: Rng): CorePlan {
  const drawn = topology.groups.flatMap((group) => {
    const able = group.nodes.filter((node) => !lost.has(node));
    const isSmall = able.length > quorumSize(group) && rng.chance(1, 2);
    const size = isSmall ? rng.int(quorumSize(group), able.length - 1) : able.length;
    return rng.shuffle(able).slice(0, size);
  });
  return { ...split(topology, drawn), lost, absence: rng.pick(absences) };
}

/**
 * Chooses the smallest core that must make progress while faults are still active.
 *
 * A node whose membership is changing may or may not be a voter, and different nodes may disagree about it. The core has all
 * such nodes and a quorum of the other nodes of each group, so it is a quorum of every possible configuration.
 */
export function drawEarlyCore(
  topology: Topology,
  records: readonly FaultRecord[],
  rng: Rng,
): CorePlan {
  const lost = new Set(records.flatMap(({ effect }) => effect.retired ?? []));
  const changing = [...neverBack(records)].filter((node) => !lost.has(node));
  const drawn = topology.groups.flatMap((group) => {
    const stable = group.nodes.filter((node) => !changing.includes(node));
    const able = rng.shuffle(stable.filter((node) => !lost.has(node)));
    return able.slice(0, quorumSize({ ...group, nodes: stable }));
  });
  return { ...split(topology, [...changing, ...drawn]), lost, absence: "cut-off", isEarly: true };
}

function split(topology: Topology, drawn: readonly NodeName[]): Pick<CorePlan, "core" | "away"> {
  const members = membersOf(topology);
  const core = members.filter((node) => drawn.includes(node));
  return { core, away: members.filter((node) => !drawn.includes(node)) };
}

/** Whether any excluded node is running and could disrupt the core. */
export function isDisturbed({ away, lost, absence }: CorePlan): boolean {
  return absence !== "stopped" && away.some((node) => !lost.has(node));
}

/** Stops or cuts off the excluded nodes, and starts the rest, including any node that had exited. */
export function isolateCore(plan: CorePlan, control: Control, done: Done): void {
  const stopped = plan.away.filter((node) => plan.absence === "stopped" || plan.lost.has(node));
  const up = control.nodes.filter((node) => !stopped.includes(node));
  forEach(stopped, control.kill, (error) => {
    if (error !== null) done(error);
    else
      control.cut(linksCut(plan), (cutError) => {
        if (cutError !== null) done(cutError);
        else forEach(up, control.start, done);
      });
  });
}

/** Describes the excluded nodes for a report, such as `n4 was cut off from them`. Returns null if there are none. */
export function describeAway({ away, lost, absence, isEarly }: CorePlan): string | null {
  const clause = `${absenceClauses[absence]}${isEarly === true ? " when the load ended" : ""}`;
  const clauses = away.map((node) => `${node} ${lost.has(node) ? "was down for good" : clause}`);
  return clauses.length === 0 ? null : clauses.join(", ");
}

const absenceClauses: Readonly<Record<Absence, string>> = {
  stopped: "was down",
  "cut-off": "was cut off from them",
  "only-sends": "was heard by them and heard none of them",
  "only-hears": "heard them and was heard by none of them",
};

/** Undoes `isolateCore`, except for nodes that have lost their data. */
export function reunite(plan: CorePlan, control: Control, done: Done): void {
  const returning = plan.away.filter((node) => !plan.lost.has(node));
  control.join(linksCut(plan), (error) => {
    if (error !== null) done(error);
    else forEach(returning, control.start, done);
  });
}

function linksCut({ core, away, absence }: CorePlan): Link[] {
  if (absence === "stopped") return [];
  return away.flatMap((other) =>
    core.flatMap((member) => [
      ...(absence === "only-sends" ? [] : [{ from: other, to: member }]),
      ...(absence === "only-hears" ? [] : [{ from: member, to: other }]),
    ]),
  );
}
