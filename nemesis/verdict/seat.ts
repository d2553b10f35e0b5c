import type { Electorate } from "porcupine-ts/internal";
import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import type { Instance } from "../fault.ts";

// The types with which Whitewater tracks leaders and counts failovers. An electorate is a set of nodes that elect one leader: a
// shard, a role with its own `leader` request, or the rest of the cluster. A seat is its position of leader, so a cluster with
// three shards has three seats. A node claims a seat by reporting that it is the leader.

/** Another node became the leader and acknowledged a write at `at`, in nanoseconds of the run. */
export type Failover = Electorate & {
  readonly from: NodeName;
  readonly to: NodeName;
  readonly at: number;
};

/**
 * Whether a fault that was active at the time forced the failover: it hit the old leader and spared the new one, or it cut the
 * link between them. A sequential schedule waits for such a failover, and the verdict counts it as timely.
 */
export function isForcedBy(
  { from, to }: Failover,
  { targets, effect: { cut = [] } }: Pick<Instance, "targets" | "effect">,
): boolean {
  const isCut = cut.some((link) => link.from === from && link.to === to);
  return isCut || (targets.includes(from) && !targets.includes(to));
}

/** An acknowledged write. `node` is null if the response names none. */
export type Write = {
  readonly node: NodeName | null;
  readonly invokedAt: number;
  readonly at: number;
};

export type Claim = { readonly node: NodeName; readonly since: number };

/** An electorate has one seat, unless several of its nodes steadily claim to lead. Each then leads an undeclared shard. */
export type Seat = Electorate & {
  /** Unique within the run. */
  readonly name: string;
  readonly nodes: readonly NodeName[];
  /** The latest node to claim it. */
  readonly leader: NodeName | null;
  /** Whether exactly one node claims it. */
  readonly isSettled: boolean;
  /** Whether it may have served writes. */
  readonly isServing: boolean;
  readonly canFailOver: boolean;
  /** Whether a fault on its leader caused a failover. A planned handover does not count. */
  readonly wasForced: boolean;
  readonly failovers: readonly Failover[];
};
