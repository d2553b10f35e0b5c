import { type Anomaly, checkers } from "porcupine-ts";
import { type FaultBand, heldDuring, type NodeEffect } from "../nodes/fault-bands.ts";
import { reportedRoleClause } from "../nodes/reported-roles.ts";
import { groupClause } from "../operations/load-structure.ts";
import type { PairedOperation } from "../operations/operation.ts";
import type { Attempts } from "../operations/request-attempts.ts";
import type { CheckerResult } from "../result.ts";
import { formatMoment, isRead } from "../wording/describe.ts";
import { type AnomalyAnalysis, endOf, overlapOf } from "./anomaly-analysis.ts";
import { describeByChecker, isDescribedByChecker } from "./by-checker/explain-by-checker.ts";
import { explainAnomaly } from "./explain-anomaly.ts";
import { joinClauses } from "./join-clauses.ts";
import { withMistake } from "./locks/lock-mistakes.ts";
import {
  describeExit,
  describeFailedRestart,
  describeInvariantViolation,
  describeLoggedError,
  lastDown,
} from "./nodes/describe-invariant.ts";
import { bandsFor, failoverOf } from "./nodes/electorate.ts";
import { describeStall } from "./nodes/explain-stuck.ts";
import { duringBand, faultNear, type NearFault } from "./nodes/nearest-fault.ts";
import {
  gapClause,
  isDeposed,
  leaderAside,
  type Serving,
  servingClause,
  servingOf,
} from "./nodes/serving-role.ts";
import {
  type InvariantViolation,
  insideClause,
  isInside,
  withRecord,
} from "./raft/broken-invariant.ts";
import { ruleOf, ruleOfMistake } from "./raft/rules.ts";
import type { Explained, RunFacts } from "./run-facts.ts";
import { killClause, lostAtKill } from "./values/lost-at-kill.ts";
import { activeClause, lostAtOrder } from "./values/lost-at-order.ts";
import { lostAtPowerLoss } from "./values/lost-at-power-loss.ts";
import { lostToClock } from "./values/lost-to-clock.ts";
import { withLoss } from "./values/lost-write.ts";
import { answeredFrom, bearingOn, type Served } from "./values/related-violation.ts";
import {
  asAttempt,
  attemptsClause,
  attemptsOf,
  decisiveCopy,
  executable,
} from "./values/resends.ts";
import { refusalClause } from "./values/taken-for-refusal.ts";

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

