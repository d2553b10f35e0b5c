import type { Verdict } from "porcupine-ts";
import { mergeVerdicts } from "porcupine-ts/internal";
import { groupBy } from "../group-by.ts";
import { type RunEnding, runOutcome, runOutcomes } from "../outcome.ts";
import type { RunResult } from "../result.ts";
import type { Tally } from "../wording/rate.ts";
import type { ClaimDigest, Standing } from "./files/claim-digest.ts";
import type { RunDigest } from "./files/digest.ts";
import type { SearchProgress } from "./search-progress.ts";

/** The content of `campaign.json`: every planned run, whether or not it finished. */
export type CampaignResult = {
  readonly whitewater: 1;
  readonly name: string;
  /** ISO 8601. */
  readonly startedAt: string;
  readonly durationMs: number;
  /** The planned cells. Absent in files from earlier versions. */
  readonly planned?: readonly PlannedCell[];
  /** The values of each dimension, for each system that has `variants`. */
  readonly variants?: Readonly<Record<string, Readonly<Record<string, readonly string[]>>>>;
  /** The users' notes on findings when the campaign started. Absent if there was no findings file. */
  readonly notes?: Notes;
  /** The noted findings that do not fail the campaign. Absent if no baseline was given. */
  readonly baseline?: Notes;
  readonly runs: readonly CampaignRun[];
  /** Absent if the campaign has no canaries or has not run them yet. They are not included in `runs`. */
  readonly canaries?: readonly CanaryResult[];
  /** Absent if the campaign did not try to shrink a finding. The runs of these attempts are not included in `runs`. */
  readonly shrinks?: readonly ShrinkAttempt[];
  /** Present once a search has finished a boot of a real cluster. */
  readonly searches?: readonly SearchProgress[];
  /** The range that was chosen for `seeds: { count: N }`, in the form that `--seeds` accepts. */
  readonly seeds?: string;
  /** Set if the user listed the seeds, so that each must run. Absent in files from earlier versions. */
  readonly hasListedSeeds?: true;
  /** The campaign's `maxVacuous`, if its file sets one. */
  readonly maxVacuousPercent?: number;
  /** Set by `--allow-unreached`. */
  readonly allowsUnreached?: true;
  /** Why the campaign stopped before it used up its runs or its budget. */
  readonly stopped?: string;
  /** Set by `--shard`. */
  readonly shard?: Shard;
  /** Set by `merge`. */
  readonly merged?: MergedShards;
};

