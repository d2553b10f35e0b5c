import { type Anomaly, worstFirst } from "porcupine-ts";
import { countedAs, severities, severityOf } from "porcupine-ts/internal";
import { groupBy } from "../group-by.ts";
import type { CheckerResult } from "../result.ts";
import { isOfExits, isOfOutput } from "./nodes/node-checks.ts";
import { lostWritesIn } from "./totals.ts";

// Reports lead with the worst anomaly. A finding's name follows the first anomaly of the best evidence instead, because
// baselines, `repro` and `shrink` compare names across releases.

const shownMax = 20;

type Ranked = Pick<CheckerResult, "anomalies" | "class">;
type Shown = { readonly check: CheckerResult; readonly anomaly: Anomaly };

/** The anomaly that a check's report leads with: the first one of its worst class. */
export function worstAnomaly(check: Ranked): Anomaly | undefined {
  return rankedIn(check)[0];
}

function rankedIn(check: Ranked): readonly Anomaly[] {
  if (check.anomalies.some(isOfTrial)) return check.anomalies;
  const first = startsWithLoss(check) ? check.anomalies.slice(0, 1) : [];
  return [...new Set([...first, ...worstFirst(check.anomalies)])];
}

/** An exploration ranks its own findings, and users name each by its position. */
function isOfTrial({ detail }: Anomaly): boolean {
  return detail?.kind === "trial";
}

/** Only the later operations may show that a stale read was a loss. */
function startsWithLoss(check: Ranked): boolean {
  return check.class === "lost-write" || check.class === "rollback";
}

/** The failed check that a run's report leads with. */
export function worstCheck(checks: readonly CheckerResult[]): CheckerResult | undefined {
  return (
    checks.find(({ anomalies }) => anomalies.some(isOfTrial)) ??
    byEvidence(checks).sort((a, b) => severityOfCheck(a) - severityOfCheck(b))[0]
  );
}

/**
 * The anomalies of all checks in the order of reports: all findings of an exploration, the worst, the crashes, one of each class
 * of each check, and then further examples up to a total of twenty. Too little activity is not an anomaly of the system, so it is
 * reported elsewhere.
 */
export function shownAnomalies(checks: readonly CheckerResult[]): Shown[] {
  const leading = worstCheck(checks);
  const reported = checks
    .toSorted((a, b) => Number(b === leading) - Number(a === leading))
    .flatMap((check) => rankedIn(check).map((anomaly) => ({ check, anomaly })))
    .filter(({ anomaly }) => anomaly.kind !== "too-little");
  // Checkers that share a rule report the same anomaly. One without an operation may need its check's name to be told apart.
  const found = groupBy(reported, ({ anomaly }) =>
    anomaly.operation === undefined ? anomaly : JSON.stringify(anomaly),
  ).map(([first]) => first);
  const crashes = found.filter(({ anomaly }) => anomaly.kind === "gave-up");
  const classOf = ({ check, anomaly }: Shown) => `${checks.indexOf(check)} ${countedAs(anomaly)}`;
  const firsts = groupBy(found, classOf)
    .map(([first]) => first)
    .sort((a, b) => severityOf(a.anomaly) - severityOf(b.anomaly));
  const needed = new Set([
    ...reported.filter(({ anomaly }) => isOfTrial(anomaly)),
    ...found.slice(0, 1),
    ...crashes.slice(0, shownMax),
    ...firsts,
  ]);
  return [...new Set([...needed, ...found])].slice(0, Math.max(shownMax, needed.size));
}

/** The failed check that names a run's finding. */
export function namingCheck(checks: readonly CheckerResult[]): CheckerResult | undefined {
  return byEvidence(checks)[0];
}

function severityOfCheck(check: CheckerResult): number {
  if (startsWithLoss(check)) return severities.lost;
  const ofExamples = Math.min(severities.other, ...check.anomalies.map(severityOf));
  // An example of a loss says more than a count of losses.
  const ofTotals = lostWritesIn([check]) === undefined ? Infinity : severities.lost + 0.5;
  return Math.min(ofExamples, ofTotals);
}

/** The failed checks. Client anomalies come first, then invariant violations, then lack of progress. */
function byEvidence(checks: readonly CheckerResult[]): CheckerResult[] {
  const invalid = checks.filter(({ verdict }) => verdict === "invalid");
  return invalid.sort((a, b) => rankOf(a) - rankOf(b));
}

const ranks: { readonly [kind in Anomaly["kind"]]?: number } = {
  "wrong-answer": 1,
  unordered: 1.5,
};

function rankOf(check: CheckerResult): number {
  const [anomaly] = check.anomalies;
  // The nodes' own reports show a broken rule of the protocol, but no harm to a client.
  if (check.checker === "terms") return 2;
  // A check that can explain how the anomaly happened ranks highest.
  if (anomaly?.story !== undefined) return -1;
  if (anomaly?.kind === "broken-invariant") return 2;
  // A client report that its own responses refute outranks an unexplained missing order.
  if (anomaly?.operation !== undefined && anomaly.kind !== "stuck") return ranks[anomaly.kind] ?? 0;
  // This names the operation, which the `recovery` check does not.
  if (anomaly?.class === "no-recovery") return 3.5;
  // A node exit comes with a reason, and the failed recovery is only its consequence.
  return isOfOutput(check) || isOfExits(check) ? 3 : 4;
}
