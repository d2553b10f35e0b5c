/** The result of a checker or a run. `vacuous` means that nothing was proven, whatever was observed. */
export type Verdict = "valid" | "invalid" | "unknown" | "vacuous";

/** The order in which verdicts merge. */
export const verdictsWorstFirst: readonly Verdict[] = ["invalid", "unknown", "vacuous", "valid"];

/** The worst of several verdicts: invalid > unknown > vacuous > valid. Returns `vacuous` for an empty list. */
export function mergeVerdicts(verdicts: readonly Verdict[]): Verdict {
  return verdictsWorstFirst.find((verdict) => verdicts.includes(verdict)) ?? "vacuous";
}
