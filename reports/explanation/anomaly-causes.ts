import { clauseWith } from "../nodes/effect-words.ts";
import { type FaultBand, heldDuring } from "../nodes/fault-bands.ts";
import { reportedRoleClause } from "../nodes/reported-roles.ts";
import type { PairedOperation } from "../operations/operation.ts";
import type { Attempts } from "../operations/request-attempts.ts";
import { formatMoment, isRead } from "../wording/describe.ts";
import { type AnomalyAnalysis, endOf, overlapOf } from "./anomaly-analysis.ts";
import { joinClauses } from "./join-clauses.ts";
import { lastDown } from "./nodes/describe-invariant.ts";
import { failoverOf } from "./nodes/electorate.ts";
import { duringBand, faultNear, type NearFault } from "./nodes/nearest-fault.ts";
import {
  gapClause,
  isDeposed,
  leaderAside,
  type Serving,
  servingClause,
  servingOf,
} from "./nodes/serving-role.ts";
import { insideClause } from "./raft/broken-invariant.ts";
import { ruleOf, ruleOfMistake } from "./raft/rules.ts";
import type { Explained, RunFacts } from "./run-facts.ts";
import { killClause, lostAtKill } from "./values/lost-at-kill.ts";
import { activeClause, lostAtOrder } from "./values/lost-at-order.ts";
import { answeredFrom, bearingOn, type Served } from "./values/related-violation.ts";
import {
  asAttempt,
  attemptsClause,
  attemptsOf,
  decisiveCopy,
  executable,
} from "./values/resends.ts";
import { refusalClause } from "./values/taken-for-refusal.ts";

// Builds the sentence that says why an anomaly happened. The culprit is the operation that cannot be ordered, and the rival
// contradicts it. `serving` is the role of the node that served an operation, and `inside` is an invariant violation in the
// nodes' traces. A band is a fault's time range, and a copy is one attempt of a retried request.

/** What is known about an anomaly that clients saw. */
type Scene = ReturnType<typeof sceneOf>;

/** The clauses of a sentence, most important first. A row that does not apply returns a falsy value. */
const table: readonly ((scene: Scene) => string | false | null | undefined)[] = [
  ({ served }) => twoLeaders(served),
  claimOf,
  ({ sent, finding, facts }) => sent || refusalClause(finding, facts.lookup),
  ({ finding, facts }) =>
    finding.class === "wrong-error" &&
    facts.isDataSound &&
    "the data was correct, and only the client's report was wrong",
  (scene) => scene.isMisled && brokenInvariant(scene),
  ({ lost, finding }) => lost && killClause(lost, finding),
  ({ lost, anchor, fault, facts }) =>
    !lost &&
    nodeClause(anchor.operation, anchor.serving, fault?.effect ? fault : null, facts.bands),
  ({ failover }) => failover?.clause,
  missingTraces,
  (scene) => !scene.isMisled && brokenInvariant(scene),
  ({ fault }) => fault?.effect === null && activeClause(fault.band),
  ({ anchor: { serving, operation }, facts: { exercised, reportedRoles } }) =>
    !serving && !exercised?.claimants && operation && reportedRoleClause(reportedRoles, operation),
];

/** Adds the roles, the faults and the violated rule to an anomaly that clients saw. */
export function describeCauses(finding: AnomalyAnalysis, facts: RunFacts): Explained {
  const scene = sceneOf(finding, facts);
  const { anchor, inside, fault } = scene;
  const { serving, operation } = anchor;
  const clauses = table.flatMap((row) => row(scene) || []);
  const causes = clauses.filter((clause) => clause !== claimOf(scene));
  const gap = missingTraces(scene);
  return {
    ...finding,
    sentence: joinClauses(clauses),
    rule:
      ruleOfMistake(finding, facts.copies) ??
      ruleOf(finding, serving, { ...facts, inside, served: operation }),
    serving,
    fault,
    ...(causes.length > 0 && { cause: joinClauses(causes) }),
    ...(gap !== "" && { gap }),
  };
}

function sceneOf(finding: AnomalyAnalysis, facts: RunFacts) {
  const served = [finding.culprit, finding.rival].map((operation) =>
    operation === null ? { operation, serving: null } : anchored(operation, facts),
  );
  const inside = facts.inside === null ? null : bearingOn(facts.inside, served);
  // The operation that a node served after it had violated that invariant.
  const misled = inside === null ? null : answeredFrom(inside, served);
  const anchor = misled === null ? anchorOf(finding, facts) : anchored(misled, facts);
  const { serving, node } = anchor;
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
  // A client that ignores a token would do so whatever happened to its node.
  const isUnrelated =
    finding.mistake?.kind === "ignored-token" ||
    (found?.effect === null && needsNoFault(finding, facts.copies));
  const fault = isUnrelated ? null : found;
  const sent = attemptsClause(finding, facts.copies);
  const isMisled = misled !== null;
  return { finding, facts, served, anchor, inside, isMisled, lost, failover, fault, sent };
}

/** The responses to a request's attempts are more informative than the client's interpretation of them. */
function claimOf({ finding: { text, brief = text }, sent }: Scene): string {
  return sent === "" ? text : brief;
}

function brokenInvariant({ inside, finding: { culprit } }: Scene): string | null {
  return inside && culprit && insideClause(inside, culprit);
}

function missingTraces({ finding, facts, anchor: { operation, node, serving } }: Scene): string {
  const isDecided = finding.class === "wrong-error" || (serving !== null && isDeposed(serving));
  return operation === null || isDecided ? "" : gapClause(facts.missing ?? [], node);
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
  const role = serving === null ? "" : servingClause(serving, operation.call);
  if (effect == null || band === undefined) return `${node} ${role}`;
  // The fault may have ended before the node took its role.
  const isOver = serving !== null && heldDuring(band, effect).to < serving.since;
  const during = duringBand(band, effect);
  const done = `${isOver ? clauseWith("had been", effect) : effect.clause} ${during}`;
  if (serving === null) {
    const successor = successorOf(node, band, endOf(operation), bands);
    return successor === null ? `${node} ${done}` : `${node}, ${successor}, ${done}`;
  }
  if (serving.role === "leader" && serving.successor === null) {
    return `${node}, ${leaderAside(serving, operation.call)}, ${done}`;
  }
  if (isOver || effect.participle === undefined) return `${node} ${role} and ${done}`;
  return `${node} ${role}, ${effect.participle} ${during}`;
}
