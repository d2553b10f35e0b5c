import { electorateName, type RoleReport } from "porcupine-ts/internal";
import type { NodeName } from "../../../interfaces/node-env.ts";

/**
 * Returns a function that takes each change of a node's role, and returns the last known leader. Unlike `Leadership`, it does
 * not wait for a write that confirms the leader, because a fault may aim at the time before that write.
 */
export function trackLeader(): (report: RoleReport) => NodeName | null {
  const roles = new Map<NodeName, RoleReport>();
  let leader: RoleReport | undefined;
  const termOf = (report: RoleReport | undefined): number => report?.term ?? 0;
  return (report) => {
    const isPromoted = roles.get(report.node)?.role === "follower";
    roles.set(report.node, report);
    // A deposed leader may repeat its claim. Without terms, only the order of the claims shows which one is current.
    const preferred = [isPromoted ? report : undefined, leader && roles.get(leader.node)];
    const [first] = [...preferred, ...roles.values()]
      .filter((claim) => claim?.role === "leader" && termOf(claim) >= termOf(leader))
      .sort((one, other) => termOf(other) - termOf(one));
    leader = first ?? leader;
    return leader?.node ?? null;
  };
}

/**
 * Returns a function that takes the same changes, and says whether a follower has become the leader of its shard or role. It
 * ignores terms, because those of different shards cannot be compared.
 */
export function trackPromotions(): (report: RoleReport) => boolean {
  const followers = new Set<string>();
  return (report) => {
    const member = `${report.node} ${electorateName(report)}`;
    if (report.role === "follower") followers.add(member);
    return report.role === "leader" && followers.delete(member);
  };
}
