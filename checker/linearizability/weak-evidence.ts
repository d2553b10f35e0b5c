import type { CheckResult } from "../contracts/checker.ts";
import type { Model } from "../contracts/model.ts";
import { type Operations, outcomes } from "../history/operations.ts";

/** `no-outcomes`: no operation has a known outcome. `no-reads`: only writes have one. Any order explains such a history. */
export type WeakEvidence = "no-outcomes" | "no-reads";

/** Returns undefined if some operation observed the state, or if there are no operations. */
export function weakEvidenceOf(
  { count, outcome, f, functions }: Operations,
  { blindWrites = [] }: Model,
): WeakEvidence | undefined {
  let found: WeakEvidence | undefined = count === 0 ? undefined : "no-outcomes";
  for (let row = 0; row < count; row++) {
    if (outcome[row] !== outcomes.ok && outcome[row] !== outcomes.refused) continue;
    if (!blindWrites.includes(functions[f[row] ?? 0] ?? "")) return undefined;
    found = "no-reads";
  }
  return found;
}

const summaries = {
  "no-outcomes": "no operation succeeded with a result to check",
  "no-reads": "no read succeeded, and any order explains the writes",
};

/** Turns `valid` into `vacuous` if every system would have passed. */
export function vacuousIfWeak(result: CheckResult, weak: WeakEvidence | undefined): CheckResult {
  if (result.verdict !== "valid" || weak === undefined) return result;
  return { ...result, verdict: "vacuous", summary: summaries[weak] };
}
