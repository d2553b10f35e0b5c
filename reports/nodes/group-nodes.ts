import { groupBy } from "../group-by.ts";
import type { RunResult } from "../result.ts";
import { formatKey } from "../wording/describe.ts";
import { type ClusterShape, nameIn } from "../wording/node-list.ts";
import type { NodeLane } from "./node-lanes.ts";
import { compareNodes } from "./node-order.ts";
import type { ReportedRoles } from "./reported-roles.ts";

/** Labels the lanes, and groups them by role, then by shard if a node only ever had one, then by zone. */
export function groupNodes(
  lanes: readonly NodeLane[],
  { roles, zones, exercised }: ClusterShape & Pick<RunResult, "exercised">,
  reported: ReportedRoles | undefined,
): NodeLane[] {
  return groupBy(lanes, ({ node }) => nameIn(roles, node)).flatMap((ofRole) => {
    const labelled = ofRole.map((lane) => {
      const [first, second] = new Set(
        reported?.get(lane.node)?.flatMap(({ shard }) => shard ?? []),
      );
      const shard = first !== undefined && second === undefined && `shard ${formatKey(first)}`;
      const zone = nameIn(zones, lane.node);
      // The nodes of an application are named after their services.
      const role = exercised?.application ? undefined : nameIn(roles, lane.node);
      const heading = [role, shard].filter(Boolean).join(", ");
      return { ...lane, ...(heading && { heading }), ...(zone && { zone }) };
    });
    return labelled.sort(
      (a, b) =>
        compareNodes(a.heading ?? "", b.heading ?? "") || compareNodes(a.zone ?? "", b.zone ?? ""),
    );
  });
}

/** `n4 (storage, shard a, zone b)`. */
export function nodeTitle({
  node,
  heading,
  zone,
}: Pick<NodeLane, "node" | "heading" | "zone">): string {
  const labels = [heading, zone && `zone ${zone}`].filter(Boolean);
  return labels.length === 0 ? node : `${node} (${labels.join(", ")})`;
}
