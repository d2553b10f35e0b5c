import { isDeepStrictEqual } from "node:util";
import type { PlannedCell } from "../../reports/campaign/campaign.ts";
import type { CampaignSummary } from "../../reports/campaign/campaign-summary.ts";
import { cellKey } from "../../reports/campaign/cells.ts";
import { formatVariant } from "../../reports/wording/variant.ts";
import {
  type CampaignRun as Cell,
  hasListedSeed,
} from "../../workloads/src/reader/expand-matrix.ts";
import type { Campaign } from "../../workloads/src/reader/load-campaign.ts";
import type { Canary } from "../../workloads/src/reader/take-canaries.ts";
import { bootLoadMsMin } from "../../workloads/src/search/episodes/draw-boot.ts";
import { hostedOf } from "../interfaces/deployment.ts";
import { InputError } from "../interfaces/errors.ts";
import { planRun, type Registries, type RunPlan } from "../run/planning/plan-run.ts";
import type { PlanFlags } from "../run/planning/repeat-command.ts";
import type { AnyDriver } from "../run/run-request.ts";
import { cellNameOf } from "./campaign-records.ts";
import { withTimeShare } from "./explorations.ts";

/** The settings that all runs of a campaign share. */
export type CampaignRunOptions = {
  readonly driver: AnyDriver;
  /** The drivers of existing clusters and of Kubernetes, by system. They replace `driver` for those systems. */
  readonly existing?: ReadonlyMap<string, AnyDriver>;
  /** The drivers that entries name, by name. */
  readonly named?: ReadonlyMap<string, AnyDriver>;
  readonly registries: Registries;
  /** Command-line flags, which apply to all runs. */
  readonly flags: PlanFlags;
  /** The number of parallel runs. */
  readonly jobs: number;
  /** No run starts later than this after the first run. */
  readonly budgetMs: number;
};

export type Drivers = Pick<CampaignRunOptions, "driver" | "existing" | "named">;

/** The runs that a campaign would execute, and their estimated duration. */
export type CampaignPlan = {
  readonly planned: number;
  /** How many runs the driver supports and can start within the budget. */
  readonly played: number;
  /** The time of the latest campaign that the estimate rests on. Absent if it is a guess. */
  readonly measuredAt?: string;
  /** The number of parallel runs that the estimate assumes. */
  readonly jobs: number;
  /** A guess assumes one run per canary, although a canary may need more. */
  readonly estimatedMs: number;
  readonly canaries: readonly (Preview & { readonly name: string })[];
  readonly cells: readonly (Preview & PlannedCell)[];
};

type Preview = {
  /** Length of the load of each run. */
  readonly loadMs: number;
  /** Why all of the runs would be skipped. */
  readonly skipped?: string;
};

/** The time for boot, final reads, checks and the report of a run on containers or processes. */
const overheadMs = 15_000;
/** How much faster than real time a run is simulated and checked. */
const simulatedSpeed = 40;

/** Pure: nothing is booted or written. The `earlier` campaigns show how long each cell takes, and how many runs fit side by side. */
export function planCampaign(
  { runs, canaries: expected }: Campaign,
  means: CampaignRunOptions & { readonly pacer?: unknown },
  earlier: readonly CampaignSummary[] = [],
): CampaignPlan {
  const measured = new Map(
    earlier.flatMap(({ cells }) =>
      cells.flatMap(({ name, pace }) =>
        pace ? [[`${cellKey(name)} ${pace.driver}`, pace.runMs] as const] : [],
      ),
    ),
  );
  const msOf = (run: Cell): number | undefined =>
    measured.get(`${cellKey(cellNameOf(run))} ${driverOf(run, means).name}`);
  const latest = runs.some(msOf) ? earlier.findLast(({ pace }) => pace) : undefined;
  const jobs = means.pacer === undefined ? means.jobs : (latest?.pace?.jobs ?? means.jobs);
  const cells = new Map<string, CampaignPlan["cells"][number]>();
  /** The canaries run first, so they delay every parallel job. */
  const first = expected.map((canary) => ({
    name: canary.name,
    run: firstSupported(canary, means),
  }));
  const guessedMs = first.reduce((sum, { run }) => sum + estimateMs(run, means), 0);
  const canariesMs = (first.length > 0 && latest?.pace?.canariesMs) || guessedMs;
  const endsMs = Array.from({ length: Math.ceil(jobs) }, () => canariesMs);
  // If 2.5 runs fit on average, three jobs each run more slowly.
  const slowness = endsMs.length / jobs;
  let played = 0;
  for (const run of runs.map((one) => withTimeShare(one, runs, means))) {
    const name = cellNameOf(run);
    const key = cellKey(name);
    const cell = cells.get(key) ?? { ...name, ...previewRun(run, means), runs: 0 };
    cells.set(key, { ...cell, runs: cell.runs + 1 });
    const beginsMs = Math.min(...endsMs);
    if (cell.skipped !== undefined || beginsMs > means.budgetMs) continue;
    endsMs[endsMs.indexOf(beginsMs)] = beginsMs + slowness * (msOf(run) ?? estimateMs(run, means));
    played++;
  }
  const estimatedMs = Math.max(...endsMs);
  const canaries = first.map(({ name, run }) => ({ name, ...previewRun(run, means) }));
  const basis = { jobs: Math.round(jobs), ...(latest && { measuredAt: latest.startedAt }) };
  return {
    planned: runs.length,
    played,
    ...basis,
    estimatedMs,
    canaries,
    cells: [...cells.values()],
  };
}

