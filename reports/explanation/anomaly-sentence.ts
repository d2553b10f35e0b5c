import { type Anomaly, checkers } from "porcupine-ts";
import { groupClause } from "../operations/load-structure.ts";
import type { CheckerResult } from "../result.ts";
import { type AnomalyAnalysis, endOf } from "./anomaly-analysis.ts";
import { describeCauses } from "./anomaly-causes.ts";
import { describeByChecker, isDescribedByChecker } from "./by-checker/explain-by-checker.ts";
import { explainAnomaly } from "./explain-anomaly.ts";
import { joinClauses } from "./join-clauses.ts";
import { withMistake } from "./locks/lock-mistakes.ts";
import {
  describeExit,
  describeFailedRestart,
  describeInvariantViolation,
  describeLoggedError,
} from "./nodes/describe-invariant.ts";
import { bandsFor } from "./nodes/electorate.ts";
import { describeStall } from "./nodes/explain-stuck.ts";
import { isDeposed } from "./nodes/serving-role.ts";
import { type InvariantViolation, isInside, withRecord } from "./raft/broken-invariant.ts";
import type { Explained, RunFacts } from "./run-facts.ts";
import { withDamage } from "./values/after-damage.ts";
import { lostAtPowerLoss } from "./values/lost-at-power-loss.ts";
import { lostToClock } from "./values/lost-to-clock.ts";
import { withLoss } from "./values/lost-write.ts";

// Chooses the explanation for each kind of anomaly, and then refines it with the run's faults (`bands`) and client groups. The
// culprit is the operation that cannot be ordered, and the rival contradicts it. `serving` is the role of a node that served one.

/** The first anomaly of the check that examined the nodes' traces. */
export function insideOf(checks: readonly CheckerResult[]): InvariantViolation | null {
  const check = checks.find(isInside);
  const anomaly = check?.anomalies[0];
  return check === undefined || anomaly === undefined ? null : withRecord(check, anomaly);
}

/** The keys that anomalies are about. */
export function anomalyKeys(checks: readonly CheckerResult[]): Set<string> {
  return new Set(checks.flatMap(({ anomalies }) => anomalies.flatMap(({ key }) => key ?? [])));
}

/** Whether the nodes' traces were complete and satisfied the Raft invariants. */
export function raftHeldIn(checks: readonly CheckerResult[]): boolean {
  return checks.some(
    ({ checker, verdict }) => checker === "raft-invariants" && verdict === "valid",
  );
}

/** Whether the history is linearizable. */
export function dataSoundIn(checks: readonly CheckerResult[]): boolean {
  return checks.some(
    ({ checker, verdict }) => checkers[checker]?.linearizes && verdict === "valid",
  );
}

/** Each step may replace or extend what the earlier ones said. */
const refinements = [withPowerLoss, withClock, withGroups, withDamage];

/** Explains one anomaly in one sentence of at most about 350 characters. */
export function describeAnomaly(check: CheckerResult, anomaly: Anomaly, all: RunFacts): Explained {
  const plain = explainAnomaly(check, anomaly, all.lookup, all.copies);
  // An attribution weighs all failed calls, so the fault near this one must not compete with it.
  const facts = { ...all, bands: check.attribution ? [] : bandsFor(plain, all) };
  const first = describeByKind(check, anomaly, facts);
  const refined = refinements.reduce((one, refine) => refine(one, anomaly, facts), first);
  return check.attribution ? refined : withoutFault(refined, anomaly, all);
}

function describeByKind(check: CheckerResult, anomaly: Anomaly, facts: RunFacts): Explained {
  if (isDescribedByChecker(anomaly)) return describeByChecker(anomaly, facts);
  const { lookup } = facts;
  const plain = withLoss(explainAnomaly(check, anomaly, lookup, facts.copies), facts, check);
  const finding = withMistake(plain, lookup, facts.copies);
  if (anomaly.kind === "broken-invariant") {
    return describeInvariantViolation(finding, withRecord(check, anomaly), facts);
  }
  if (finding.class === "failed-restart") return describeFailedRestart(finding, anomaly, facts);
  if (anomaly.kind === "gave-up") return describeExit(finding, anomaly, facts);
  if (anomaly.kind === "logged-error" || anomaly.kind === "failed-assertion")
    return describeLoggedError(finding, anomaly, facts);
  if (anomaly.kind === "stuck") return describeStall(finding, anomaly, facts);
  return describeCauses(finding, facts);
}

