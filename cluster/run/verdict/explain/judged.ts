import type { RunResult } from "../../../../reports/result.ts";

/** The verdict of a recorded run, with its reasons. */
export type Judged = Pick<
  RunResult,
  | "verdict"
  | "sentence"
  | "operations"
  | "writes"
  | "arrivals"
  | "droppedArrivals"
  | "warmUpMs"
  | "fittedRate"
  | "faults"
  | "exercised"
  | "claims"
  | "vacuous"
  | "unpromisedFaults"
  | "notJudged"
  | "checkedUntilNs"
  | "checks"
  | "environment"
  | "overload"
  | "emptied"
> & {
  /** A stable code for each reason in `vacuous`, in the same order. Sweeps group runs by it. */
  readonly vacuousCodes?: readonly string[];
};
