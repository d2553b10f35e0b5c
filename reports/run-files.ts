import type { KubernetesRecords } from "./kubernetes/records.ts";
import type { TimeWindow } from "./nodes/anomaly-windows.ts";
import type { NodeLog } from "./nodes/log-lines.ts";
import type { Messages } from "./nodes/messages.ts";
import type { ReportedRoles } from "./nodes/reported-roles.ts";
import type { NodeTrace } from "./nodes/trace-scan.ts";
import type { LoadStructure } from "./operations/load-structure.ts";
import type { KeyShards } from "./operations/locate.ts";
import type { OperationTable } from "./operations/operation-table.ts";
import type { Attempts } from "./operations/request-attempts.ts";
import type { RunResult, TraceLine } from "./result.ts";
import type { Traffic } from "./traffic/traffic.ts";

/** A run's result and the other data that its page shows. */
export type RunFiles = {
  readonly result: RunResult;
  readonly table: OperationTable;
  /** Absent for a workload without phases and groups. */
  readonly load?: LoadStructure;
  /** For a plain history: keys start with a value that no operation wrote. */
  readonly hasInitial?: boolean;
  /** The last part of each node's log, by node. */
  readonly logs: Readonly<Record<string, string>>;
  /** How many bytes of each log are missing from `logs`, by node. Absent if every log is complete. */
  readonly omittedLogBytes?: Readonly<Record<string, number>>;
  /** For systems that leave no trace. */
  readonly reportedRoles?: ReportedRoles;
  /** The shard of each key over time. It is read only for an invalid run. */
  readonly keyShards?: KeyShards | undefined;
  /** The trace lines that lanes need (`role`, `start`, `status`), by node. */
  readonly trace: Readonly<Record<string, readonly TraceLine[]>>;
  /** The attempts of retried operations on keys with anomalies. */
  readonly copies?: Attempts;
  /** What the nodes logged and sent around the anomalies. */
  readonly around: TraceExcerpts;
  /** Present for a run on Kubernetes. */
  readonly kubernetes?: KubernetesRecords;
  /** The messages and output of a user's program. Read only for the page. */
  readonly traffic?: Traffic | undefined;
};

/** The nodes' recordings: sampled for the whole run, and complete in the windows around the anomalies. */
export type TraceExcerpts = {
  /** Keyed by node, like the other records. */
  readonly traces: Readonly<Record<string, NodeTrace>>;
  readonly windows: readonly TimeWindow[];
  readonly messages: Messages;
  readonly logs: Readonly<Record<string, NodeLog>>;
};