/** The canary's first supported run. If there is none, its first run, which supplies the reason for skipping. */
function firstSupported({ runs }: Canary, means: CampaignRunOptions): Cell {
  const supported = runs.find((run) => previewRun(run, means).skipped === undefined);
  return supported ?? (runs[0] as Cell);
}

function previewRun(run: Cell, means: CampaignRunOptions): Preview {
  const loadMs = loadMsOf(run, means);
  try {
    planCell(run, means);
    return { loadMs };
  } catch (error) {
    if (error instanceof InputError) return { loadMs, skipped: error.message };
    throw error;
  }
}

export function driverOf({ workload, own }: Cell, { driver, existing, named }: Drivers): AnyDriver {
  return named?.get(own?.driver ?? "") ?? existing?.get(workload.subject) ?? driver;
}

/** Whether the run is a boot of a search on a real cluster: one start of the system, with faults that the search generates. */
export function isBoot(
  cell: Cell,
  means: Drivers & Pick<CampaignRunOptions, "registries">,
): boolean {
  const system = means.registries.systems.get(cell.workload.subject);
  const isReal = !driverOf(cell, means).isSimulated && !(system && hostedOf(system));
  return cell.workload.search !== undefined && isReal && cell.overrides.nemesis === undefined;
}

/** Whether the campaign searches until its budget is spent, so that the seeds which it does not reach are not missed. */
export function isOpenEnded({ runs, freshSeeds }: Campaign, means: CampaignRunOptions): boolean {
  return (
    freshSeeds !== undefined &&
    Number.isFinite(means.budgetMs) &&
    runs.some((cell) => !cell.isExploration) &&
    runs.every((cell) => cell.isExploration || (isBoot(cell, means) && !hasListedSeed(cell)))
  );
}

/** Whether the driver supports at least one of these runs. */
export function canRunAny(cells: readonly Cell[], means: CampaignRunOptions): boolean {
  const oneOfEach = new Map(cells.map((cell) => [cellKey(cellNameOf(cell)), cell]));
  return [...oneOfEach.values()].some((cell) => previewRun(cell, means).skipped === undefined);
}

function loadMsOf(cell: Cell, means: CampaignRunOptions): number {
  const { nemesis, durationMs } = cell.workload;
  return nemesis.episodes?.limitMs ?? (isBoot(cell, means) ? bootLoadMsMin : durationMs);
}

function estimateMs(cell: Cell, means: CampaignRunOptions): number {
  const { isSimulated } = driverOf(cell, means);
  const loadMs = loadMsOf(cell, means) + cell.workload.after.settleMs;
  return isSimulated ? loadMs / simulatedSpeed : loadMs + overheadMs;
}

/** Replaces the cell's system with its variant. A worker has no `variants`, because it reads only the variant of its run. */
export function registriesOf(cell: Cell, all: CampaignRunOptions["registries"]): Registries {
  const { system } =
    all.variants?.find(
      (one) =>
        one.system.name === cell.workload.subject && isDeepStrictEqual(one.variant, cell.variant),
    ) ?? {};
  return system ? { ...all, systems: new Map([...all.systems, [system.name, system]]) } : all;
}

/** Throws an `InputError` if the driver does not support this run. */
export function planCell(
  cell: Cell,
  means: Drivers & Pick<CampaignRunOptions, "registries" | "flags">,
): RunPlan {
  const { workload, source, overrides, bug, image, seed } = cell;
  const registries = registriesOf(cell, means.registries);
  const driver = driverOf(cell, means);
  const flags = {
    ...means.flags,
    ...overrides,
    bug: bug ?? undefined,
    ...(cell.isExploration && { trials: workload.trials }),
    ...(cell.variant && { variant: formatVariant(cell.variant) }),
    ...(image === undefined ? {} : { image: image.source }),
  };
  return planRun({ workload, source, flags, registries, driver, seed });
}
