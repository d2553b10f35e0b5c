import { mergeVerdicts, type Verdict } from "porcupine-ts";
import type { RunResult } from "../result.ts";
import type { RunDigest } from "./files/digest.ts";

/** What a campaign leaves: every run that was planned, done or not. `campaign.json`. */
export type CampaignResult = {
  readonly whitewater: 1;
  readonly name: string;
  /** ISO 8601. */
  readonly startedAt: string;
  readonly durationMs: number;
  /** What was to run; absent in files of earlier versions. */
  readonly planned?: readonly PlannedCell[];
  /** What people had noted of findings when it began; absent where there was no such file. */
  readonly notes?: Notes;
  /** Those of them that are no reason to fail; absent where none was named. */
  readonly baseline?: Notes;
  readonly runs: readonly CampaignRun[];
  /** Absent where the campaign has none, and until they were run. They are no part of `runs`. */
  readonly canaries?: readonly CanaryResult[];
  /** The range that was chosen for `seeds: { count: N }`, in the form that `--seeds` accepts. */
  readonly seeds?: string;
  /** The campaign's `maxVacuous`, if its file sets one. */
  readonly maxVacuousPercent?: number;
  /** Why the campaign ended before its runs or its budget did. */
  readonly stopped?: string;
  /** Set by `--shard`. */
  readonly shard?: Shard;
  /** Set by `merge`. */
  readonly merged?: MergedShards;
};

export type Shard = {
  /** From 1 to `count`. */
  readonly index: number;
  readonly count: number;
  /** Equal for all shards of one campaign. */
  readonly fingerprint: string;
};

export type MergedShards = Omit<Shard, "index"> & {
  /** Indexes of the shards that were not given. */
  readonly missing: readonly number[];
  /** Indexes of the shards that stopped early or were killed. */
  readonly unfinished: readonly number[];
};

/** What people noted, by the name of the finding: `known, ticket 123`, `mended in v2.3`. */
export type Notes = Readonly<Record<string, string>>;

/** One cell of the matrix, and how many runs it was to have. */
export type PlannedCell = CellName & { readonly runs: number };

/** What a cell of the matrix is called. */
export type CellName = {
  readonly workload: string;
  readonly schedule: string;
  readonly subject: string;
  /** Id of the planted bug. */
  readonly bug: string | null;
  /** Of a system that the campaign runs in several; absent: the one that its file names. */
  readonly image?: string;
};

export type CampaignRun = {
  readonly workload: string;
  readonly schedule: string;
  readonly seed: number;
  readonly verdict: Verdict;
  readonly sentence: string;
  /** Relative to the campaign's folder; null when the run left none. */
  readonly runDir: string | null;
  readonly durationMs: number;
  readonly operations: RunResult["operations"];
  /** Why it was not run: the driver cannot do its faults, or the budget was spent. */
  readonly skipped?: string;
  /** Why the environment failed it. */
  readonly environment?: string;
  /** Why the environment failed it the first time: this is what came of the second one. */
  readonly failedBefore?: string;
  /** Why it had no verdict beside other runs, on a machine with too few cores for all: this came of it alone. */
  readonly disturbedBefore?: string;
  /** It was ended before its time, and is played again when the campaign goes on. */
  readonly interrupted?: true;
  // Absent in files of earlier versions.
  readonly subject?: string;
  readonly driver?: string;
  /** Id of the planted bug. */
  readonly bug?: string | null;
  readonly image?: string;
  /** ISO 8601. */
  readonly startedAt?: string;
  /** Absent for a run that left nothing to read. */
  readonly digest?: RunDigest;
};

/** A planted bug or a weak system that a campaign was to find, with the runs that it took. */
export type CanaryResult = {
  /** As the campaign's `expect` calls it. */
  readonly name: string;
  /** In their order. The last one found it, or none did. */
  readonly runs: readonly CampaignRun[];
};

/** Something was found in it: what, does not matter. */
export function isCaught({ runs }: CanaryResult): boolean {
  return runs.some(({ verdict }) => verdict === "invalid");
}

/** What a run counts as; a found anomaly is never hidden by what happened beside it. */
export type Outcome = Verdict | "environment" | "skipped";

/** Worst first. */
export const outcomes: readonly Outcome[] = [
  "invalid",
  "environment",
  "unknown",
  "vacuous",
  "valid",
  "skipped",
];

export function outcomeOf(run: CampaignRun): Outcome {
  if (run.skipped !== undefined) return "skipped";
  if (run.verdict === "invalid") return "invalid";
  return run.environment === undefined ? run.verdict : "environment";
}

export const defaultMaxVacuousPercent = 20;

/** The runs that proved nothing, and whether the campaign can pass with them. */
export type VacuousRuns = {
  readonly runs: readonly CampaignRun[];
  /** The first run of each matrix cell in which every run was vacuous. */
  readonly cells: readonly CampaignRun[];
  /** All runs that were not skipped. */
  readonly total: number;
  readonly maxPercent: number;
  readonly isOverShare: boolean;
  readonly isTolerated: boolean;
};

export function vacuousRuns(
  result: Pick<CampaignResult, "runs" | "maxVacuousPercent">,
): VacuousRuns {
  const { maxVacuousPercent: maxPercent = defaultMaxVacuousPercent } = result;
  const done = result.runs.filter((run) => run.skipped === undefined);
  const runs = done.filter((run) => outcomeOf(run) === "vacuous");
  const keyOf = ({ workload, schedule, subject, bug, image }: CampaignRun): string =>
    JSON.stringify([workload, schedule, subject, bug, image]);
  const seen = new Set(done.filter((run) => outcomeOf(run) !== "vacuous").map(keyOf));
  const cells = runs.filter((run) => !seen.has(keyOf(run)) && seen.add(keyOf(run)));
  const isOverShare = runs.length * 100 > maxPercent * done.length;
  const isTolerated = cells.length === 0 && !isOverShare;
  return { runs, cells, total: done.length, maxPercent, isOverShare, isTolerated };
}

/** What a campaign's verdict depends on. */
export type Evidence = Pick<
  CampaignResult,
  "runs" | "canaries" | "maxVacuousPercent" | "stopped" | "merged"
>;

/**
 * The worst verdict of the runs that were done, except for tolerated vacuous runs; `vacuous` when none was done.
 * With a canary missed nothing but an anomaly counts: what else there was may have been missed as well.
 * A campaign that stopped early or lacks a shard is never `valid`.
 */
export function campaignVerdict(result: Evidence): Verdict {
  const { runs, canaries, stopped, merged } = result;
  const { isTolerated } = vacuousRuns(result);
  const verdicts = runs.map(outcomeOf).flatMap((outcome): Verdict[] => {
    if (outcome === "skipped" || (outcome === "vacuous" && isTolerated)) return [];
    return [outcome === "environment" ? "unknown" : outcome];
  });
  const lacking = [...(merged?.missing ?? []), ...(merged?.unfinished ?? [])];
  if (stopped !== undefined || lacking.length > 0) verdicts.push("vacuous");
  const worst = mergeVerdicts(verdicts);
  return worst !== "invalid" && canaries?.every(isCaught) === false ? "vacuous" : worst;
}
