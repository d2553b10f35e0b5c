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

// Only Whitewater needs the exports below. Those that were released must keep working.

/** @internal */
export { messageOf } from "./base/errors.ts";
/** @internal */
export function groupBy<Item, Key>(
  items: Iterable<Item>,
  keyOf: (item: Item) => Key,
): Map<Key, Item[]> {
  return Map.groupBy(items, (item) => keyOf(item));
}
/** @internal */
export { parseJsonOr } from "./base/json.ts";
/** @internal */
export { countWhile } from "./base/numbers.ts";
/** @internal */
export { decodeText } from "./base/to-utf8.ts";
/** @internal */
export {
  leavesOf,
  namedFields,
  placedLeaves,
} from "./checkers/application/evidence/call-values.ts";
/** @internal */
export { failedCalls } from "./checkers/application/evidence/decide.ts";
/** @internal */
export {
  exists as objectExists,
  type Lookup,
  type LookupRule,
  type LookupsLine,
  mayDelete,
  precedes,
  type RecordedCall,
} from "./checkers/application/evidence/lookups.ts";
/** @internal */
export {
  type StartLine,
  type StartWrite,
  type StartWritesLine,
  standingOfStart,
} from "./checkers/application/evidence/start-lines.ts";
/** @internal */
export { standingOf } from "./checkers/application/evidence/weigh.ts";
/** @internal */
export { quorumLossesIn } from "./checkers/evidence/excuses.ts";
/** @internal */
export { signatureOf } from "./checkers/evidence/log-patterns.ts";
/** @internal */
export { owedBetween, owedNs } from "./checkers/evidence/owed-stretches.ts";
/** @internal */
export { Stalls, stallsIn } from "./checkers/evidence/stalls.ts";
/** @internal */
export { type UnservedTimes, unservedTimes } from "./checkers/evidence/unserved-times.ts";
/** @internal */
export type { CheckedLog } from "./checkers/logs.ts";
/** @internal `onlyLooks` is the former name. */
export { isReadOnly, isReadOnly as onlyLooks } from "./checkers.ts";
/** @internal */
export { caveatsOf, part, withParts } from "./contracts/parts.ts";
/** @internal */
export { countedAs, severities, severityOf } from "./contracts/ranking.ts";
/** @internal */
export { refuseForeign } from "./contracts/refuse-foreign.ts";
/** @internal */
export { type Story, type StoryCell, type StoryEvent, storyOf } from "./contracts/story.ts";
/** @internal */
export { mergeVerdicts, verdictsWorstFirst } from "./contracts/verdict.ts";
/** @internal */
export { ignoredNil } from "./formats/op-lines.ts";
/** @internal */
export { recordFields } from "./formats/records/columns.ts";
/** @internal */
export { checkWithoutCustom, skipCustom } from "./history/custom.ts";
/** @internal */
export { type Exchange, exchangesIn } from "./history/exchanges.ts";
/** @internal */
export { checkForGroups, groupsOfCheck, hideOtherGroups } from "./history/groups.ts";
/** @internal */
export { clientNotReady } from "./history/lanes.ts";
/** @internal */
export { Names } from "./history/names.ts";
/** @internal */
export {
  type CheckedValues,
  checkedLines,
  type Electorate,
  type EndOfRounds,
  type LineReader,
  lineReader,
  type NamedLine,
  type RoleReport,
  type Round,
} from "./history/nemesis-lines.ts";
/** @internal */
export { formatHeader, formatOp, parseHeader, parseOp } from "./history/op-codec.ts";
/** @internal */
export { forms, outcomes } from "./history/operations.ts";
/** @internal */
export { toColumns } from "./history/operations-of.ts";
/** @internal */
export { askedNs, type Outage, Outages, type Stretch } from "./history/outages.ts";
/** @internal */
export { pairOperations } from "./history/pairing.ts";
/** @internal */
export { partitionSides } from "./history/partition-sides.ts";
/** @internal */
export { isServed } from "./history/served.ts";
/** @internal */
export { electorateName, ShardMap } from "./history/shards.ts";
/** @internal */
export { takeApart } from "./history/value-form.ts";
/** @internal */
export { ValueTable } from "./history/values.ts";
/** @internal */
export { compareOffsets } from "./partitioned-log/offsets.ts";
/** @internal */
export { levels as isolationLevels } from "./transactions/levels.ts";
/** @internal */
export { assumptions as keyAssumptions } from "./transactions/orders/assumptions.ts";
/** @internal */
export type { ExplorationStats } from "./trials/conclude/stats.ts";
/** @internal */
export { Exploration } from "./trials/exploration.ts";
/** @internal */
export {
  causeOf,
  type FaultMethod,
  type FollowUp,
  hasFailed,
  type Observation,
  type OutageLine,
  type PlannedFault,
  type PlannedPair,
  placeholder,
  placeholdersIn,
  resultRead,
  type TracedCall,
  type TrialCall,
  type TrialLine,
} from "./trials/lines.ts";
