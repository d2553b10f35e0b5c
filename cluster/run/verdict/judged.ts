import type { RunResult } from "../../../reports/result.ts";

/** What a recorded run is worth, and why. */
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
