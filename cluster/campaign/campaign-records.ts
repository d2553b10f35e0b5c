import { messageOf } from "porcupine-ts/internal";
import type {
  CampaignRun,
  CellName,
  PlannedCell,
  SpentMs,
} from "../../reports/campaign/campaign.ts";
import { cellKey } from "../../reports/campaign/cells.ts";
import { claimDigest } from "../../reports/campaign/files/claim-digest.ts";
import { totalMs } from "../../reports/campaign/spent-time.ts";
import { isMissing, type SettledClaim } from "../../reports/claims/claim.ts";
import { claimsOf } from "../../reports/claims/claims-of.ts";
import { driverTraits } from "../../reports/drivers.ts";
import { groupBy } from "../../reports/group-by.ts";
import { runOutcome } from "../../reports/outcome.ts";
import type { RunResult } from "../../reports/result.ts";
import {
  type CampaignRun as Cell,
  hasListedSeed,
} from "../../workloads/src/reader/expand-matrix.ts";
import type { Campaign } from "../../workloads/src/reader/load-campaign.ts";
import { effectiveVariant } from "../interfaces/variants.ts";
import { codeOf } from "../run/execute/error-kind.ts";
import { isOfService } from "../run/verdict/checks/availability.ts";
import { exploredAfter } from "./explored-calls.ts";

// Builds the entries of a campaign's run log. A `Cell` is one planned run with its seed. Its `CellName` leaves out the seed.

/** The campaign's record of a run that has a result. */
export function finishedRun(cell: Cell, driver: string, result: RunResult): CampaignRun {
  const { verdict, sentence, durationMs, operations, environment, startedAt } = result;
  const { durabilityNotTested, stoppedEarly } = result.exercised ?? {};
  const shortfall = stoppedEarly ? undefined : shortfallOf(result);
  const claims = claimsOf(result);
  return {
    ...emptyRun(cell, driver),
    verdict,
    sentence,
    durationMs,
    operations,
    startedAt,
    spentMs: stagesOf(result),
    claims: claimDigest(claims),
    ...(cell.isExploration && { explored: exploredAfter(cell, result) }),
    ...(runOutcome(result) !== "valid" && { reasonCode: reasonCodeOf(result, claims) }),
    ...(environment.length === 0 ? {} : { environment: environment.join("; ") }),
    ...(durabilityNotTested !== undefined && { durabilityNotTested }),
    ...(shortfall !== undefined && { shortfall }),
    ...(stoppedEarly && { stoppedEarly: true as const }),
    ...(result.overload?.isCause && { overload: true as const }),
    ...(result.interrupted ? { interrupted: true as const } : {}),
  };
}

/** Empty in the simulator, whose times are virtual. */
function stagesOf({ driver, durationMs, loadMs = 0, faults }: RunResult): SpentMs {
  if (driverTraits(driver).isDeterministic) return {};
  const healsMs = faults.flatMap(({ healedAt }) => (healedAt === null ? [] : healedAt / 1e6));
  const load = Math.round(Math.min(loadMs, Math.max(0, ...healsMs) || loadMs));
  return { boots: Math.max(0, durationMs - loadMs), load, recovery: loadMs - load };
}

/** Assigns the rest of the time that the run took. A simulation is its own load. */
export function withElapsed(run: CampaignRun, elapsedMs: number): CampaignRun {
  const rest = driverTraits(run.driver).isDeterministic ? "load" : "checks";
  const restMs = Math.max(0, Math.round(elapsedMs - totalMs(run)));
  return { ...run, spentMs: { ...run.spentMs, [rest]: restMs } };
}

/** Adds the time of an attempt that `run` replaces. */
export function afterAttempt(first: CampaignRun, run: CampaignRun): CampaignRun {
  const repeats = (run.spentMs?.repeats ?? 0) + (totalMs(first) || first.durationMs);
  return { ...run, spentMs: { ...run.spentMs, repeats } };
}

function reasonCodeOf(result: RunResult, claims: readonly SettledClaim[]): string {
  const outcome = runOutcome(result);
  const codes = claims.flatMap((claim) => {
    if (outcome === "unknown") return claim.status === "undecided" ? claim.id : [];
    return outcome === "vacuous" && claim.status === "untested" && isMissing(claim)
      ? claim.code
      : [];
  });
  return [...new Set(codes)].sort().join(" ") || outcome;
}

