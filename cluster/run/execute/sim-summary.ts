import type { Verdict } from "porcupine-ts";
import type { RoleTurns } from "../../../reports/campaign/coverage.ts";
import type { EventCoverage } from "../../../reports/campaign/event-coverage.ts";
import type { FaultCounts } from "../../../reports/campaign/fault-counts.ts";
import type { HistoryFigures } from "../../../reports/campaign/history-figures.ts";
import type { RunResult } from "../../../reports/result.ts";
import type { Judged } from "../verdict/explain/judged.ts";
import type { AnomalyTimes } from "./anomaly-times.ts";

/** The result of a simulation that wrote no files, as plain JSON. */
export type SimSummary = {
  readonly seed: number;
  readonly verdict: Verdict;
  readonly sentence: string;
  /** The checkers that reported `invalid`, in order. */
  readonly caughtBy: readonly string[];
  /** The reasons why the run proved nothing, each with a stable code. Empty if it is not vacuous. */
  readonly vacuous: readonly { readonly code: string; readonly reason: string }[];
  readonly stats: Readonly<Record<"virtualNs" | "events" | "okOps" | "elections", number>>;
  /** The number of operations whose outcomes were checked. */
  readonly opsChecked: number;
  readonly faults: FaultCounts;
  readonly events: EventCoverage;
  /** Wall-clock milliseconds for the simulation with its invariant checks, and for the history checks. */
  readonly simulationMs: number;
  readonly checkMs: number;
  /** Present on request. A sweep keeps millions of summaries, and cannot afford these. */
  readonly details?: SimDetails;
};

/** What a campaign and the shrinker need from a run in place of its files. */
export type SimDetails = Pick<RunResult, "nodes" | "durationMs" | "provenance"> & {
  readonly judged: Judged;
  readonly figures: HistoryFigures;
  readonly turns: RoleTurns;
  /** The time of the first operation. A simulated run's clock starts earlier, at the boot. */
  readonly loadStartNs: number;
  /** For each anomaly of `judged.checks`, in order. */
  readonly anomalyTimes: readonly AnomalyTimes[];
};

/** `error`: the run ended with an internal error, or differed from its repetition. */
export type SeedResult = SimSummary | { readonly seed: number; readonly error: string };

export type SimOptions = {
  /** Which runs are repeated twice and compared. Default: none. */
  readonly repeats?: "failures" | "all";
  readonly hasDetails?: boolean;
};

export function failedCheckers(checks: RunResult["checks"]): string[] {
  return checks.filter(({ verdict }) => verdict === "invalid").map(({ checker }) => checker);
}
