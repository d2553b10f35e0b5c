import type { SearchProgress } from "./search/search-progress.ts";

/** Whether a history is linearizable. Its partitions (usually one for each key) are decided one by one. */
export type Decision = Effort & (Ordered | ({ readonly verdict: "invalid" } & Refuted) | Undecided);

export type Effort = {
  readonly engine: string;
  readonly partitions: number;
  readonly steps: number;
};

type Ordered = {
  readonly verdict: "valid";
  /** One order per partition, computed on demand. */
  witnesses(): Iterable<Int32Array>;
};

/** The known facts about a partition that has no order. */
export type Refuted = {
  /** In the order of calls. */
  readonly rows: Int32Array;
  /** From a fast path: rows that cannot be ordered. */
  readonly core: Int32Array | null;
  /** From the search or a replay: the number of the partition's returns that certainly still have a valid order. */
  readonly passed: number;
};

export type Undecided = {
  readonly verdict: "unknown";
  readonly reason: "time" | "steps" | "memory";
  /** Rows of the partition that was being searched. */
  readonly rows: Int32Array;
  readonly progress: SearchProgress;
  readonly undecided: number;
};
