import type { Anomaly } from "porcupine-ts";
import type { Attempts } from "../operations/request-attempts.ts";
import type { CheckerResult } from "../result.ts";
import { type AnomalyAnalysis, caseOf, type Lookup } from "./anomaly-analysis.ts";
import { classOfKind } from "./anomaly-classes.ts";
import { explainByChecker, isDescribedByChecker } from "./by-checker/explain-by-checker.ts";
import { explainAny } from "./explain-any.ts";
import { explainDiagnosis } from "./explain-diagnosis.ts";
import { inWords } from "./model-texts.ts";
import { explainStuck, lastServed } from "./nodes/explain-stuck.ts";
import { assertionClaim } from "./nodes/failed-assertion.ts";
import { logClaim } from "./nodes/logged-error.ts";
import { isOfRestarts } from "./nodes/node-checks.ts";
import { exitClaim, insideClaim } from "./raft/broken-invariant.ts";
import { explainAnswer } from "./values/explain-answer.ts";
import { withFailedWrite } from "./values/taken-for-refusal.ts";

/**
 * Explains an anomaly in one clause, with its class and the two operations that contradict each other. It claims an order of
 * two events only if one ended before the other began.
 */
export function explainAnomaly(
  check: Pick<CheckerResult, "summary" | "checker">,
  anomaly: Anomaly,
  lookup: Lookup,
  copies?: Attempts,
): AnomalyAnalysis {
  if (anomaly.kind === "broken-invariant") {
    return { class: "broken-invariant", text: insideClaim(anomaly), culprit: null, rival: null };
  }
  if (isOfRestarts(check)) {
    return { class: "failed-restart", text: anomaly.observed ?? "", culprit: null, rival: null };
  }
  if (anomaly.kind === "failed-assertion") {
    return { class: anomaly.kind, text: assertionClaim(anomaly), culprit: null, rival: null };
  }
  if (anomaly.kind === "logged-error") {
    return { class: "logged-error", text: logClaim(anomaly), culprit: null, rival: null };
  }
  if (anomaly.kind === "gave-up") {
    return { class: "gave-up", text: exitClaim(anomaly), culprit: null, rival: null };
  }
  if (isDescribedByChecker(anomaly)) return explainByChecker(anomaly, lookup);
  // The culprit is the operation that cannot be ordered, and the rival contradicts it. `caseOf` looks up the culprit.
  const one = caseOf(anomaly, lookup, copies);
  if (one === null) {
    const text = inWords(check.summary);
    const rival = anomaly.kind === "stuck" ? lastServed(anomaly, lookup) : null;
    return { class: classOfKind(anomaly.kind), text, culprit: null, rival };
  }
  const explanation =
    explainStuck(one) ?? explainAnswer(one) ?? explainDiagnosis(one) ?? explainAny(one);
  return withFailedWrite({ ...explanation, culprit: one.culprit }, lookup);
}
