import type { Verdict } from "porcupine-ts";
import { driverTraits } from "../drivers.ts";
import { groupBy } from "../group-by.ts";
import type { ClusterAccess } from "../result.ts";
import {
  type CampaignResult,
  type CampaignRun,
  type CellName,
  campaignVerdict,
  isCaught,
  outcomeOf,
  type ShrinkAttempt,
} from "./campaign.ts";
import {
  addCounts,
  cellKey,
  cellName,
  cellsOf,
  countOutcomes,
  type OutcomeCounts,
} from "./cells.ts";
import { heldClaims } from "./claim-tallies.ts";
import type { RunDigest } from "./files/digest.ts";
import type { Symptom } from "./findings/name-finding.ts";
import { type Medians, mediansOf, wasExecuted } from "./run-figures.ts";
import { paceOf, totalMs } from "./spent-time.ts";

/** The summary of one campaign, for comparison with other campaigns of the same name. */
export type CampaignSummary = {
  /** The folder's URL relative to the page, ending in a slash. Empty for the page's own folder, and null if deleted. */
  readonly base: string | null;
  /** ISO 8601. */
  readonly startedAt: string;
  readonly durationMs: number;
  /** A canary was missed, so the campaign's results prove little. */
  readonly isBlind?: true;
  /** Absent in files of earlier versions. */
  readonly verdict?: Verdict;
  readonly counts: OutcomeCounts;
  readonly cells: readonly {
    readonly name: CellName;
    readonly counts: OutcomeCounts;
    /** Absent in files of earlier versions. */
    readonly medians?: Medians;
    /** The valid explorations that did not reach all pairs. Earlier versions also count interrupted runs as valid. */
    readonly shortened?: number;
    /** The mean time of a run. Absent in files of earlier versions. */
    readonly pace?: { readonly driver: string; readonly runMs: number };
  }[];
  /** The mean number of parallel runs, and the time for the canaries. Absent in files of earlier versions. */
  readonly pace?: { readonly jobs: number; readonly canariesMs: number } | undefined;
  /** The invalid runs, grouped by cell and symptoms. Findings are derived from them. */
  readonly sightings: readonly Occurrence[];
  /** By system, the ids of the claims that held. Absent in files of earlier versions. */
  readonly held?: Readonly<Record<string, readonly string[]>>;
  readonly shrinks?: readonly ShrinkAttempt[];
  /** The tested version as its runs report it, or null if no run does. */
  readonly version: string | null;
};

/** Runs of one cell with the same symptoms, represented by the first of them. */
export type Occurrence = {
  readonly cell: CellName;
  readonly symptoms: readonly Symptom[];
  readonly count: number;
  readonly seed: number;
  readonly runDir: string | null;
  readonly sentence: string;
  /** What this run tested. Absent in files of earlier versions. */
  readonly version?: string | null;
  /** A system file ran in Docker, so `bisect` can try other images. */
  readonly hasImage?: true;
  readonly access?: ClusterAccess;
};

const sentenceCharactersMax = 300;

/** A cell is a set of runs that differ only in their seed. Pass an empty `base` for the campaign of the page itself. */
export function summaryOf(result: CampaignResult, base: string): CampaignSummary {
  const { runs } = result;
  return {
    base,
    startedAt: result.startedAt,
    durationMs: result.durationMs,
    ...(result.canaries?.every(isCaught) === false ? { isBlind: true as const } : {}),
    verdict: campaignVerdict(result),
    counts: countOutcomes(runs),
    cells: cellsOf(runs).map(({ name, counts, runs: own }) => {
      const shortened = own.filter(
        (run) =>
          outcomeOf(run) === "valid" && run.digest?.isShortened && !run.explored?.hasRetested,
      ).length;
      const timed = own.filter((run) => run.spentMs !== undefined && wasExecuted(run));
      const runMs = Math.round(timed.reduce((sum, run) => sum + totalMs(run), 0) / timed.length);
      const pace = timed[0]?.driver && { pace: { driver: timed[0].driver, runMs } };
      return {
        name,
        counts,
        medians: mediansOf(own),
        ...(shortened > 0 && { shortened }),
        ...pace,
      };
    }),
    pace: paceOf(result),
    sightings: occurrencesOf(runs),
    held: heldClaims(result),
    ...(result.shrinks && { shrinks: result.shrinks }),
    version: versionOf(runs.find(({ digest }) => digest !== undefined)?.digest),
  };
}

