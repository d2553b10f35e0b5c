import type { FaultBand } from "../nodes/fault-bands.ts";
import type { ReportedRoles } from "../nodes/reported-roles.ts";
import type { Groups } from "../operations/load-structure.ts";
import type { Attempts } from "../operations/request-attempts.ts";
import type { Exercised } from "../result.ts";
import type { AnomalyAnalysis, Lookup } from "./anomaly-analysis.ts";
import type { NearFault } from "./nodes/nearest-fault.ts";
import type { Serving, Traces } from "./nodes/serving-role.ts";
import type { InvariantViolation } from "./raft/broken-invariant.ts";
import type { Rule } from "./raft/rules.ts";

/** The facts from which a run's explanations are built. */
export type RunFacts = {
  readonly lookup: Lookup;
  /** The injected faults, each with its time range and its effect on each node. */
  readonly bands: readonly FaultBand[];
  readonly groups?: Groups;
  /** Empty if no node left a trace. */
  readonly traces: Traces;
  readonly reportedRoles?: ReportedRoles | undefined;
  readonly exercised?: Exercised | undefined;
  /** The maximum offset between trace times and operation times. Defaults to 0. */
  readonly clockErrorNs?: number;
  /** All trace lines around the anomalies. Absent if they were not read. */
  readonly lines?: Traces;
  /** All nodes of the run. */
  readonly nodes?: readonly string[];
  /** Nodes without a trace, if other nodes have one. */
  readonly missing?: readonly string[];
  /** The first invariant violation in the traces. */
  readonly inside: InvariantViolation | null;
  /** The traces of all nodes were checked and satisfy the Raft invariants. */
  readonly raftHeld: boolean;
  /** An order of all operations was found. */
  readonly isDataSound?: boolean;
  /** The attempts of retried operations on keys with anomalies. */
  readonly copies?: Attempts;
};

/** An anomaly, explained. */
export type Explained = AnomalyAnalysis & {
  readonly sentence: string;
  /** The summary without its claim: the roles, retries and faults that led to the anomaly. */
  readonly cause?: string;
  /** Continues the headline if a power loss or a flipped bit may explain the anomaly: `after the power loss of n1 at 4.0 s`. */
  readonly after?: string;
  readonly rule: Rule | null;
  /** The node that served one of the two operations, if its trace shows its role. */
  readonly serving: Serving | null;
  readonly fault: NearFault | null;
  /** The time in nanoseconds, if the traces give it more precisely than the check. */
  readonly at?: number;
  /** One clause on which roles are unknown because traces are missing. Absent if it does not matter. */
  readonly gap?: string;
};
