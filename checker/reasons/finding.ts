import type { Anomaly } from "../contracts/anomaly.ts";
import type { Diagnosis, Pattern } from "../contracts/diagnosis.ts";
import type { Model } from "../contracts/model.ts";
import type { Operation } from "../history/operation.ts";
import type { OperationList, Reason } from "./reason.ts";

// The shared types of the explanations for a history that is not linearizable. The `culprit` is the operation whose result no
// order explains. Its `rival` contradicts it most directly, and its `source` wrote the value that it read.

/** The operations of one key that a diagnosis examines. */
export type Evidence = {
  readonly culprit: Operation;
  /** The other operations of the anomaly, in call order. */
  readonly others: OperationList;
  /** Includes every write that may have taken effect before the culprit returned. */
  readonly history: OperationList;
};

/** The one source of an anomaly's kind, roles and texts. */
export type Finding = {
  readonly kind: Anomaly["kind"];
  /** Absent if the operations have no distinct roles. */
  readonly pattern?: Pattern | undefined;
  /** Default: `kind`. */
  readonly class?: string;
  readonly rival?: Operation | undefined;
  readonly source?: Operation | undefined;
  readonly element?: string;
  readonly expected: string;
  /** Absent if the proof needs further operations. The model's `reason` then gives it. */
  readonly reason?: Reason;
};

/** Returns `undefined` if no known pattern matches. */
export type Diagnose = (evidence: Evidence) => Finding | undefined;

/** A model's `explain`. */
export function explainWith(
  diagnose: Diagnose,
  describe: Model["describeOperation"],
): NonNullable<Model["explain"]> {
  return (history, culprit) => {
    const others = history.filter((one) => one !== culprit && one.outcome !== "open");
    const finding = diagnose({ culprit, others, history });
    if (finding === undefined) return undefined;
    const { kind, rival, source, expected, reason } = finding;
    return {
      kind,
      related: [rival, source].filter((one) => one !== undefined),
      expected: rival === undefined ? expected : `${expected} (${describe(rival)})`,
      observed: describe(culprit),
      reason,
      diagnosis: diagnosisOf(finding),
    };
  };
}

export function diagnosisOf(finding: Finding): Diagnosis | undefined {
  const { pattern, kind, rival, source, element } = finding;
  if (pattern === undefined) return undefined;
  return {
    pattern,
    class: finding.class ?? kind,
    ...(rival && { rival: rival.index }),
    ...(source && { source: source.index }),
    ...(element !== undefined && { element }),
  };
}