/** The runs that count as evidence against a finding. A shortened run may have ended before the fault that causes it. */
export function cleanRuns({ counts, shortened = 0 }: CampaignSummary["cells"][number]): number {
  return (counts.valid ?? 0) - shortened;
}

function occurrencesOf(runs: readonly CampaignRun[]): Occurrence[] {
  const alike = new Map<string, Occurrence>();
  // Each further cause that a run found counts as if a run of its own had found it.
  const causes = runs
    .filter((run) => outcomeOf(run) === "invalid")
    .flatMap((run) =>
      groupBy(run.digest?.symptoms ?? [], ({ further = "" }) => further).map((symptoms) => ({
        run,
        symptoms,
      })),
    );
  for (const { run, symptoms } of causes) {
    const cell = cellName(run);
    const { seed, runDir } = run;
    const sentence = (symptoms[0].further ?? run.sentence).slice(0, sentenceCharactersMax);
    // All causes of a run are represented by the same run, so that `seenIn` can count that run once.
    const all = run.digest?.symptoms.map(({ sentence: _, ...one }) => one);
    const key = JSON.stringify([cell, all, symptoms[0].further]);
    const access = run.digest?.access;
    const hasImage = run.digest?.provenance["system"] !== undefined;
    const first = { cell, symptoms, seed, runDir, sentence, version: testedVersion(run) };
    const before = alike.get(key) ?? {
      ...first,
      ...(hasImage && { hasImage }),
      ...(access && { access }),
      count: 0,
    };
    alike.set(key, { ...before, count: before.count + 1 });
  }
  return [...alike.values()];
}

/** `7.0.15, redis:7 sha256:0123456789ab`: the output of the system's `version` command, and its image or program. */
function testedVersion({ digest, driver }: CampaignRun): string | null {
  const { version, system, program, whitewater, commit } = digest?.provenance ?? {};
  const known = [version?.trim().split("\n", 1)[0]?.slice(0, 100), system ?? program];
  const tested = known.filter(Boolean).join(", ");
  if (tested !== "") return tested.replaceAll(/(sha256:\w{12})\w+/g, "$1");
  // Whitewater's version identifies a built-in system, but says nothing about an existing cluster.
  const own = commit === "not a git checkout" ? whitewater : commit;
  return own === undefined || driverTraits(driver).borrowsNodes ? null : `Whitewater ${own}`;
}

/** The system's image or program, or failing that the Whitewater commit. */
function versionOf(digest: RunDigest | undefined): string | null {
  const { system, program, commit } = digest?.provenance ?? {};
  return system ?? program ?? (commit === undefined ? null : `Whitewater ${commit}`);
}

/** The counts of each cell across all campaigns (`nights`), by `cellKey`. */
export function cellsOverCampaigns(nights: readonly CampaignSummary[]): Map<string, OverCampaigns> {
  const all = nights.flatMap(({ cells }) => cells);
  return new Map(
    groupBy(all, ({ name }) => cellKey(name)).map((same) => {
      const [{ name }] = same;
      const counts = same.map((cell) => cell.counts).reduce(addCounts, {});
      return [cellKey(name), { name, key: cellKey(name), counts, nights: same.length }];
    }),
  );
}

export type OverCampaigns = {
  readonly name: CellName;
  readonly key: string;
  readonly counts: OutcomeCounts;
  /** The number of campaigns that had the cell. */
  readonly nights: number;
};
