import type { Verdict } from "porcupine-ts";
import type { Outcome } from "../campaign/campaign.ts";

/** A symbol for each verdict, so that none is identified by colour alone. */
export const verdictMarks: Readonly<Record<Verdict, string>> = {
  valid: "✓",
  invalid: "✕",
  unknown: "?",
  vacuous: "○",
};

export const outcomeMarks: Readonly<Record<Outcome, string>> = {
  ...verdictMarks,
  interrupted: "■",
  environment: "!",
  // A dash before a count would read as a minus sign.
  skipped: "⊘",
};
