import type { SearchProgress } from "./search/search-progress.ts";

/** The result for a whole history, whose partitions are decided one by one. */
export type Decision =
  | {
      readonly verdict: "valid";
      readonly engine: string;
      readonly partitions: number;
      /** One order per partition, computed on demand. */
      witnesses(): Iterable<Int32Array>;
      readonly steps: number;
    }
  | {
      readonly verdict: "invalid";
      readonly engine: string;
      readonly partitions: number;
      /** Rows of the partition that has no order, in the order of calls. */
      readonly rows: Int32Array;
      /** From a fast path: rows that cannot be ordered. */
      readonly core: Int32Array | null;
      /** From the search or a replay: the number of the partition's returns that certainly still have a valid order. */
      readonly passed: number;
      readonly steps: number;
    }
  | {
      readonly verdict: "unknown";
      readonly engine: string;
      readonly partitions: number;
      readonly reason: "time" | "steps" | "memory";
      /** Rows of the partition that was being searched. */
      readonly rows: Int32Array;
      readonly progress: SearchProgress;
      readonly undecided: number;
      readonly steps: number;
    };
