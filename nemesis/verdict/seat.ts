import type { Electorate } from "porcupine-ts";
import type { NodeName } from "../../cluster/interfaces/node-env.ts";

/** Another node became the leader and acknowledged a write at `at`, in nanoseconds of the run. */
export type Failover = Electorate & {
  readonly from: NodeName;
  readonly to: NodeName;
  readonly at: number;
};

/** An acknowledged write. `node` is null if the response names none. */
export type Write = {
  readonly node: NodeName | null;
  readonly invokedAt: number;
  readonly at: number;
};

export type Claim = { readonly node: NodeName; readonly since: number };

/** A position that one leader holds at a time. An electorate has one, unless it consists of undeclared shards. */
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
