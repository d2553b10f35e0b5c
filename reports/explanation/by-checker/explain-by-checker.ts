import type { Anomaly, IsolationAnomaly } from "porcupine-ts";
import type { FaultBand } from "../../nodes/fault-bands.ts";
import { capitalized, formatMoment, withClients } from "../../wording/describe.ts";
import { isByPosition } from "../../wording/notation.ts";
import { type AnomalyAnalysis, endOf, type Lookup } from "../anomaly-analysis.ts";
import { type AnomalyClass, classNamed, classOfKind } from "../anomaly-classes.ts";
import { joinClauses } from "../join-clauses.ts";
import { faultNear, type NearFault } from "../nodes/nearest-fault.ts";
import type { Explained, RunFacts } from "../run-facts.ts";
import { activeClause } from "../values/lost-at-order.ts";
import { abridged } from "./isolation-argument.ts";
import { classOfIsolation, keepsTitle } from "./isolation-class.ts";

/** Whether the checker explains the anomaly better than two operations on one key could. */
export function isDescribedByChecker({
  isolation,
  kind,
  story,
  class: declared,
}: Anomaly): boolean {
  if (kind === "custom" || declared !== undefined) return true;
  if (story !== undefined) return kind !== "broken-invariant";
  return isolation !== undefined || kind === "wrong-total" || kind === "write-skew";
}

/** The class that the checker's fields give, without a look at the operations. */
export function classByChecker({ class: declared, isolation, kind }: Anomaly): AnomalyClass {
  return declared ?? (isolation === undefined ? classOfKind(kind) : classOfIsolation(isolation));
}

/** Builds a finding from the anomaly's time and the checker's reason. */
export function explainByChecker(anomaly: Anomaly, lookup: Lookup): AnomalyAnalysis {
  const { isolation, operation = -1, related, reason = "", detail } = anomaly;
  const found = classByChecker(anomaly);
  const named = [lookup.at(operation), lookup.at(related[0] ?? -1)];
  // A cycle has no first member, and only its last transaction completes it.
  const { first, last } = spanOf(anomaly, lookup);
  const [culprit = null, rival = null] =
    isolation?.cycle[0] && first !== last ? [last, first] : named;
  const when =
    culprit === null || isByPosition()
      ? ""
      : `${isolation ? "by" : "at"} ${formatMoment(endOf(culprit))}, `;
  const why = (isolation && abridged(isolation)) ?? withClients(reason).replaceAll("; ", ", and ");
  const text = detail && "headline" in detail ? detail.headline : when + why;
  return { class: found, text, culprit, rival, isByChecker: true };
}

/** The operation of an anomaly that ended last, and the one of the others that began first. */
function spanOf({ operation = -1, related }: Anomaly, lookup: Lookup) {
  const all = [operation, ...related]
    .flatMap((index) => lookup.at(index) ?? [])
    .sort((a, b) => a.call - b.call);
  const last = all.toSorted((a, b) => endOf(a) - endOf(b)).at(-1) ?? null;
  return { first: all.find((one) => one !== last) ?? last, last };
}

export function describeByChecker(anomaly: Anomaly, facts: RunFacts): Explained {
  const finding = explainByChecker(anomaly, facts.lookup);
  const { culprit, text } = finding;
  const fault =
    (culprit && faultNear([], culprit.call, endOf(culprit), facts.bands)) ??
    earlierFault(anomaly, facts);
  const active = fault === null ? "" : activeClause(fault.band);
  return { ...finding, sentence: joinClauses([text, active]), rule: null, serving: null, fault };
}

/** Damage outlasts its fault. This is the last fault between the anomaly's operations, or on a replica that diverged. */
function earlierFault(anomaly: Anomaly, { lookup, bands }: RunFacts): NearFault | null {
  const { first, last } = spanOf(anomaly, lookup);
  if (first === null || last === null) return null;
  const isRelated = ({ from, targets }: FaultBand): boolean =>
    anomaly.kind === "diverged"
      ? targets.some((node) => anomaly.nodes?.includes(node))
      : from >= first.call;
  const band = bands.findLast(
    (one) => one.effective !== false && one.from <= endOf(last) && isRelated(one),
  );
  return band === undefined ? null : { band, effect: null };
}

/** An anomaly's name and definition. An isolation anomaly adds the checker's name for it, its effect and the violated levels. */
export function headOf(
  name: AnomalyClass,
  isolation: IsolationAnomaly | undefined,
  nodes: readonly string[] = [],
): { readonly title: string; readonly meaning: string } {
  if (name === "diverged") {
    const { title, meaning } = classNamed(name);
    return { title: `${title}${nodes.length > 1 ? "s" : ""} ${nodes.join(", ")}`, meaning };
  }
  if (isolation === undefined) return classNamed(name);
  const variant = capitalized(isolation.title);
  // The catch-all class says less than the checker's title does.
  const isKept = keepsTitle(isolation);
  const title = name === "unordered" || isKept ? variant : classNamed(name).title;
  const levels = `It violates ${isolation.excludes.join(", ")} and every stronger level.`;
  return {
    title: isolation.name === name || isKept ? title : `${title} (${isolation.name})`,
    meaning: `${variant === title ? "" : `${variant}. `}Typical effect: ${isolation.effect}. ${levels}`,
  };
}
