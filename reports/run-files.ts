import type { TimeWindow } from "./nodes/anomaly-windows.ts";
import type { NodeLog } from "./nodes/log-lines.ts";
import type { Messages } from "./nodes/messages.ts";
import type { ReportedRoles } from "./nodes/reported-roles.ts";
import type { NodeTrace } from "./nodes/trace-scan.ts";
import type { OperationTable } from "./operations/operation-table.ts";
import type { Copies } from "./operations/request-copies.ts";
import type { RunResult, TraceLine } from "./result.ts";

/** What the page shows beside the result. */
export type RunFiles = {
  readonly result: RunResult;
  readonly table: OperationTable;
  /** The last part of each node's log, by node. */
  readonly logs: Readonly<Record<string, string>>;
  /** How many bytes of each log are missing from `logs`, by node. Absent if every log is complete. */
  readonly omittedLogBytes?: Readonly<Record<string, number>>;
  /** For systems that leave no trace. */
  readonly reportedRoles?: ReportedRoles;
  /** Lines of each node's trace that lanes are drawn from (`role`, `start`, `status`), by node. */
  readonly trace: Readonly<Record<string, readonly TraceLine[]>>;
  /** Of the operations on the keys of anomalies that were sent more than once. */
  readonly copies?: Copies;
  /** What nodes said and sent while the anomalies happened. */
  readonly around: Around;
};

/** What nodes left, whole runs in few samples and the windows around the anomalies in full. */
export type Around = {
  /** By node, as the rest. */
  readonly traces: Readonly<Record<string, NodeTrace>>;
  readonly windows: readonly TimeWindow[];
  readonly messages: Messages;
  readonly logs: Readonly<Record<string, NodeLog>>;
};