/** Explains one anomaly in one sentence of at most about 350 characters. */
export function describeAnomaly(check: CheckerResult, anomaly: Anomaly, all: RunFacts): Explained {
  const plain = explainAnomaly(check, anomaly, all.lookup, all.copies);
  // An attribution weighs all failed calls, so the fault near this one must not compete with it.
  const facts = { ...all, bands: check.attribution ? [] : bandsFor(plain, all) };
  const explained = withClock(describeWithoutGroups(check, anomaly, facts), anomaly, facts);
  const { culprit, rival, sentence, cause = "" } = explained;
  const groups = groupClause(facts.groups ?? {}, [culprit?.process, rival?.process]);
  if (groups === "") return explained;
  const extended = (text: string): string => joinClauses([text.replace(/\.$/, ""), groups]);
  return { ...explained, sentence: extended(sentence), cause: extended(cause) };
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

function describeWithoutGroups(check: CheckerResult, anomaly: Anomaly, facts: RunFacts): Explained {
  const explained = describeWithoutPowerLoss(check, anomaly, facts);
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

function describeWithoutPowerLoss(
  check: CheckerResult,
  anomaly: Anomaly,
  facts: RunFacts,
): Explained {
  if (isDescribedByChecker(anomaly)) return describeByChecker(anomaly, facts);
  const { lookup } = facts;
  const plain = withLoss(explainAnomaly(check, anomaly, lookup, facts.copies), facts);
  const finding = withMistake(plain, lookup, facts.copies);
  if (anomaly.kind === "broken-invariant") {
    return describeInvariantViolation(finding, withRecord(check, anomaly), facts);
  }
  if (finding.class === "failed-restart") return describeFailedRestart(finding, anomaly, facts);
  if (anomaly.kind === "gave-up") return describeExit(finding, anomaly, facts);
  if (anomaly.kind === "logged-error" || anomaly.kind === "failed-assertion")
    return describeLoggedError(finding, anomaly, facts);
  if (anomaly.kind === "stuck") return describeStall(finding, anomaly, facts);
  const served = [finding.culprit, finding.rival].map((operation) =>
    operation === null ? { operation, serving: null } : anchored(operation, facts),
  );
  const inside = facts.inside === null ? null : bearingOn(facts.inside, served);
  const misled = inside === null ? null : answeredFrom(inside, served);
  const anchor = misled === null ? anchorOf(finding, facts) : anchored(misled, facts);
  const { serving, node } = anchor;
  const near = anchor.operation;
  const down =
    misled === null || node === null ? null : lastDown([node], inside?.time ?? 0, facts.bands);
  // If the node's role is known, it explains more than a kill does.
  const lost = serving === null ? lostAtKill(finding, facts) : null;
  const failover = failoverOf(finding, facts);
  const found =
    lost ??
    failover?.fault ??
    lostAtOrder(finding, facts.bands) ??
    down ??
    faultDuring(anchor, facts.bands);
  const fault = found?.effect === null && needsNoFault(finding, facts.copies) ? null : found;
  const sent = attemptsClause(finding, facts.copies);
  const isDecided = finding.class === "wrong-error" || (serving !== null && isDeposed(serving));
  const gap = near === null || isDecided ? "" : gapClause(facts.missing ?? [], node);
  const broke =
    inside === null || finding.culprit === null ? "" : insideClause(inside, finding.culprit);
  const claim = sent === "" ? finding.text : withoutInterpretation(finding);
  const clauses = [
    twoLeaders(served),
    claim,
    sent,
    sent === "" ? refusalClause(finding, lookup) : "",
    finding.class === "wrong-error" && facts.isDataSound === true
      ? "the data was correct, and only the client's report was wrong"
      : "",
    misled === null ? "" : broke,
    lost === null
      ? nodeClause(near, serving, fault?.effect == null ? null : fault, facts.bands)
      : killClause(lost, finding),
    failover?.clause ?? "",
    gap,
    misled === null ? broke : "",
    fault?.effect === null ? activeClause(fault.band) : "",
    serving === null && near !== null && facts.exercised?.claimants === undefined
      ? reportedRoleClause(facts.reportedRoles, near)
      : "",
  ];
  const rule =
    ruleOfMistake(finding, facts.copies) ??
    ruleOf(finding, serving, { ...facts, inside, served: near });
  const causes = clauses.filter((clause) => clause !== claim && clause !== "");
  return {
    ...finding,
    sentence: joinClauses(clauses),
    rule,
    serving,
    fault,
    ...(causes.length > 0 && { cause: joinClauses(causes) }),
    ...(gap !== "" && { gap }),
  };
}

/** The responses to a request's attempts are more informative than the client's interpretation of them. */
function withoutInterpretation({ class: kind, text }: AnomalyAnalysis): string {
  return kind === "wrong-error" ? text.replace(/(effect|acknowledged) \([^)]*\)/, "$1") : text;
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

function faultDuring({ operation, node }: Anchor, bands: readonly FaultBand[]): NearFault | null {
  if (operation === null) return null;
  return faultNear(node === null ? [] : [node], operation.call, endOf(operation), bands);
}

/**
 * Concurrent calls on one node can race without any fault. Likewise, a stale write that was not rejected first needs no fault
 * to be accepted.
 */
function needsNoFault(finding: AnomalyAnalysis, copies: Attempts | undefined): boolean {
  const { class: kind, culprit, rival } = finding;
  if (culprit === null || rival === null || culprit.node !== rival.node) return false;
  if (kind === "torn-read") return true;
  if (culprit.gateway !== undefined) return false;
  if (kind === "stale-write") return attemptsClause(finding, copies) === "";
  return kind === "duplicate-version" && overlapOf(culprit, rival) > 0;
}

/** `n2 and n4 both led term 4`, which explains all later clauses. */
function twoLeaders(served: readonly Served[]): string {
  const [one, other] = served.map(({ serving }) => serving);
  if (one?.role !== "leader" || other?.role !== "leader") return "";
  if (one.node === other.node || one.term !== other.term) return "";
  return `${[one.node, other.node].sort().join(" and ")} both led term ${one.term}`;
}

type Anchor = Served & { readonly node: string | null };

/**
 * Picks the operation whose node and time matter. It prefers one that a deposed leader served, then the write if the anomaly
 * is about its fate, and finally the operation that cannot be ordered.
 */
function anchorOf({ class: kind, culprit, rival }: AnomalyAnalysis, facts: RunFacts): Anchor {
  const { bands, missing = [] } = facts;
  const copy =
    kind === "wrong-error" ? decisiveCopy(culprit, attemptsOf(culprit, facts.copies)) : undefined;
  if (culprit !== null && copy !== undefined) {
    // The client's interpretation is irrelevant here. The real outcome depends on the node that got the attempt.
    return anchored(asAttempt(culprit, copy), facts);
  }
  const sent = kind === "duplicate" ? executable(rival, facts.copies) : null;
  if (sent !== null) return anchored(sent, facts);
  const candidates = [culprit, rival].flatMap((operation) =>
    operation === null ? [] : [anchored(operation, facts)],
  );
  const deposed = candidates.find(({ serving }) => serving !== null && isDeposed(serving));
  if (deposed !== undefined) return deposed;
  if (kind === "split-brain") {
    // If two nodes responded, blame the isolated node, because it could not consult a majority.
    const alone = candidates.find((anchor) => isAlone(anchor, bands));
    if (alone !== undefined) return alone;
  }
  const isAboutWrite =
    kind === "duplicate" ||
    kind === "lost-write" ||
    (kind === "stale-read" &&
      missing.length === 0 &&
      isSettledLeader(candidates[0], bands) &&
      rival?.node !== culprit?.node);
  const isWrite = isAboutWrite && rival !== null && !isRead(rival);
  const write = candidates.find(({ operation }) => isWrite && operation === rival);
  return write ?? candidates[0] ?? { operation: null, node: null, serving: null };
}

/** A settled leader has the newest state, so the anomaly is about what happened to the write. */
function isSettledLeader(anchor: Anchor | undefined, bands: readonly FaultBand[]): boolean {
  if (anchor?.serving == null || anchor.operation === null) return false;
  const { call } = anchor.operation;
  const { node, role, since, successor } = anchor.serving;
  if (role !== "leader" || successor !== null || call - since < settledNs) return false;
  return faultNear([node], call, endOf(anchor.operation), bands)?.effect == null;
}

const settledNs = 2e9;

function isAlone({ operation, node }: Anchor, bands: readonly FaultBand[]): boolean {
  if (operation === null) return false;
  return bands.some(
    ({ from, to, touched, effective }) =>
      effective !== false &&
      from <= endOf(operation) &&
      to >= operation.call &&
      touched.some((effect) => effect.node === node && effect.isIsolated === true),
  );
}

/** Omits a role that the node gained or lost within the clock error. */
function anchored(operation: PairedOperation, { traces, clockErrorNs = 0 }: RunFacts): Anchor {
  const { node } = operation;
  const serving =
    node === null || operation.outcome === "info"
      ? null
      : servingOf(traces, node, operation.call - clockErrorNs, endOf(operation) + clockErrorNs);
  return { operation, node, serving };
}

/** `was isolated from 9.2 s to 12.3 s`, or `had been` if that ended before the node took its role. */
function doneBy(band: FaultBand, effect: NodeEffect, serving: Serving | null): string {
  const isOver = serving !== null && heldDuring(band, effect).to < serving.since;
  const clause = isOver ? effect.clause.replace(/^was /, "had been ") : effect.clause;
  return `${clause} ${duringBand(band, effect)}`;
}

/** `the old leader (n3 led by 18.5 s)`. Null unless a script's faults show that the node led, and its successor. */
function successorOf(
  node: string,
  { leader, from }: FaultBand,
  until: number,
  bands: readonly FaultBand[],
): string | null {
  if (leader !== node) return null;
  const next = bands.find(
    (band) =>
      band.leader !== undefined && band.leader !== node && band.from > from && band.from <= until,
  );
  if (next === undefined) return null;
  return `the old leader (${next.leader} led by ${formatMoment(next.from, 1)})`;
}

/** `n2 was a deposed leader (term 4, ...), isolated from 9.2 s to 12.3 s`. */
function nodeClause(
  operation: PairedOperation | null,
  serving: Serving | null,
  fault: NearFault | null,
  bands: readonly FaultBand[],
): string {
  const { effect, band } = fault ?? {};
  const node = serving?.node ?? effect?.node;
  if (node === undefined || operation === null) return "";
  const done = effect == null || band === undefined ? "" : doneBy(band, effect, serving);
  if (serving === null) {
    const successor = band === undefined ? null : successorOf(node, band, endOf(operation), bands);
    return successor === null ? `${node} ${done}` : `${node}, ${successor}, ${done}`;
  }
  if (done !== "" && serving.role === "leader" && serving.successor === null) {
    return `${node}, ${leaderAside(serving, operation.call)}, ${done}`;
  }
  const role = servingClause(serving, operation.call);
  if (done === "") return `${node} ${role}`;
  return `${node} ${role}${done.startsWith("was ") ? `, ${done.slice(4)}` : ` and ${done}`}`;
}
