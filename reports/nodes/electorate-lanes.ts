import { groupBy } from "../group-by.ts";
import { formatKey } from "../wording/describe.ts";
import { type NodeLane, type RoleSpan, reportedSpans } from "./node-lanes.ts";
import { compareNodes } from "./node-order.ts";
import { hasElectorates, type ReportedRoles } from "./reported-roles.ts";

/** The timeline's lane for one electorate: a group of nodes with its own leader, such as a shard or a role. */
export type ElectorateLane = {
  /** `shard a`, `meta`, or `cluster` for the remaining nodes. */
  readonly name: string;
  readonly shard: string | null;
  /** Each node that ever belonged to it, with its roles in this electorate. */
  readonly members: readonly Pick<NodeLane, "node" | "roles">[];
  /** Who led, as the `label`. The role is `contested` while several nodes claimed to, and no term decides. */
  readonly roles: readonly RoleSpan[];
};

const lanesMax = 12;

/**
 * Empty if the cluster has a single leader. Roles and the shards in `needed` always get a lane. The remaining lanes go to the
 * shards whose leader changed most often.
 */
export function electorateLanes(
  lanes: readonly NodeLane[],
  endNs: number,
  needed: readonly string[],
  reported: ReportedRoles = new Map(),
): { readonly electorates: ElectorateLane[]; readonly hiddenShards: number } {
  const reports = (hasElectorates(reported) ? lanes : []).flatMap((lane) =>
    (reported.get(lane.node) ?? []).map((report) => ({ ...report, lane })),
  );
  const all = groupBy(reports, ({ electorate }) => electorate).map((own) => {
    const [{ electorate = "cluster", shard = null }] = own;
    const members = groupBy(own, ({ lane }) => lane).map((ofNode) => {
      const { node, states } = ofNode[0].lane;
      return { node, roles: reportedSpans(ofNode, states, endNs) };
    });
    return { name: formatKey(electorate), shard, members, roles: leaderSpans(members) };
  });
  all.sort((a, b) => compareNodes(a.shard ?? "", b.shard ?? ""));
  const shown = new Set(all.filter(({ shard }) => shard === null || needed.includes(shard)));
  for (const lane of all.toSorted((a, b) => b.roles.length - a.roles.length)) {
    if (shown.size < lanesMax) shown.add(lane);
  }
  return {
    electorates: all.filter((one) => shown.has(one)),
    hiddenShards: all.length - shown.size,
  };
}

function leaderSpans(members: ElectorateLane["members"]): RoleSpan[] {
  const claims = members.flatMap(({ node, roles }) =>
    roles.flatMap((span) => (span.role === "leader" ? { ...span, label: node } : [])),
  );
  const edges = [...new Set(claims.flatMap(({ from, to }) => [from, to]))].sort((a, b) => a - b);
  const spans: RoleSpan[] = [];
  for (const [place, from] of edges.entries()) {
    const to = edges[place + 1] ?? from;
    const all = claims.filter((claim) => claim.from <= from && from < claim.to);
    const held = all.filter(({ term }) => all.every((other) => (other.term ?? 0) <= (term ?? 0)));
    if (held[0] === undefined) continue;
    const [{ term }, last] = [held[0], spans.at(-1)];
    const label = held.map((claim) => claim.label).join(" and ");
    const isSame = last?.to === from && last.label === label && last.term === term;
    if (isSame) spans[spans.length - 1] = { ...last, to };
    else spans.push({ from, to, role: held.length > 1 ? "contested" : "leader", term, label });
  }
  return spans;
}
