import type { NodeLane } from "../../../nodes/node-lanes.ts";
import type { ViewModel } from "../../../view-model.ts";

/** A node became the leader. */
export type LeaderChange = {
  /** Nanoseconds since the run began. */
  readonly at: number;
  readonly node: string;
  readonly term: number | null;
  /** `n3 leads, term 5`. */
  readonly label: string;
};

/**
 * The leader changes that the timeline flags. Shards and roles with their own leaders (electorates) have lanes instead. If
 * several nodes claim to lead (`claimants`), their roles do not show who replaced whom, so the recorded failovers are used.
 */
export function leaderFlags({ nodes, electorates, result }: ViewModel): LeaderChange[] {
  if (electorates.length > 0) return [];
  if (result.exercised?.claimants === undefined) return leaderChanges(nodes);
  return result.exercised.failovers.map(({ at, from, to }) => {
    return { at, node: to, term: null, label: `${to} took over from ${from}` };
  });
}

/**
 * In time order. A leader that is traced twice in the same term is not a change. Neither is a leader that responds again after
 * a silence, unless another node took over meanwhile.
 */
export function leaderChanges(lanes: readonly NodeLane[]): LeaderChange[] {
  const changes: LeaderChange[] = [];
  const afterSilence = new Set<LeaderChange>();
  for (const { node, roles } of lanes) {
    for (const [position, { role, term, from }] of roles.entries()) {
      if (role !== "leader") continue;
      const before = roles[position - 1];
      if (before?.role === "leader" && before.term === term && before.to === from) continue;
      const label = `${node} leads${term === null ? "" : `, term ${term}`}`;
      const change = { at: from, node, term, label };
      changes.push(change);
      if (before?.role === "unknown") afterSilence.add(change);
    }
  }
  changes.sort((a, b) => a.at - b.at);
  return changes.filter((change, position) => {
    const previous = changes[position - 1];
    return (
      !afterSilence.has(change) || previous?.node !== change.node || previous.term !== change.term
    );
  });
}
