// Types for the faults `throttle-cpu` and `limit-memory`.

/** A size, or a share of the node's current memory use in thousandths. */
export type MemoryLimit = { readonly bytes: number } | { readonly permille: number };

/** A node's limits and their effects. Counters of the kernel start at 0 with each process. */
export type ResourceState = {
  readonly isRunning: boolean;
  /** When the latest process started, as the engine reports it. */
  readonly startedAt?: string;
  /** The configured CPU limit in cores; null if there is none. */
  readonly cpus: number | null;
  /** The scheduler periods in which the kernel stopped the node because it had used its share. */
  readonly throttledPeriods: number;
  /** The memory in use, without the file cache that the kernel can drop at no cost. */
  readonly usedBytes: number;
  /** That file cache, which also counts towards the limit. */
  readonly cachedBytes?: number;
  /** The memory limit that the kernel enforces, at most the machine's memory. 0 if the node is not running. */
  readonly limitBytes: number;
  /** How often an allocation met the limit. With cgroup v2, only those count for which no cache could be dropped. */
  readonly limitHits: number;
  /** How many of the node's starts have led to an out-of-memory kill. */
  readonly oomKills: number;
  /** Set while the limit is higher than requested, because the kernel or the engine refused a lower one. */
  readonly requestedBytes?: number;
};
