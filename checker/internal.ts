// `porcupine-ts/internal`: what only Whitewater needs. Any release may change or remove these exports.

export { messageOf } from "./base/errors.ts";
export { isSameJson, parseJsonOr } from "./base/json.ts";
export { countWhile } from "./base/numbers.ts";
export { decodeText } from "./base/utf8.ts";
export {
  leavesOf,
  namedFields,
  placedLeaves,
} from "./checkers/application/evidence/call-values.ts";
export { failedCalls } from "./checkers/application/evidence/decide.ts";
export {
  exists as objectExists,
  type Lookup,
  type LookupRule,
  type LookupsLine,
  mayDelete,
  precedes,
  type RecordedCall,
} from "./checkers/application/evidence/lookups.ts";
export {
  type StartLine,
  type StartWrite,
  type StartWritesLine,
  statusOfStart,
} from "./checkers/application/evidence/start-lines.ts";
export { lookupStatusOf } from "./checkers/application/evidence/weigh.ts";
export { quorumLossesIn } from "./checkers/evidence/excuses.ts";
export { signatureOf } from "./checkers/evidence/log-patterns.ts";
export { owedBetween, owedNs } from "./checkers/evidence/owed-stretches.ts";
export { Stalls, stallsIn } from "./checkers/evidence/stalls.ts";
export { type UnservedTimes, unservedTimes } from "./checkers/evidence/unserved-times.ts";
export type { CheckedLog } from "./checkers/logs.ts";
export { isReadOnly } from "./checkers.ts";
export { part, withParts } from "./contracts/parts.ts";
export { countedAs, severities, severityOf } from "./contracts/ranking.ts";
export { type Story, type StoryEvent, storyOf } from "./contracts/story.ts";
export { mergeVerdicts, verdictsWorstFirst } from "./contracts/verdict.ts";
export { ignoredNil } from "./formats/op-lines.ts";
export { withClientNames } from "./formats/processes.ts";
export { recordFields } from "./formats/records/columns.ts";
export { checkWithoutCustom, skipCustom } from "./history/custom.ts";
export { type Exchange, exchangesIn } from "./history/exchanges.ts";
export { checkForGroups, groupsOfCheck, hideOtherGroups } from "./history/groups.ts";
export { clientNotReady } from "./history/lanes.ts";
export { Names } from "./history/names.ts";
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
export { formatHeader, formatOp, parseHeader, parseOp } from "./history/op-codec.ts";
export { forms, outcomes } from "./history/operations.ts";
export { toColumns } from "./history/operations-of.ts";
export { askedNs, type Outage, Outages, type Stretch } from "./history/outages.ts";
export { pairOperations } from "./history/pairing.ts";
export { partitionSides } from "./history/partition-sides.ts";
export { isServed } from "./history/served.ts";
export { electorateName, ShardMap } from "./history/shards.ts";
export { takeApart } from "./history/value-form.ts";
export { ValueTable } from "./history/values.ts";
export { lagNsMax } from "./linearizability/count-lost-writes.ts";
export { compareOffsets } from "./partitioned-log/offsets.ts";
export { diagnose } from "./reasons/diagnose.ts";
export { countsOf } from "./reasons/elements.ts";
export {
  type AnomalyName as IsolationAnomalyName,
  defineName as defineIsolationAnomaly,
  describeName as describeIsolationAnomaly,
  excludedBy as levelsForbidding,
} from "./transactions/anomalies.ts";
export { levels as isolationLevels } from "./transactions/levels.ts";
export { assumptions as keyAssumptions } from "./transactions/orders/assumptions.ts";
export { suspectsIn } from "./trials/conclude/findings.ts";
export { rows as explorationResults } from "./trials/conclude/other-rows.ts";
export type { Suspect } from "./trials/conclude/shown-calls.ts";
export type { ExplorationStats } from "./trials/conclude/stats.ts";
export { describePair } from "./trials/conclude/words.ts";
export { requestName } from "./trials/decide/result-names.ts";
export { Exploration } from "./trials/exploration.ts";
export { type DoubtCode, type Obstacle, obstacle, type RunDoubt } from "./trials/explored-line.ts";
export {
  type Actor,
  actorName,
  causeOf,
  type FailureKind,
  type FaultMethod,
  type FollowUp,
  familyOf,
  type Hold,
  hasFailed,
  type Observation,
  type OutageLine,
  type PlannedFault,
  type PlannedPair,
  placeholder,
  placeholdersIn,
  type Role,
  responsePrefix,
  resultRead,
  roleOf,
  type Scenario,
  type ScenarioName,
  type Schedule,
  type TracedCall,
  type TrialCall,
  type TrialLine,
  writesOf,
} from "./trials/lines.ts";
export { suggests } from "./trials/normalize/names.ts";
export { changeOf } from "./trials/normalize/places.ts";
export { hasTime } from "./trials/normalize/states.ts";
export { exactName, orderName, partsOfName, replaysOf } from "./trials/order-names.ts";
