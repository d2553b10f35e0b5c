// The parts of `result.json` that only the run of an application has.

/** An edge of the call graph, or a service. Whitewater's own clients are the caller `test clients`. */
export type Place =
  { readonly caller: string; readonly callee: string } | { readonly service: string };

/** The number of effective faults of each kind. A kill with the stop signal counts as `restart`. */
export type FaultTally = Readonly<Record<string, number>>;

type ServiceResult = {
  /** Only the edges of a stand-in get faults. */
  readonly isStandIn?: true;
  readonly service: string;
  readonly faults: FaultTally;
  /** How often the service exited by itself and its restart policy started it again. */
  readonly exits: number;
};

type EdgeResult = {
  readonly caller: string;
  readonly callee: string;
  readonly faults: FaultTally;
  /** The id of the fault after which the traffic did not resume. */
  readonly silentAfter?: string;
};

export type NotTested = {
  readonly place: Place;
  readonly reason: "excluded" | "no-fault" | "seen-late" | "not-killed" | "timeout-not-reached";
};

export type ApplicationResult = {
  readonly services: readonly ServiceResult[];
  readonly edges: readonly EdgeResult[];
  readonly notTested: readonly NotTested[];
};

export type FailedCall = {
  /** The history index of the invocation. */
  readonly index: number;
  /** When it was sent, in nanoseconds. */
  readonly at: number;
  readonly text: string;
  /** The name of its operation. Older files lack it. */
  readonly f?: string;
  /** The id of the fault at that time. Null if there was none. */
  readonly fault: string | null;
  /** The first log lines of each node that mention a unique value of the call. */
  readonly logs: readonly { readonly node: string; readonly text: string }[];
  readonly omittedLines: number;
};

/** A line that a service logged. `count` includes similar lines. */
export type ServiceError = {
  readonly node: string;
  /** In nanoseconds. */
  readonly at: number;
  readonly text: string;
  readonly count: number;
};

/** The faults that coincide with the failures of a check. That does not prove that they are the cause. */
export type Attribution = {
  /** Null if no fault was active, or if the time of the failures is unknown. */
  readonly suspect: Place | null;
  /**
   * `calls`: the times of all failed calls. `onset`: the first of them, because the failures never stopped. `silence`: traffic
   * that did not resume. `event`: the time of a crash or an error. `backlog`: the times of the calls and of the log
   * lines that mention them. `none`: nothing has a time.
   */
  readonly basis: "calls" | "onset" | "silence" | "event" | "backlog" | "none";
  /** The ids of the suspect's faults that coincide with failures. */
  readonly faults: readonly string[];
  /** The number of failed calls. */
  readonly failed: number;
  /** Present if the check found more anomalies than it lists, so that `failed` covers only its examples. */
  readonly isSample?: true;
  /** How many of them coincide with the faults of each place, with the suspect first. */
  readonly places: readonly { readonly place: Place; readonly calls: number }[];
  /** Present if several of the first `places` are the suspect together, as replicas or as the edges to one callee: their number. */
  readonly together?: number;
  /** Up to five examples. The first is the call that the check's headline is about. */
  readonly calls: readonly FailedCall[];
  /** The nodes that never recovered from the suspect's faults. Older files lack this field and the following ones. */
  readonly unrecovered?: readonly string[];
  /** The id of the fault that coincides with each failed call, by the history index of the invocation. */
  readonly faultsByCall?: Readonly<Record<string, string>>;
  /** Up to five kinds of errors that services logged during the failed calls. Without calls, during the suspect's fault. */
  readonly errors?: readonly ServiceError[];
  /** The command that fails each call of the affected operation on the suspect edge. */
  readonly explore?: string;
};
