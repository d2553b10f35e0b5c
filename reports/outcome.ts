import type { Verdict } from "porcupine-ts";
import { verdictsWorstFirst } from "porcupine-ts/internal";

/** What a run amounts to. It decides the exit code, the test case in JUnit and CTRF, and how a campaign counts the run. */
export type RunEnding = Verdict | "interrupted" | "environment";

/** Worst first. An anomaly is never hidden by what went wrong afterwards. */
export const runOutcomes: readonly RunEnding[] = verdictsWorstFirst.flatMap((verdict) =>
  verdict === "invalid" ? [verdict, "interrupted", "environment"] : verdict,
);

export function runOutcome(run: {
  readonly verdict: Verdict;
  readonly interrupted: boolean;
  readonly environment: readonly string[];
}): RunEnding {
  if (run.verdict === "invalid") return "invalid";
  if (run.interrupted) return "interrupted";
  return run.environment.length > 0 ? "environment" : run.verdict;
}
