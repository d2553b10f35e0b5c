import type { RunResult } from "../../../reports/result.ts";

/** The verdict of a recorded run, with its reasons. */
export type Judged = Pick<
  RunResult,
  | "verdict"
  | "sentence"
  | "operations"
  | "arrivals"
  | "droppedArrivals"
  | "faults"
  | "exercised"
  | "vacuous"
  | "unpromisedFaults"
  | "notJudged"
  | "checks"
  | "environment"
>;
