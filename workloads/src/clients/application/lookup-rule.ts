import type { LookupRule } from "porcupine-ts/internal";
import type { Eventually } from "../../../../cluster/interfaces/custom-operations.ts";

/** What the history keeps of an `eventually`. */
export function ruleOf(eventually: Eventually): LookupRule {
  const { expect, reads = [], needsResult, ignoredAfter, createdBy } = eventually;
  return {
    expect,
    reads,
    ...(needsResult && { needsResult }),
    ...(ignoredAfter && { ignoredAfter }),
    ...(eventually.changesField && { changesField: true }),
    ...(createdBy && { createdBy }),
    ...(eventually.keepsObject && { keepsObject: true }),
    ...(eventually.mayBeResent && { mayBeResent: true }),
    ...(eventually.mayBeUnchecked && { mayBeUnchecked: true }),
    ...(eventually.isInferred && { isInferred: true, unproven: "existence" }),
  };
}
