import type { AnomalyClass } from "../../explanation/anomaly-classes.ts";

/** The first anomaly of one check in a run. */
export type Symptom = {
  readonly checker: string;
  /** The class shown on the run's page. */
  readonly class: AnomalyClass;
  /** The name of the violated Raft invariant, or null. */
  readonly rule: string | null;
};

/** The symptom of a check that failed without an anomaly, which means that the cluster never came up. */
export function withoutAnomaly(checker: string): Symptom {
  return { checker, class: "stuck", rule: null };
}

/** Kinds of evidence, closest to the cause first. */
const kinds = [
  "broken invariant",
  "contradiction between clients",
  "answers",
  "exits",
  "liveness",
  "recovery",
  "service",
  "availability",
] as const;
type Kind = (typeof kinds)[number];

/**
 * Groups contradictions between clients by shape, and each shape is one finding. One lost write can show up as a lost write, a
 * duplicate version or a read of an unwritten value, depending on where the search fails.
 */
const shapes: { readonly [name in AnomalyClass]?: string } = {
  // No order exists and the cause is unknown, so there is no shape.
  unordered: "",
  "stale-read": "old answers",
  "non-monotonic-read": "old answers",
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
};
const otherShape = "lost or mixed-up writes";

/**
 * Returns the name of a run's defect, then the distinct names for its other symptoms. Empty if nothing was found. A name such
 * as `raft-kv, broken invariant, election-safety` has the subject, the kind of evidence, and the violated rule or the shape of
 * the contradiction.
 *
 * Names omit seeds, faults, nodes, keys, values, times and workloads, which vary randomly or would give one defect several
 * names. Users store these names in files, so any change here renames their known findings.
 */
export function nameFinding(tested: string, symptoms: readonly Symptom[]): string[] {
  const ranked = [...symptoms].sort((a, b) => rankOf(a) - rankOf(b));
  return [...new Set(ranked.map((symptom) => `${tested}, ${describe(symptom)}`))];
}

/** Whether `name` is the same as `finding` or a less specific form of it. */
export function mayBe(name: string, finding: string): boolean {
  return name === finding || finding.startsWith(`${name}, `);
}

/** The symptom that gives a run its name, or undefined if nothing was found. */
export function leadingSymptom(symptoms: readonly Symptom[]): Symptom | undefined {
  return [...symptoms].sort((a, b) => rankOf(a) - rankOf(b))[0];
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
  if (kind === "contradiction between clients") {
    return withDetail(kind, shapes[symptom.class] ?? otherShape);
  }
  return withDetail(kind, symptom.rule ?? "");
}

function withDetail(kind: Kind, detail: string): string {
  return detail === "" ? kind : `${kind}, ${detail}`;
}
