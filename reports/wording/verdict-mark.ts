import type { Verdict } from "porcupine-ts";

/** A symbol for each verdict, so that none is identified by colour alone. */
export const verdictMarks: Readonly<Record<Verdict, string>> = {
  valid: "✓",
  invalid: "✕",
  unknown: "?",
  vacuous: "○",
};
