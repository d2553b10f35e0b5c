import type { Anomaly } from "porcupine-ts";
import type { Attempts } from "../operations/request-attempts.ts";
import type { CheckerResult } from "../result.ts";
import type { Lookup } from "./anomaly-analysis.ts";
import { type AnomalyClass, classOfKind } from "./anomaly-classes.ts";
import { classByChecker } from "./by-checker/explain-by-checker.ts";
import { explainAnomaly } from "./explain-anomaly.ts";
import type { Traces } from "./nodes/serving-role.ts";
import { worstAnomaly, worstCheck } from "./ranking.ts";
import type { RunFacts } from "./run-facts.ts";
import { withLoss } from "./values/lost-write.ts";

// A class is the common name of an anomaly, such as `stale-read`. It can be more exact than the checker's `kind`: later
// operations may show that a stale read was a lost write. Results store the class, and finding names use it.

/** Adds the class of each check's first anomaly, derived from the operations and the nodes' roles. */
export function classified(
  checks: readonly CheckerResult[],
  lookup: Lookup,
  traces: Traces = {},
  copies?: Attempts,
  faults: Pick<RunFacts, "bands" | "nodes"> = { bands: [] },
): CheckerResult[] {
  return checks.map((check) => {
    const anomaly = leadingAnomaly(check);
    if (anomaly === null) return check;
    const finding = explainAnomaly(check, anomaly, lookup, copies);
    const found = withLoss(finding, { ...faults, lookup, traces }, check);
    return { ...check, class: found.storedAs ?? found.class };
  });
}

/**
 * The class of a check's finding, or null if it found nothing. Results from earlier versions have no class, so it falls back
 * to the checker's `kind`.
 */
export function classOf(check: CheckerResult): AnomalyClass | null {
  const anomaly = leadingAnomaly(check);
  return anomaly === null ? null : (check.class ?? classOfKind(anomaly.kind));
}

/** The class of the anomaly that a run's report leads with, or null if there is none. */
export function worstClass(checks: readonly CheckerResult[]): AnomalyClass | null {
  const check = worstCheck(checks);
  const anomaly = check && worstAnomaly(check);
  if (check === undefined || anomaly === undefined) return null;
  return anomaly === check.anomalies[0] ? classOf(check) : classByChecker(anomaly);
}

/** The anomaly that names a check's finding. Reports lead with `worstAnomaly` instead. */
export function leadingAnomaly({ verdict, anomalies }: CheckerResult): Anomaly | null {
  return verdict === "invalid" ? (anomalies[0] ?? null) : null;
}
