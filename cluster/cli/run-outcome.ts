/** What there is to know of a run at a glance: printed by `whitewater run --json`, and given by `run` to programs. */
export type RunOutcome = {
  readonly verdict: "valid" | "invalid" | "unknown" | "vacuous";
  /** The title of the page. */
  readonly sentence: string;
  /** Of the page, from the folder where this was started; null: it could not be written. */
  readonly report: string | null;
  /** The folder with all that was recorded, from the same place. */
  readonly runDir: string;
  readonly seed: number;
  /** The command that repeats the run. */
  readonly repeat: string;
  /** By how they ended; `info`: nobody knows. */
  readonly operations: { readonly ok: number; readonly fail: number; readonly info: number };
  /** Of a workload with a `rate`: how many operations were to begin. */
  readonly arrivals?: number;
  /** For so many of them no client was free. */
  readonly droppedArrivals: number;
  readonly faults: readonly {
    readonly id: string;
    readonly fault: string;
    readonly targets: readonly string[];
    /** Whether it was proven to have changed something; null: nobody could tell. */
    readonly effective: boolean | null;
    readonly evidence: string;
    /** Why it was not injected. */
    readonly skipped: string | null;
  }[];
  /** What the run put the system through. */
  readonly exercised?: {
    /** How the leader is known. With `several` and `unknown`, failovers cannot be observed. */
    readonly leader: "reported" | "inferred" | "several" | "unknown";
    /** `at`: when the new leader first acknowledged a write, in nanoseconds of the run. */
    readonly failovers: readonly {
      readonly from: string;
      readonly to: string;
      readonly at: number;
    }[];
    /** Present if the duration left no room to wait for a failover: the shortest duration that does. */
    readonly failoverNeedsMs?: number;
    /** How often a node was stopped and came back, and how often all nodes were at once. */
    readonly restarts: number;
    readonly fullRestarts: number;
    readonly skipped: readonly { readonly fault: string; readonly reason: string }[];
  };
  /** The cluster was left running. */
  readonly kept?: {
    readonly nodes: readonly {
      readonly node: string;
      readonly address: string | null;
      readonly look: string;
    }[];
    /** The command that removes it. */
    readonly remove: string;
  };
};
