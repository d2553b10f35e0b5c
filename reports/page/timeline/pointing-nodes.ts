import { type NodeLane, roleName } from "../../nodes/node-lanes.ts";
import { type Inside, insideLines } from "../../nodes/recordings.ts";
import { formatMoment } from "../../wording/describe.ts";

/** Tooltip lines for a node's state at a time. */
export function nodeLines(lane: NodeLane, inside: Inside | null, at: number): string[] {
  const role = lane.roles.findLast(({ from, to }) => from <= at && at <= to);
  const states = lane.states.filter(({ from, to }) => from <= at && at <= to);
  const now =
    role === undefined
      ? []
      : [`${roleName(role)}${role.term === null ? "" : `, term ${role.term}`}`];
  const during = states.map(({ state, fault }) => (fault === "" ? state : `${state} (${fault})`));
  return [lane.node, ...now, ...insideLines(inside, lane.node, at), ...during, formatMoment(at, 3)];
}
