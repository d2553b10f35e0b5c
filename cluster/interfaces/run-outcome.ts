/** The summary of a run, which `whitewater run --json` prints and the library's `run` returns. */
export type RunOutcome = {
  readonly verdict: "valid" | "invalid" | "unknown" | "vacuous";
  /** The report's headline. */
  readonly sentence: string;
  /** The report's path, relative to the working directory; null if it could not be written. */
  readonly report: string | null;
  /** The run's folder, also relative to the working directory. */
  readonly runDir: string;
  readonly seed: number;
  /** The command that repeats the run. */
  readonly repeat: string;
  /** Operation counts by outcome. `info` means that the outcome is unknown. */
  readonly operations: { readonly ok: number; readonly fail: number; readonly info: number };
  /** For a workload with a `rate`: how many operations were scheduled to start. */
  readonly arrivals?: number;
  /** How many of those were dropped because no client was free. */
  readonly droppedArrivals: number;
  /** What the run should show, and what it showed. They decide the verdict. */
  readonly claims: readonly {
    readonly id: string;
    readonly text: string;
    readonly need: "required" | "optional" | "excluded";
    readonly status: "held" | "violated" | "undecided" | "untested";
    /** Present if it held. */
    readonly evidence?: string;
    /** Present if it did not. */
    readonly reason?: string;
  }[];
  /** Each check's result. A run can be `vacuous` although all its checks are `valid`. */
  readonly checks: readonly {
    readonly checker: string;
    readonly verdict: RunOutcome["verdict"];
    readonly summary: string;
    /** The class of the first anomaly. */
    readonly class?: string;
    /** For a Maelstrom program: the figures of the summary, such as messages per operation. */
    readonly stats?: Readonly<Record<string, unknown>>;
  }[];
  readonly faults: readonly {
    readonly id: string;
    readonly fault: string;
    readonly targets: readonly string[];
    /** Whether the fault was shown to take effect; null if that could not be determined. */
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
  /** Present after the exploration of a store. The other fields describe the run that decided its verdict. */
  readonly crashPoints?: readonly {
    readonly name: string;
    readonly status: "held" | "broken" | "suspect" | "undecided" | "unreached" | "untested";
  }[];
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

export type TestOutcome = {
  /** The name of the file, without its extension. */
  readonly name: string;
  readonly file: string;
  /** `valid` if the test has passed, and `invalid` if it has found damage. With another verdict, it could not tell. */
  readonly verdict: RunOutcome["verdict"];
  readonly summary: string;
  /** The HTML report of the test's boot. */
  readonly report: string | null;
};

export type TestsOutcome = {
  /** The worst verdict of the tests and their runs. */
  readonly verdict: RunOutcome["verdict"];
  readonly tests: readonly TestOutcome[];
  /** One exploration for each boot. */
  readonly runs: readonly RunOutcome[];
};
