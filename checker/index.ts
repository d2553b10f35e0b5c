export type { HistoryErrorCode, HistoryErrorDetails } from "./base/errors.ts";
export { HistoryError } from "./base/errors.ts";
export { checkLinearizable, type LinearizableOptions } from "./checkers/order/linearizable.ts";
export { checkers } from "./checkers.ts";
export type { Accounting } from "./contracts/accounting.ts";
export type {
  Anomaly,
  AnomalyDetail,
  AnsweredCopy,
  CoreOperation,
  CoreOrders,
  DeadEnd,
  Mismatch,
} from "./contracts/anomaly.ts";
export { beginWith } from "./contracts/begin-with.ts";
export type {
  AnomalyClassText,
  Budget,
  Checker,
  CheckOptions,
  CheckPart,
  CheckPlot,
  CheckResult,
  OpenOperation,
  Progress,
} from "./contracts/checker.ts";
export type { ModelSpec } from "./contracts/define-model.ts";
export { defineModel } from "./contracts/define-model.ts";
export type { NondeterministicSpec } from "./contracts/define-nondeterministic.ts";
export { defineNondeterministic } from "./contracts/define-nondeterministic.ts";
export type { Diagnosis } from "./contracts/diagnosis.ts";
export type { Explanation, LookAhead, Model } from "./contracts/model.ts";
export { worstFirst } from "./contracts/ranking.ts";
export type { Total, Totals } from "./contracts/totals.ts";
export type { Verdict } from "./contracts/verdict.ts";
export type { Format } from "./formats/detect-format.ts";
export { detectFormat, formats } from "./formats/detect-format.ts";
export type { NilReading } from "./formats/op-lines.ts";
export type { ColumnNames, RecordField } from "./formats/records/columns.ts";
export type { History, HistoryHeader, Op, OpType } from "./history/history.ts";
export type { FunctionMap } from "./history/mapped-sink.ts";
export type { Operation } from "./history/operation.ts";
export type {
  HistoryReader,
  KnownOrder,
  OperationSink,
  ReadSummary,
  SinkEvent,
} from "./history/operation-sink.ts";
export type { Operations } from "./history/operations.ts";
export { operationsOf } from "./history/operations-of.ts";
export type { Certificate } from "./linearizability/certify.ts";
export { certify } from "./linearizability/certify.ts";
export { relax } from "./linearizability/minimal-core/relax.ts";
export { verifyWitness } from "./linearizability/verify-witness.ts";
export { models } from "./models.ts";
export type { StreamOptions } from "./streaming/history-stream.ts";
export { HistoryStream } from "./streaming/history-stream.ts";
export { OpFeed } from "./streaming/op-feed.ts";
export type { WitnessEvent } from "./transactions/check-transactions.ts";
export type {
  Dependency,
  ForcedOrder,
  IsolationAnomaly,
  IsolationCase,
  MicroOperation,
  NamedTransaction,
} from "./transactions/explanation/isolation-anomaly.ts";
