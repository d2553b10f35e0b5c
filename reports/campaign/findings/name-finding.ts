import { type AnomalyClass, classes, classNamed } from "../../explanation/anomaly-classes.ts";
import { isOfTrials } from "../../explanation/by-checker/trial-view.ts";
import { isOfExits, isOfOutput } from "../../explanation/nodes/node-checks.ts";
import { printable } from "../../wording/describe.ts";

/** The first anomaly of one check in a run. */
export type Symptom = {
  readonly checker: string;
  /** The class of that anomaly on the run's page. */
  readonly class: AnomalyClass;
  /** The violated invariant, the message of an assertion, the signature of a logged error, a pair of writes, the phase of the check, or null. */
  readonly rule: string | null;
  /** Describes a further cause that an exploration found. The summary of the run has only the worst. */
  readonly further?: string;
};

/** The symptom of a check that failed without an anomaly, which means that the cluster never came up. */
export function withoutAnomaly(checker: string): Symptom {
  return { checker, class: "stuck", rule: null };
}

// A finding has a name, which users read, and an id, which decides whether two names mean the same finding. The ids were the
// names in earlier releases and are still in users' baselines, so they must not change.

/** Kinds of evidence, closest to the cause first. All but the first two are names of checkers. */
const kinds = [
  "broken invariant",
  "contradiction between clients",
  "answers",
  "assertions",
  "logs",
  "exits",
  "liveness",
  "recovery",
  "service",
  "availability",
] as const;
type Kind = (typeof kinds)[number];

/**
 * Anomalies with the same shape are one finding. One lost write can show up as a lost write, a duplicate version or a read of
 * an unwritten value, depending on where the search fails.
 */
const shapes: { readonly [name in AnomalyClass]?: string } = {
  // No order exists and the cause is unknown, so there is no shape.
  unordered: "",
  "stale-read": "old answers",
  "non-monotonic-read": "old answers",
  rollback: "old answers",
  duplicate: "done twice",
  "broken-lock": "broken lock",
  "wrong-count": "wrong count",
  "broken-watch": "broken watch",
  "wrong-ephemeral": "wrong ephemeral",
  "reused-name": "reused name",
  "torn-record": "torn record",
  "corrupt-data": "corrupt data",
  "wrong-total": "wrong total",
  "lost-update": "lost update",
  "read-skew": "read skew",
  "unrepeatable-read": "read skew",
  "long-fork": "long fork",
  "write-skew": "write skew",
  // Whether a lost message was at the end of its partition is a matter of timing.
  "unseen-message": "lost-message",
  // These differ only in what the client learned about the first failed call, and in how far that call got.
  "lost-call": "wrong-final-state",
  "half-done-call": "wrong-final-state",
};
const mixedUpWrites: readonly AnomalyClass[] = [
  "lost-write",
  "stale-write",
  "duplicate-version",
  "phantom",
  "torn-read",
  "dirty-read",
  "split-brain",
  "incompatible-order",
  "wrong-error",
  "dirty-write",
  "circular-flow",
  "stuck",
  "gave-up",
];

/** A class that neither table lists is a finding of its own, so a new class needs no entry here. */
function shapeOf(found: AnomalyClass): string {
  return shapes[found] ?? (mixedUpWrites.includes(found) ? "lost or mixed-up writes" : found);
}

const idsByTitle: ReadonlyMap<string, string> = new Map(
  (Object.keys(classes) as AnomalyClass[]).map((found) => [
    titleOf(found),
    found === "broken-invariant"
      ? "broken invariant"
      : withDetail("contradiction between clients", shapeOf(found)),
  ]),
);

/**
 * Returns the name of a run's defect, then the distinct names for its other symptoms. Empty if nothing was found. A name has
 * the subject, the anomaly, and the violated invariant if there is one: `raft-kv, invariant violation, election-safety`.
 *
 * Names omit seeds, faults, nodes, keys, values, times and workloads, which vary randomly or would give one defect several
 * names. Users store these names in files, so `findingId` has to accept every name that a release has produced.
 */
export function nameFinding(tested: string, symptoms: readonly Symptom[]): string[] {
  const ranked = [...symptoms].sort((a, b) => rankOf(a) - rankOf(b));
  return [...namesById(ranked.map((symptom) => `${tested}, ${describe(symptom)}`)).values()];
}

/** Equal for all names of one finding, from this release or an earlier one. */
export function findingId(name: string): string {
  const [tested, anomaly = "", ...details] = name.split(", ");
  const checker = kinds.find((kind) => anomaly.endsWith(` (${kind})`));
  return [tested, checker ?? idsByTitle.get(anomaly) ?? anomaly, ...details].join(", ");
}

/** The first name of each finding. */
export function namesById(names: readonly string[]): Map<string, string> {
  const first = new Map<string, string>();
  for (const name of names) first.set(findingId(name), first.get(findingId(name)) ?? name);
  return first;
}

/** Whether `name` is a name of `finding` or a less specific form of it. */
export function mayBe(name: string, finding: string): boolean {
  return `${findingId(finding)}, `.startsWith(`${findingId(name)}, `);
}

/** The symptom that gives a run its name, or undefined if nothing was found. */
export function leadingSymptom(symptoms: readonly Symptom[]): Symptom | undefined {
  return [...symptoms].sort((a, b) => rankOf(a) - rankOf(b))[0];
}

/** The symptoms that each need an entry in a baseline. Several checks report the same failure to recover, so only the leading one counts. */
export function independentSymptoms(symptoms: readonly Symptom[]): Symptom[] {
  const own = symptoms.filter(
    (one) =>
      one.class !== "stuck" ||
      isOfOutput(one) ||
      isOfExits(one) ||
      isOfTrials(one) ||
      kindOf(one) === "service",
  );
  const outage = leadingSymptom(symptoms.filter((one) => !own.includes(one)));
  return outage === undefined ? own : [...own, outage];
}

function rankOf(symptom: Symptom): number {
  return kinds.indexOf(kindOf(symptom));
}

function kindOf({ checker, class: found }: Symptom): Kind {
  if (found === "broken-invariant") return "broken invariant";
  return kinds.find((kind) => kind === checker) ?? "contradiction between clients";
}

function describe(symptom: Symptom): string {
  const kind = kindOf(symptom);
  const title = titleOf(symptom.class);
  if (["custom", "failed-invariant", "repeated-effect", "missing-effect"].includes(symptom.class))
    return withDetail(title, symptom.checker);
  if (isOfTrials(symptom)) return withDetail(title, symptom.rule ?? "");
  // Without the quotes, "a" would be a less specific form of "a, b".
  if (kind === "assertions") return withDetail(title, `"${printable(symptom.rule ?? "")}"`);
  if (kind === "contradiction between clients") return title;
  // Several checkers report liveness failures, and each is a separate finding.
  return withDetail(kind === "broken invariant" ? title : `${title} (${kind})`, symptom.rule ?? "");
}

/** The anomaly's name in the run report. A rollback shares its title with a different finding. */
function titleOf(found: AnomalyClass): string {
  return found === "rollback" ? found : classNamed(found).title.toLowerCase();
}

function withDetail(name: string, detail: string): string {
  return detail === "" ? name : `${name}, ${detail}`;
}
