import type { NodeOptions } from "./program.ts";

/** The configurations in which a built-in system must be correct and live. A search chooses only from these and from `nodeCounts`. */
export type SearchSpace = {
  /** Built-in workloads that target no specific bug. Some seeds run one of them unchanged. */
  readonly workloads: readonly string[];
  /** The values to try for each option. A value that is listed twice is twice as likely. */
  readonly options: Readonly<Record<string, readonly NodeOptions[string][]>>;
  /** The types of fault that the system tolerates. */
  readonly faults: readonly string[];
  /** The nodes that must be running and connected for the system to make progress. */
  readonly progress: "majority" | "all";
  /** The most concurrent operations under which the system guarantees progress, if it has such a limit. */
  readonly clientsMax?: number;
  /** How quickly the system promises to recover with these options, or null if it promises no progress with them. */
  timing(options: NodeOptions, nodes: number): Timing | null;
};

export type Timing = {
  /** About how long the system takes to replace a leader. The lengths of faults and runs are multiples of this. */
  readonly failoverMs: number;
  /** The limit for the `recovery` and `liveness` checks. */
  readonly recoveryMs: number;
  /** How long after the last fault the system can lose a node again, as it does in the `liveness` check. Default: two failovers. */
  readonly settleMs?: number;
  /** The most operations per second under which that limit holds, if the load matters. */
  readonly rateMax?: number;
  /** The longest lasting delay of every fsync under which that limit holds. Default: a tenth of a failover, at most 60 ms. */
  readonly slowDiskMsMax?: number;
  /** Whether a node may act on its own while it holds a lease. */
  readonly hasLeases?: boolean;
};
