import type { AnomalyClass } from "../../explanation/anomaly-classes.ts";

/** What one check of a run found first. */
export type Symptom = {
  readonly checker: string;
  /** As the run's page names it. */
  readonly class: AnomalyClass;
  /** Name of the promise of Raft that was broken; null where none is named. */
  readonly rule: string | null;
};

/** Of a check that says no more than that it failed: the cluster never came up. */
export function withoutAnomaly(checker: string): Symptom {
  return { checker, class: "stuck", rule: null };
}

/** Kinds of evidence, the one that says most about the cause first. */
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
 * Of a contradiction between clients: one lost write is told as a lost write, as two writes of one version or as a read of
 * what nobody wrote, whichever operation the search stumbles over. What has one shape here is one finding.
 */
const shapes: { readonly [name in AnomalyClass]?: string } = {
  // No order exists, and nothing tells why: it has no shape.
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
 * The name of the defect that a run shows, then what else it would be called by its other symptoms, each once; empty
 * where nothing was found. `raft-kv, broken invariant, election-safety`: what was tested, the kind of evidence, and the
 * rule that was broken or the shape of the contradiction.
 *
 * Seeds, faults, nodes, keys, values, times and workloads are no part of it: they differ by chance, or would give one
 * defect several names. People keep these names in files: a change renames what they know.
 */
export function nameFinding(tested: string, symptoms: readonly Symptom[]): string[] {
  const ranked = [...symptoms].sort((a, b) => rankOf(a) - rankOf(b));
  return [...new Set(ranked.map((symptom) => `${tested}, ${describe(symptom)}`))];
}

/** Whether a run of the one name may show the other finding: it is the same, or says less. */
export function mayBe(name: string, finding: string): boolean {
  return name === finding || finding.startsWith(`${name}, `);
}

/** The symptom that gives a run its name; undefined where nothing was found. */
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