type Shard = {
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

/** Users' notes, by finding name: `known, ticket 123`, `fixed in v2.3`. */
export type Notes = Readonly<Record<string, string>>;

/** One cell of the matrix, with its planned number of runs. */
export type PlannedCell = CellName & { readonly runs: number };

/** Identifies a cell of the matrix, whose runs differ only in their seed. `subject` is the system under test. */
export type CellName = {
  readonly workload: string;
  readonly schedule: string;
  readonly subject: string;
  /** Id of the planted bug. */
  readonly bug: string | null;
  /** Set if the campaign runs the system in several images. Otherwise the system file's image is used. */
  readonly image?: string;
};

/** The subfolder in which a run that was repeated because of overload keeps its first attempt. */
export const firstAttemptFolder = "first-attempt";

export type CampaignRun = {
  readonly workload: string;
  readonly schedule: string;
  readonly seed: number;
  /** The value of each dimension, if the system file has `variants`. */
  readonly variant?: Readonly<Record<string, string>>;
  readonly verdict: Verdict;
  readonly sentence: string;
  /** Relative to the campaign's folder, or null if the run left no folder. */
  readonly runDir: string | null;
  readonly durationMs: number;
  readonly operations: RunResult["operations"];
  /** Why the run was skipped: the driver does not support its faults, or the budget was spent. */
  readonly skipped?: string;
  /** For a skipped run of an entry with its own seeds: whether it lists them. */
  readonly hasListedSeed?: boolean;
  /** Where the time of the run and of its earlier attempts went. Absent in files of earlier versions. */
  readonly spentMs?: SpentMs;
  /** The environment error that ended the run. */
  readonly environment?: string;
  /** The environment error of the first attempt. This record describes the second attempt. */
  readonly failedBefore?: string;
  /** Why the first attempt lacked the CPU for a verdict. This record describes the rerun. */
  readonly disturbedBefore?: string;
  /** That attempt was `unknown`, because the system missed a time limit during a stall. */
  readonly missedLimitBefore?: true;
  /** For an exploration: the faults that have held in this campaign or an earlier one, oldest first, and the other known faults. */
  readonly explored?: {
    readonly held: readonly string[];
    readonly open: readonly string[];
    /** The pairs and faults that have ever done damage. */
    readonly broken?: readonly string[];
    /** All of those held in this run. */
    readonly hasRetested?: true;
  };
  /** Set if an overloaded machine explains why the run is vacuous or unknown. */
  readonly overload?: true;
  /** Equal for runs that lack a verdict for the same reasons. Absent in files of earlier versions. */
  readonly reasonCode?: string;
  /** Absent for a run without a result. */
  readonly claims?: ClaimDigest;
  /** Only for `--json`: why a real cluster had no effective power loss. */
  readonly durabilityNotTested?: string;
  /** Only for `--json`: faults that never began, or why an invalid run would otherwise be vacuous. */
  readonly shortfall?: string;
  /** The live check stopped the run before the end of its schedule. Such a run is never `valid`. */
  readonly stoppedEarly?: true;
  /** The run was interrupted, and runs again when the campaign resumes. */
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

export const runStages = ["boots", "load", "recovery", "checks", "repeats"] as const;
export type SpentMs = Readonly<Partial<Record<(typeof runStages)[number], number>>>;

/** Reasons for skipping a run that are not about the run itself. Stored in run logs, so they must not change. */
export const skipReasons = { interrupted: "interrupted", budget: "the budget was spent" } as const;

/** Whether a skipped run could be made with more time, unlike one that the driver does not support. */
export function isPostponed({ skipped }: Pick<CampaignRun, "skipped">): boolean {
  return skipped === skipReasons.interrupted || skipped === skipReasons.budget;
}

/** A planted bug or weak system that a campaign must detect, with the runs that it took. */
export type CanaryResult = {
  /** The name in the campaign's `expect`. */
  readonly name: string;
  /** In order. Only the last run can have detected the canary. */
  readonly runs: readonly CampaignRun[];
};

/** A campaign's attempt to shrink a finding. It has either `shrunk` or `error`. */
export type ShrinkAttempt = {
  readonly finding: string;
  /** The failed run, relative to the campaign's folder. It may belong to an earlier campaign. Null if the folder is lost. */
  readonly runDir: string | null;
  readonly durationMs: number;
  readonly shrunk?: ShrunkTest;
  readonly error?: string;
};

export type ShrunkTest = {
  /** Sentences on what remains of the test, and how often it fails. */
  readonly summary: string;
  /** The remaining faults, in plain words. */
  readonly steps: readonly string[];
  /** The shrunk run, relative to the failed one. Default: `shrunk`. */
  readonly folder?: string;
  /** False if the time ran out first. */
  readonly isMinimal: boolean;
  /** The number of injected faults. Absent in files of earlier versions. */
  readonly faults?: { readonly before: number; readonly after: number };
  /** New runs of the finished test, without those that found or chose it. Absent in the simulator, and in files of earlier versions. */
  readonly rate?: Tally;
};

/** Any finding counts as catching the canary. */
export function isCaught({ runs }: CanaryResult): boolean {
  return runs.some(({ verdict }) => verdict === "invalid");
}

/** How a run is counted. */
export type Outcome = RunEnding | "skipped";

/** Worst first. */
export const outcomes: readonly Outcome[] = [...runOutcomes, "skipped"];

export function outcomeOf(run: CampaignRun): Outcome {
  if (run.skipped !== undefined) return "skipped";
  const { verdict, interrupted = false, environment = [] } = run;
  return runOutcome({ verdict, interrupted, environment: [environment].flat() });
}

export const defaultMaxVacuousPercent = 20;

/** Whether so many runs of a campaign or a sweep proved nothing that it has not tested enough. */
export function isOverVacuousShare(
  runs: Record<"vacuous" | "total", number>,
  maxPercent: number,
): boolean {
  return runs.vacuous * 100 > maxPercent * runs.total;
}

/** The runs that proved nothing, and whether the campaign can pass with them. */
export type VacuousRuns = {
  readonly runs: readonly CampaignRun[];
  /** The first run of each matrix cell in which every run was vacuous. */
  readonly cells: readonly CampaignRun[];
  readonly maxPercent: number;
  readonly isOverShare: boolean;
  readonly isTolerated: boolean;
};

/** Identifies a run's cell. All parts of an exploration count as one cell, because one part may get only impossible trials. */
function keyOf({ workload, schedule, subject, bug, image, explored }: CampaignRun): string {
  return JSON.stringify([workload, explored ? null : schedule, subject, bug, image]);
}

/** The skipped runs that a pass needs: each listed seed, and with random seeds, one run of each cell. */
export function owedRuns({ runs, hasListedSeeds }: Evidence): CampaignRun[] {
  const seen = new Set(runs.filter(({ skipped }) => skipped === undefined).map(keyOf));
  const isFirst = (run: CampaignRun) => !seen.has(keyOf(run)) && seen.add(keyOf(run));
  return runs.filter(
    (run) => run.skipped !== undefined && ((run.hasListedSeed ?? hasListedSeeds) || isFirst(run)),
  );
}

export function vacuousRuns(
  result: Pick<CampaignResult, "runs" | "maxVacuousPercent">,
): VacuousRuns {
  const { maxVacuousPercent: maxPercent = defaultMaxVacuousPercent } = result;
  const done = result.runs.filter((run) => run.skipped === undefined);
  const runs = done.filter((run) => outcomeOf(run) === "vacuous");
  const seen = new Set(done.filter((run) => outcomeOf(run) !== "vacuous").map(keyOf));
  const cells = runs.filter((run) => !seen.has(keyOf(run)) && seen.add(keyOf(run)));
  const isOverShare = isOverVacuousShare({ vacuous: runs.length, total: done.length }, maxPercent);
  const isTolerated = cells.length === 0 && !isOverShare;
  return { runs, cells, maxPercent, isOverShare, isTolerated };
}

/** What a campaign's verdict depends on. */
export type Evidence = Pick<
  CampaignResult,
  | "runs"
  | "canaries"
  | "maxVacuousPercent"
  | "stopped"
  | "merged"
  | "hasListedSeeds"
  | "shard"
  | "allowsUnreached"
>;

/** The claims that some run of a system had to test, such as a declared state, and that none did. Each image counts by itself. */
export function unreachedClaims({
  runs,
}: Pick<Evidence, "runs">): { run: CampaignRun; id: string }[] {
  return groupBy(runs, ({ subject, image }) => `${subject} ${image}`).flatMap((own) => {
    const idsOf = (standing: Standing) =>
      new Set(own.flatMap((run) => run.claims?.ids[standing] ?? []));
    const held = idsOf("held");
    return [...idsOf("owed")].flatMap((id) => (held.has(id) ? [] : { run: own[0], id }));
  });
}

/** Whether such a claim keeps the campaign from passing. Another shard may have tested it, so a shard leaves that to `merge`. */
export function isUnreached(result: Evidence): boolean {
  return !result.shard && !result.allowsUnreached && unreachedClaims(result).length > 0;
}

/**
 * The worst verdict of the finished runs, ignoring tolerated vacuous runs, or `vacuous` if no run finished. After a missed
 * canary only an anomaly counts, because other bugs may have been missed too. A campaign that stopped early, or lacks a shard,
 * a cell, a listed seed or a declared state, is never `valid`.
 */
export function campaignVerdict(result: Evidence): Verdict {
  const { runs, canaries, stopped, merged } = result;
  const { isTolerated } = vacuousRuns(result);
  const verdicts = runs.map(outcomeOf).flatMap((outcome): Verdict[] => {
    if (outcome === "skipped" || (outcome === "vacuous" && isTolerated)) return [];
    if (outcome === "interrupted") return ["vacuous"];
    return [outcome === "environment" ? "unknown" : outcome];
  });
  const lacking = [...(merged?.missing ?? []), ...(merged?.unfinished ?? []), ...owedRuns(result)];
  if (stopped !== undefined || lacking.length > 0 || isUnreached(result)) verdicts.push("vacuous");
  const worst = mergeVerdicts(verdicts);
  return worst !== "invalid" && canaries?.every(isCaught) === false ? "vacuous" : worst;
}
