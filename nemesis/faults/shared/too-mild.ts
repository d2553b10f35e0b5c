import type { FaultTraits } from "../../fault.ts";

/** The advice of a fault that was in place, but changed nothing for its targets. */
export function ifTooMild(advice: string): NonNullable<FaultTraits["adviceIfIneffective"]> {
  return ({ effective, evidence }) => (effective === null ? `${evidence}. ${advice}` : null);
}