function withPowerLoss(explained: Explained, anomaly: Anomaly, facts: RunFacts): Explained {
  const { serving, rule } = explained;
  const loss = anomaly.kind === "stuck" ? null : lostAtPowerLoss(explained, facts);
  if (loss === null) return explained;
  const { band, effect, headline, clause } = loss;
  // What the nodes' traces show explains more than the timing does, unless a real disk was seen to lose data.
  const hasEvents = anomaly.story !== undefined && anomaly.story.axis === undefined;
  const isTraced = serving !== null || rule !== null || hasEvents;
  const isTotal = band.targets.length === facts.nodes?.length;
  if (isTraced && (headline === undefined || !(isTotal || band.unsyncedLostMs !== undefined))) {
    return explained;
  }
  if (serving !== null && isDeposed(serving)) return explained;
  return {
    ...explained,
    sentence: joinClauses([explained.text, clause]),
    cause: joinClauses([clause]),
    fault: { band, effect },
    ...(headline !== undefined && { after: headline }),
    ...(rule?.certainty !== "proven" && { rule: null }),
  };
}

/** The nodes' roles and a power loss explain more than timestamps do. */
function withClock(explained: Explained, anomaly: Anomaly, facts: RunFacts): Explained {
  if (explained.serving !== null || explained.after !== undefined) return explained;
  const skew = lostToClock(explained, anomaly, facts);
  if (skew === null) return explained;
  // The cause must not be dropped for its length.
  const sentence = joinClauses([`${explained.text}; ${skew.clause}`]);
  return { ...explained, sentence, cause: joinClauses([skew.clause]), fault: skew.fault };
}

function withGroups(explained: Explained, _: Anomaly, facts: RunFacts): Explained {
  const { culprit, rival } = explained;
  const groups = groupClause(facts.groups ?? {}, [culprit?.process, rival?.process]);
  return groups === "" ? explained : withClause(explained, groups);
}

/** A reader who sees faults in a run assumes that one of them is the cause. */
function withoutFault(
  explained: Explained,
  anomaly: Anomaly,
  { lookup, bands }: RunFacts,
): Explained {
  const { culprit, rival, fault } = explained;
  if (culprit === null || fault !== null || bands.length === 0) return explained;
  const all = [
    culprit,
    rival ?? culprit,
    ...anomaly.related.flatMap((one) => lookup.at(one) ?? []),
  ];
  // A request without a response may take effect under any later fault.
  const endNs = all.reduce(
    (ns, one) => Math.max(ns, one.outcome === "info" ? Infinity : endOf(one)),
    anomaly.time ?? 0,
  );
  const isEarlier = bands.every(({ from }) => from > endNs);
  return isEarlier ? withClause(explained, "no fault had been injected yet") : explained;
}

function withClause(explained: Explained, clause: string): Explained {
  const { sentence, cause = "" } = explained;
  const extended = (text: string): string => joinClauses([text.replace(/\.$/, ""), clause]);
  return { ...explained, sentence: extended(sentence), cause: extended(cause) };
}

/** The key in an anomaly's headline. The key of an operation that waited for a stalled cluster is irrelevant. */
export function keyOf(
  anomaly: Anomaly,
  { class: kind, culprit, rival }: AnomalyAnalysis,
): string | null {
  // A custom call has a key even if its request does not use it.
  if (anomaly.class !== undefined && culprit?.isCustom) return anomaly.key ?? null;
  return kind === "stuck" ? null : (anomaly.key ?? culprit?.key ?? rival?.key ?? null);
}
