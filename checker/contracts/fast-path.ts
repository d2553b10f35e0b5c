import type { Operations } from "../history/operations.ts";

/** An exact way to decide one partition that is faster than the search. */
export type FastPath = {
  /** The name shown in results, e.g. `zones`. */
  readonly name: string;
  /** Partitions with fewer operations are left to the search, which is faster for them. Default: 0. */
  readonly rowsMin?: number;
  /**
   * Called once per history. The returned function is called once per partition, with its rows in call order. It checks its
   * own precondition on the data and returns null if that does not hold, in which case nothing is proven. Scratch space may be
   * reused between calls.
   */
  prepare(operations: Operations): (rows: Int32Array) => FastDecision | null;
};

export type FastDecision =
  | {
      readonly verdict: "valid";
      /** Rows in an order that the model allows; operations that never happened are left out. */
      witness(): Int32Array;
    }
  | {
      readonly verdict: "invalid";
      /**
       * A few rows that cannot be ordered even when everything else is relaxed: other observers dropped,
       * other mutations free to take effect at any time after their call or never. Perhaps not minimal.
       */
      core(): Int32Array;
    };

/** The decision for a partition in which these rows contradict each other. A row may be listed more than once. */
export function invalid(core: readonly number[]): FastDecision {
  const rows = Int32Array.from(new Set(core)).sort();
  return { verdict: "invalid", core: () => rows };
}
