import type { Anomaly } from "porcupine-ts";
import type { PairedOperation } from "../../operations/operation.ts";
import type { CheckerResult } from "../../result.ts";
import { atMoment, capitalized, formatMoment, plural, truncated } from "../../wording/describe.ts";
import { endOf } from "../anomaly-analysis.ts";
import { detailOf, inPastTense } from "../older-results.ts";
import { contextRecords, recordOf, type TraceRecord } from "./context-records.ts";

// Words the invariant violations that a check found in the nodes' traces. "Inside" means inside the nodes, as opposed to what
// clients saw. The checker calls an invariant a `promise`.

/** An anomaly with the trace record that violated the invariant, if the check kept it. */
export type InvariantViolation = Anomaly & {
  readonly brokenBy?: TraceRecord;
  readonly violations?: number;
  /** Violations that the check kept because they are close to anomalies that clients saw. */
  readonly near?: readonly NearViolation[];
  /** This is one of many violations, chosen for its relevance instead of for being the first. */
  readonly isOne?: true;
};

/** A violation that concerns one election or one log entry. */
export type NearViolation = InvariantViolation & {
  readonly term?: number;
  readonly index?: number;
};

/** Records are kept only for the first anomaly of a check. */
export function withRecord(check: CheckerResult, anomaly: Anomaly): InvariantViolation {
  const isFirst = check.anomalies[0] === anomaly;
  const brokenBy = isFirst ? contextRecords(check, anomaly.nodes ?? []).at(-1) : undefined;
  const count = isFirst ? check.stats?.["violations"] : undefined;
  const near = isFirst ? nearIn(check) : [];
  return {
    ...anomaly,
    ...(near.length === 0 ? {} : { near }),
    ...(brokenBy === undefined ? {} : { brokenBy }),
    ...(typeof count === "number" && count > 1 ? { violations: count } : {}),
  };
}

/** The violations that the check kept as `near`. See `violationsNear`. */
function nearIn({ stats }: CheckerResult): NearViolation[] {
  const near = stats?.["near"];
  if (!Array.isArray(near)) return [];
  return near.flatMap((one: NearViolation & { readonly record?: unknown }) => {
    if (typeof one?.time !== "number" || !Array.isArray(one.nodes)) return [];
    const brokenBy = recordOf(one.record);
    const { time, nodes, expected, observed, detail, term, index } = one;
    return {
      kind: "broken-invariant",
      related: [],
      time,
      nodes,
      expected,
      observed,
      ...(detail !== undefined && { detail }),
      ...(term !== undefined && { term }),
      ...(index !== undefined && { index }),
      ...(brokenBy !== null && { brokenBy }),
    } as NearViolation;
  });
}

/** Says that this is one of many violations, because the first may not be the one that affected a client. */
function ofMany({ violations, isOne }: InvariantViolation): string {
  if (violations === undefined) return "";
  return ` (${isOne === true ? "one" : "the first"} of ${plural(violations, "violation")})`;
}

const recordMax = 140;

/** The violation and its proof, for use when the summary is about a different anomaly. */
export function proofClause(anomaly: InvariantViolation): string {
  const { observed = "", brokenBy } = anomaly;
  const claim = `${inPast(observed)}${ofMany(anomaly)}`;
  return brokenBy === undefined ? claim : `${claim}: ${recordClause(anomaly)}`;
}

/** Digests do not help a reader. */
const digests: ReadonlySet<string> = new Set(["hash", "hashes"]);

/** The record that proves the violation: `n4 recorded at 13.184416 s: start, term 0, lastLogIndex 4`. */
export function recordClause({ brokenBy, observed = "" }: InvariantViolation): string {
  if (brokenBy === undefined) return inPast(observed);
  const { node, at, kind, fields } = brokenBy;
  const summary = fields
    .filter(({ name }) => !digests.has(name))
    .map(({ text }) => text)
    .join(", ");
  return `${node} recorded at ${formatMoment(at, 6)}: ${kind}, ${truncated(summary, recordMax)}`;
}

/** Whether a check examined what the nodes recorded instead of what clients saw. */
export function isInside(check: CheckerResult): boolean {
  return check.anomalies[0]?.kind === "broken-invariant";
}

/** `at 8.52 s, n1 started in term 0, but had term 2 on disk`. */
export function insideClaim(anomaly: Anomaly): string {
  const { observed = "a Raft invariant was violated", time = 0 } = anomaly;
  return `${atMoment(time)}, ${inPast(observed)}`;
}

/** A clause with the time of an unexpected exit, the node and the reason. */
export function exitClaim({ observed = "a node crashed", time = 0 }: Anomaly): string {
  return `${atMoment(time)}, ${observed.replace(/\.\s*$/, "")}`;
}

/** Describes a violation relative to what a client saw: which came first, and when on the run's clock. */
export function insideClause(anomaly: InvariantViolation, culprit: PairedOperation): string {
  const { observed = "", time = 0 } = anomaly;
  const order = time <= endOf(culprit) ? "earlier" : "later";
  return `the traces show that ${order}, ${atMoment(time)}, ${inPast(observed)}${ofMany(anomaly)}`;
}

function inPast(observed: string): string {
  return inPastTense(observed).replace(/\.\s*$/, "");
}

/** The invariant that an anomaly violates, or null if it is not an invariant violation. */
export function invariantOf(
  anomaly: Anomaly,
): { readonly name: string; readonly promise: string } | null {
  const detail = detailOf(anomaly);
  return detail?.kind === "promise" ? detail : null;
}

/** The rule of an invariant: `Durability: what a node had on disk is there when it starts again (fig. 2)`. */
export function ruleOfInvariant(anomaly: Anomaly): string | null {
  const broken = invariantOf(anomaly);
  if (broken === null) return null;
  const words = broken.name.split("-").map(capitalized);
  return `${words.join(" ")}: ${broken.promise}`;
}
