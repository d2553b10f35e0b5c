import type { Anomaly, IsolationAnomaly } from "porcupine-ts";
import { capitalized, formatMoment, withClients } from "../../wording/describe.ts";
import { isByPosition } from "../../wording/notation.ts";
import { type AnomalyAnalysis, endOf, type Lookup } from "../anomaly-analysis.ts";
import { type AnomalyClass, classNamed, classOfKind } from "../anomaly-classes.ts";
import { joinClauses } from "../join-clauses.ts";
import { faultNear } from "../nodes/nearest-fault.ts";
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
  const [culprit = null, rival = null] = [lookup.at(operation), lookup.at(related[0] ?? -1)];
  const when = culprit === null || isByPosition() ? "" : `at ${formatMoment(endOf(culprit))}, `;
  const why = (isolation && abridged(isolation)) ?? withClients(reason).replaceAll("; ", ", and ");
  const text = detail && "headline" in detail ? detail.headline : when + why;
  return { class: found, text, culprit, rival, isByChecker: true };
}

export function describeByChecker(anomaly: Anomaly, { lookup, bands }: RunFacts): Explained {
  const finding = explainByChecker(anomaly, lookup);
  const { culprit, text } = finding;
  const fault = culprit === null ? null : faultNear([], culprit.call, endOf(culprit), bands);
  const active = fault === null ? "" : activeClause(fault.band);
  return { ...finding, sentence: joinClauses([text, active]), rule: null, serving: null, fault };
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
