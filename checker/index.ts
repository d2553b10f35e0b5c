export type { HistoryErrorCode, HistoryErrorDetails } from "./base/errors.ts";
export { HistoryError, messageOf } from "./base/errors.ts";
export { groupBy } from "./base/group-by.ts";
export { decodeText } from "./base/to-utf8.ts";
export { quorumLossesIn, stallsIn } from "./checkers/evidence/excuses.ts";
export type { Lookup, LookupRule, LookupsLine, RecordedCall } from "./checkers/evidence/lookups.ts";
export { standingOf } from "./checkers/evidence/lookups.ts";
export { owedBetween, owedNs } from "./checkers/evidence/owed-stretches.ts";
export { type UnservedTimes, unservedTimes } from "./checkers/evidence/unserved-times.ts";
export { failedCalls } from "./checkers/evidence/unsettled-objects.ts";
export type { CheckedLog } from "./checkers/logs.ts";
export { checkLinearizable, type LinearizableOptions } from "./checkers/order/linearizable.ts";
export { checkers, isReadOnly, isReadOnly as onlyLooks } from "./checkers.ts";
export type { Accounting } from "./contracts/accounting.ts";
export type {
  Anomaly,
  AnomalyDetail,
  AnsweredCopy,
  CoreOperation,
  CoreOrders,
  DeadEnd,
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
export type { Explanation, LookAhead, Model } from "./contracts/model.ts";
export { caveatsOf, part, withParts } from "./contracts/parts.ts";
export { countedAs, severities, severityOf, worstFirst } from "./contracts/ranking.ts";
export { refuseForeign } from "./contracts/refuse-foreign.ts";
export { type Story, type StoryCell, type StoryEvent, storyOf } from "./contracts/story.ts";
export type { Total, Totals } from "./contracts/totals.ts";
export type { Verdict } from "./contracts/verdict.ts";
export { mergeVerdicts, verdictsWorstFirst } from "./contracts/verdict.ts";
export type { Format } from "./formats/detect-format.ts";
export { detectFormat, formats } from "./formats/detect-format.ts";
export { ignoredNil, type NilReading } from "./formats/op-lines.ts";
export { type ColumnNames, type RecordField, recordFields } from "./formats/records/columns.ts";
export { checkWithoutCustom, skipCustom } from "./history/custom.ts";
export { type Exchange, exchangesIn } from "./history/exchanges.ts";
export type { History, HistoryHeader, Op, OpType } from "./history/history.ts";
export { clientNotReady } from "./history/lanes.ts";
export type { FunctionMap } from "./history/mapped-sink.ts";
export { Names } from "./history/names.ts";
export type { Electorate, EndOfRounds, RoleReport, Round } from "./history/nemesis-lines.ts";
export {
  type CheckedValues,
  checkedLines,
  type LineReader,
  lineReader,
  type NamedLine,
} from "./history/nemesis-lines.ts";
export { formatHeader, formatOp, parseHeader, parseOp } from "./history/op-codec.ts";
export type { Operation } from "./history/operation.ts";
export type {
  HistoryReader,
  KnownOrder,
  OperationSink,
  ReadSummary,
  SinkEvent,
} from "./history/operation-sink.ts";
export type { Operations } from "./history/operations.ts";
export { forms, outcomes } from "./history/operations.ts";
export { operationsOf, toColumns } from "./history/operations-of.ts";
export { askedNs, type Outage, Outages, type Stretch } from "./history/outages.ts";
export { pairOperations } from "./history/pairing.ts";
export { partitionSides } from "./history/partition-sides.ts";
// `onlyLooks` is the former name, which released programs use.
export { isServed } from "./history/served.ts";
export { electorateName, ShardMap } from "./history/shards.ts";
export { takeApart } from "./history/value-form.ts";
export { ValueTable } from "./history/values.ts";
export type { Certificate } from "./linearizability/certify.ts";
export { certify } from "./linearizability/certify.ts";
export { relax } from "./linearizability/minimal-core/relax.ts";
export { verifyWitness } from "./linearizability/verify-witness.ts";
export { models } from "./models.ts";
export { compareOffsets } from "./partitioned-log/offsets.ts";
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
export { levels as isolationLevels } from "./transactions/levels.ts";
export { assumptions as keyAssumptions } from "./transactions/orders/assumptions.ts";
