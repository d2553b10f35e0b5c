import type { FaultBand } from "../nodes/fault-bands.ts";
import type { ReportedRoles } from "../nodes/reported-roles.ts";
import type { Copies } from "../operations/request-copies.ts";
import type { Finding, Lookup } from "./finding.ts";
import type { InsideAnomaly } from "./nodes/broken-invariant.ts";
import type { NearFault } from "./nodes/nearest-fault.ts";
import type { Serving, Traces } from "./nodes/serving-role.ts";
import type { Rule } from "./rules.ts";

/** What the sentences of a run draw on. */
export type RunFacts = {
  readonly lookup: Lookup;
  readonly bands: readonly FaultBand[];
  /** Empty where no node left a trace. */
  readonly traces: Traces;
  readonly reportedRoles?: ReportedRoles | undefined;
  /** How far times in the traces may be off from those of operations, nanoseconds; absent: not at all. */
  readonly clockErrorNs?: number;
  /** All that nodes traced around the anomalies; absent where that was not read. */
  readonly lines?: Traces;
  /** All of the run. */
  readonly nodes?: readonly string[];
  /** Nodes of which no trace is there, though others left theirs. */
  readonly missing?: readonly string[];
  /** The first invariant that the traces show broken. */
  readonly inside: InsideAnomaly | null;
  /** The traces of all nodes were looked at, and show no promise of Raft broken. */
  readonly raftHeld: boolean;
  /** An order of all operations was found. */
  readonly isDataSound?: boolean;
  /** Of the operations on the keys of anomalies that were sent more than once. */
  readonly copies?: Copies;
};

/** An anomaly, explained. */
export type Explained = Finding & {
  readonly sentence: string;
  readonly rule: Rule | null;
  /** The node that served one of the two operations, where its trace tells what it was. */
  readonly serving: Serving | null;
  readonly fault: NearFault | null;
  /** When it happened, nanoseconds, where the traces tell better than the check. */
  readonly at?: number;
  /** What is unknown of the roles because traces are missing, one clause; absent where it does not matter. */
  readonly gap?: string;
};
