import { type AnomalyClass, classes, classNamed } from "../../explanation/anomaly-classes.ts";
import { isOfTrials } from "../../explanation/by-checker/trial-view.ts";
import { isOfExits, isOfOutput } from "../../explanation/nodes/node-checks.ts";
import { printable } from "../../wording/describe.ts";

/** The first anomaly of one check in a run. */
export type Symptom = {
  readonly checker: string;
  /** The class of that anomaly on the run's page. */
  readonly class: AnomalyClass;
  /** The violated invariant, the message of an assertion, the signature of a logged error or a crash, a pair of writes, the phase of the check, or null. */
  readonly rule: string | null;
  /** Describes a further cause that the run found. The summary of the run has only the worst. */
  readonly further?: string;
  /** Describes another symptom that the summary of the run may lack. Unlike `further`, it does not make it a cause of its own. */
  readonly sentence?: string;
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
  "empty-read": "old answers",
  "non-monotonic-read": "old answers",
  rollback: "old answers",
  "lagging-read": "old answers",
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

/** A campaign lists these apart from the other anomalies of their shape. */
const listedApart: readonly AnomalyClass[] = [
  "empty-read",
  "rollback",
  "dirty-read",
  "incompatible-order",
];
/** A bug in the data breaks many orders of transactions in passing. Only these anomalies say what happened to the data. */
const plainAnomalies: readonly AnomalyClass[] = [
  ...listedApart,
  "stale-read",
  "lagging-read",
  "lost-write",
  "duplicate",
  "phantom",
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
 * the system, the anomaly, and the violated invariant if there is one: `raft-kv, invariant violation, election-safety`.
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
  const apart = listedApart.find((found) => titleOf(found) === name.split(", ")[1]);
  return apart === undefined ? shapeId(name) : `${shapeId(name)} (${apart})`;
}

function shapeId(name: string): string {
  const [tested, anomaly = "", ...details] = name.split(", ");
  const checker = kinds.find((kind) => anomaly.endsWith(` (${kind})`));
  // A crash is the same finding at a restart as at any other time.
  const isCrash = anomaly === titleOf("failed-restart") && details.length > 0;
  const id = isCrash ? "exits" : (checker ?? idsByTitle.get(anomaly) ?? anomaly);
  return [tested, id, ...details].join(", ");
}

/** Whether a baseline's entry accepts a finding. An entry without a signature accepts every crash. */
export function covers(entry: string, name: string): boolean {
  const [tested, anomaly] = name.split(", ");
  const isCrash = shapeId(name).startsWith(`${tested}, exits, `);
  if (isCrash && shapeId(entry) === shapeId(`${tested}, ${anomaly}`)) return true;
  // Whoever accepts stale reads has not accepted a loss.
  if (asLoss(name) !== name) return covers(asLoss(entry), asLoss(name));
  return mayBe(shapeId(name), shapeId(entry));
}

/** `lost write` for a finding that earlier releases called so, although it is none. Any other name stays. */
export function formerName(name: string): string {
  return renamed(name, "lagging-read");
}

/** A rollback is a lost write, although it has the shape of a stale read. */
export function asLoss(name: string): string {
  return renamed(name, "rollback");
}

function renamed(name: string, from: AnomalyClass): string {
  const [tested, anomaly] = name.split(", ");
  return anomaly === titleOf(from) ? `${tested}, ${titleOf("lost-write")}` : name;
}

/** Whether a symptom may have another cause than the leading one of its run. */
export function hasOwnCause(one: Symptom, all: readonly Symptom[]): boolean {
  const leading = leadingSymptom(all) ?? one;
  if (one === leading || isOfTrials(leading)) return false;
  if (findingId(`, ${describe(one)}`) === findingId(`, ${describe(leading)}`)) return false;
  if (["impossible-response", "two-leaders", "backward-term"].includes(one.class)) return true;
  // One node that stays out of service is explained by a crash or by a lost cluster, but not by wrong data.
  if (one.class === "no-recovery")
    return !all.some((other) => isOfExits(other) || other.class === "stuck");
  if (!isOfExits(one)) return plainAnomalies.includes(one.class);
  // A logged error is usually the report of the first crash.
  return one.rule !== null && !(isOfOutput(leading) && one === all.find(isOfExits));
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

function kindOf({ checker, class: found, rule }: Symptom): Kind {
  if (found === "broken-invariant") return "broken invariant";
  if (rule !== null && isOfExits({ checker })) return "exits";
  return kinds.find((kind) => kind === checker) ?? "contradiction between clients";
}

function describe(symptom: Symptom): string {
  const kind = kindOf(symptom);
  const title = titleOf(symptom.class);
  if (["custom", "failed-invariant", "repeated-effect", "missing-effect"].includes(symptom.class))
    return withDetail(title, symptom.checker);
  if (isOfTrials(symptom) || symptom.class === "impossible-response")
    return withDetail(title, symptom.rule ?? "");
  // Without the quotes, "a" would be a less specific form of "a, b".
  if (kind === "assertions") return withDetail(title, `"${printable(symptom.rule ?? "")}"`);
  if (kind === "contradiction between clients") return title;
  if (symptom.class === "failed-restart") return withDetail(title, symptom.rule ?? "");
  // Several checkers report liveness failures, and each is a separate finding.
  return withDetail(kind === "broken invariant" ? title : `${title} (${kind})`, symptom.rule ?? "");
}

/** The anomaly's name in the run report. Two classes share their title with another class. */
function titleOf(found: AnomalyClass): string {
  const isShared = found === "rollback" || found === "lagging-read";
  return isShared ? found.replace("-", " ") : classNamed(found).title.toLowerCase();
}

function withDetail(name: string, detail: string): string {
  return detail === "" ? name : `${name}, ${detail}`;
}
