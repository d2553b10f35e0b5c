import type { Op } from "porcupine-ts";
import type { CheckedLog } from "porcupine-ts/internal";
import { type Expectations, expectationsOf } from "../../../nemesis/verdict/survivable.ts";
import type { CheckerResult } from "../../../reports/result.ts";
import type { CheckSpec, Workload } from "../../../workloads/src/workload.ts";
import type { Exit } from "../../interfaces/exits.ts";
import type { Moment } from "../../interfaces/trace-check.ts";
import type { Load } from "../run-request.ts";
import type { SourcedRecord } from "./checks/check-assertions.ts";
import { Timeline } from "./evidence/timeline.ts";
import type { RunTerms } from "./run-terms.ts";

/** A simulation has everything in memory, and never returns a promise. */
export type Results = readonly CheckerResult[] | Promise<readonly CheckerResult[]>;

/** What a run left behind. A check is left out if the evidence that it needs is absent. */
export type RunEvidence = RunTerms & {
  readonly workload: Workload;
  readonly load: Load;
  readonly isInterrupted?: boolean;
  /** Set if the end of the history is missing. Only findings that no later operation can undo count then. */
  readonly isPrefix?: boolean;
  /** Why the cluster never came up, although no fault had been injected. */
  readonly bootFailure?: string;
  /** The results, if the thread that holds the other evidence has already run the checks. */
  readonly checks?: readonly CheckerResult[];
  /** Runs the workload's checks within the caller's limits of time or steps. */
  readonly checkHistory?: (checks: readonly CheckSpec[], ops: readonly Op[]) => Results;
  /** These check the nodes' traces. They keep more of a trace around the `moments`. */
  readonly checkInvariants?: (moments: readonly Moment[], safeUntilNs: number) => Results;
  readonly checkProtocol?: (moments: readonly Moment[]) => Results;
  readonly logs?: (safeUntilNs: number) => CheckedLog[];
  /** The end of each node's log. */
  readonly logTails?: () => Promise<Readonly<Record<string, string>>>;
  /** Exits in addition to those in `load`: those of simulated nodes, and of programs that are no nodes. */
  readonly crashes?: readonly Exit[];
  readonly assertions?: readonly SourcedRecord[];
};

/** The part of a run that is checked. It ends when nodes have lost more data than the system promises to survive. */
export type CheckedRange = Expectations &
  Pick<Load, "ops" | "records"> & { readonly isWhole: boolean; readonly timeline: Timeline };

export function checkedRange(
  { topology, survivesDataLoss }: RunTerms,
  { ops, records }: Pick<Load, "ops" | "records">,
): CheckedRange {
  const expected = expectationsOf(topology, records, survivesDataLoss);
  const { safeUntilNs } = expected;
  const isWhole = safeUntilNs === Number.POSITIVE_INFINITY;
  const range = {
    ops: isWhole ? ops : ops.filter(({ time }) => time < safeUntilNs),
    records: records.filter(({ injectedAt }) => (injectedAt ?? 0) < safeUntilNs),
  };
  const timeline = new Timeline(range.ops, range.records, topology);
  return { ...expected, ...range, isWhole, timeline };
}
