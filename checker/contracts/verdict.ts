/** The result of a checker or a run. `vacuous` means that nothing was proven, whatever was observed. */
export type Verdict = "valid" | "invalid" | "unknown" | "vacuous";

const worstFirst: readonly Verdict[] = ["invalid", "unknown", "vacuous", "valid"];

/** The worst of several verdicts: invalid > unknown > vacuous > valid. Returns `vacuous` for an empty list. */
export function mergeVerdicts(verdicts: readonly Verdict[]): Verdict {
  return worstFirst.find((verdict) => verdicts.includes(verdict)) ?? "vacuous";
}