function shortfallOf({ verdict, vacuous, faults }: RunResult): string | undefined {
  if (verdict === "invalid" && vacuous.length > 0) return vacuous[0];
  const late = faults.flatMap(({ id, skipCode }) => (skipCode === undefined ? [] : id));
  return late.length === 0
    ? undefined
    : `the load had no time left for ${late.join(", ")}. Set a longer \`duration\``;
}

/**
 * Whether a campaign repeats the run because of overload. A rerun replaces the verdict, so every check of its data must have
 * reached a verdict. An environment failure has had its own retry.
 */
export function isDisturbed({ overload, environment, digest }: CampaignRun): boolean {
  const undecided = digest?.checks.filter(({ verdict }) => verdict === "unknown");
  return overload === true && environment === undefined && undecided?.every(isOfService) === true;
}

/** The record of a run that never started, with the reason. */
export function skippedRun(cell: Cell, driver: string, reason: string): CampaignRun {
  const listed = cell.own?.seeds !== undefined && { hasListedSeed: hasListedSeed(cell) };
  return { ...emptyRun(cell, driver), ...listed, skipped: reason };
}

/** A run that ended without a result. */
export function failedRun(
  cell: Cell,
  driver: string,
  { error, durationMs }: { readonly error: unknown; readonly durationMs: number },
): CampaignRun {
  const [reason, reasonCode] = [messageOf(error), codeOf(error)];
  return {
    ...emptyRun(cell, driver),
    durationMs,
    spentMs: { boots: durationMs },
    sentence: reason,
    environment: reason,
    reasonCode,
  };
}

function emptyRun(cell: Cell, driver: string): CampaignRun {
  return {
    ...cellNameOf(cell),
    driver,
    seed: cell.seed,
    ...(cell.variant && { variant: effectiveVariant(cell.variant, cell.workload.nodes) }),
    verdict: "unknown",
    sentence: "",
    runDir: null,
    durationMs: 0,
    operations: { ok: 0, fail: 0, info: 0 },
  };
}

/** The matrix cell that a run belongs to: everything except its seed. */
export function cellNameOf({ name, workload, schedule, bug, image }: Cell): CellName {
  const own = { workload: name, schedule, subject: workload.subject, bug };
  return image === undefined ? own : { ...own, image: image.name };
}

/**
 * Equal for runs that differ only in their build (planted bug or image). Such runs are compared, so they run back to back on
 * one machine.
 */
export function pairKey(cell: Cell): string {
  const { workload, schedule, subject } = cellNameOf(cell);
  return JSON.stringify([workload, schedule, subject, cell.seed]);
}

/** Identifies a run in the terminal: `kv  system=raft-kv  schedule=own  seed=1  bug=M28`. */
export function runLabel(
  { workload, subject, schedule, bug, image }: CellName,
  seed: number,
  variant: Cell["variant"] = {},
): string {
  const fields = [
    ...Object.entries({ system: subject, schedule, seed, bug, image }),
    ...Object.entries(variant),
  ];
  return [
    workload,
    ...fields.flatMap(([name, value]) => (value == null ? [] : `${name}=${value}`)),
  ].join("  ");
}

/** The name of a run's folder and job. */
export function titleOf({ name, workload, schedule, bug, image, seed }: Cell): string {
  const builds = [bug ?? [], image?.name ?? []].flat();
  return [name, workload.subject, schedule, ...builds, seed].join(" ");
}

/** A unique folder name for each run, derived from its title and limited to plain characters. */
export function runFolders(cells: readonly Cell[]): string[] {
  const taken = new Set<string>();
  return cells.map((cell) => {
    const title = titleOf(cell)
      .replaceAll(/[^\w.]+/g, "-")
      .replace(/^[.-]+/, "");
    let folder = title;
    for (let count = 2; taken.has(folder); count++) folder = `${title}-${count}`;
    taken.add(folder);
    return folder;
  });
}

/** Whether a recorded path can be one of `runFolders`. Any other comes from a damaged file, and is never written or removed. */
export function isRunFolder(runDir: string | null): runDir is string {
  return /^runs\/\w[\w.-]*$/.test(runDir ?? "");
}

/** The runs of the matrix, and then those of the canaries. */
export function cellsOf({ runs, canaries }: Campaign): Cell[] {
  return [...runs, ...canaries.flatMap((canary) => canary.runs)];
}

export function plannedCells(cells: readonly Cell[]): PlannedCell[] {
  return groupBy(cells.map(cellNameOf), cellKey).map((same) => ({ ...same[0], runs: same.length }));
}
