import { join } from "node:path";
import { searchStart } from "../../../reports/campaign/search-progress.ts";
import type { CampaignRun as Cell } from "../../../workloads/src/reader/expand-matrix.ts";
import { bootLoadMsMin } from "../../../workloads/src/search/episodes/draw-boot.ts";
import { unnumbered } from "../../../workloads/src/search/episodes/plot.ts";
import { type BootSeen, readEpisodes } from "../../run/lifecycle/saved/saved-episodes.ts";
import type { CampaignRecord } from "../open-record.ts";
import { type CampaignRunOptions, isBoot } from "../plan-campaign.ts";
import type { JobResult } from "../run-job.ts";
import { extendSearch, progressOf } from "./extend-search.ts";
import { readSearches, type StoredSearch, writeSearches } from "./stored-search.ts";

// A search tests a real cluster with generated faults until the budget is spent. Each of its runs is a boot: one start of the
// system.

/** A boot's load lasts this many times as long as its start, checks and report. */
const loadPerOverhead = 8;
const loadMsMax = 600_000;
/** However slow the starts are, a budget must have room for this many loads, so that each variant and kind of boot gets a turn. */
const loadsMin = 10;
/** The boot at the end of the budget gets at least this long. */
export const lastLoadMs = 20_000;

type Means = CampaignRunOptions & {
  readonly folder: string;
  /** Present if remote workers execute the runs. Their boots have the default length. */
  readonly elsewhere?: unknown;
  readonly onNote: (line: string) => void;
  readonly onError: (error: unknown) => void;
};

/** Executes a run. For a boot of a search, it chooses the length, and records what the boot reached. */
export type Tracked = (
  cell: Cell,
  execute: (cell: Cell) => Promise<JobResult>,
) => Promise<JobResult>;

function withLength(cell: Cell, bootLoadMs: number): Cell {
  const { workload } = cell;
  const search = workload.search && { ...workload.search, bootLoadMs };
  return search ? { ...cell, workload: { ...workload, search } } : cell;
}

export async function trackSearches(means: Means, record: CampaignRecord): Promise<Tracked> {
  const { folder, budgetMs } = means;
  const stored = await readSearches(folder, record.earlierCampaigns, means.onNote);
  const searches = new Map(stored.map((one) => [one.progress.subject, one]));
  let written = Promise.resolve();
  return async (cell, execute) => {
    if (!isBoot(cell, means)) return execute(cell);
    const { subject } = cell.workload;
    const current = (): StoredSearch => searches.get(subject) ?? newSearch(subject);
    const loadMs = loadMsOf(current().overheadMs, budgetMs, record.spentMs());
    const startedMs = record.spentMs();
    const executed = await execute(means.elsewhere ? cell : withLength(cell, loadMs));
    const { runDir } = executed.run;
    if (runDir === null) return executed;
    const seen = await readEpisodes(join(folder, runDir));
    if (seen === null) return executed;
    searches.set(subject, afterBoot(current(), seen, runDir, record.spentMs() - startedMs));
    const all = [...searches.values()];
    written = written.then(() => writeSearches(folder, all)).catch(means.onError);
    await written;
    await record.setSearches(progressOf(all));
    return executed;
  };
}

function newSearch(subject: string): StoredSearch {
  const progress = { subject, start: searchStart, points: [], bootsMs: 0, newTemplates: [] };
  return { progress, knowledge: { situations: [], lines: [] }, overheadMs: 0 };
}

/** The last boot takes the rest of the budget, so that no short boot follows it. */
export function loadMsOf(overheadMs: number, budgetMs: number, spentMs: number): number {
  const mostMs = Math.min(loadMsMax, budgetMs / loadsMin);
  const usualMs = Math.max(bootLoadMsMin, Math.min(mostMs, loadPerOverhead * overheadMs));
  const restMs = budgetMs - spentMs - overheadMs;
  return Math.ceil((restMs < 1.5 * usualMs ? Math.max(lastLoadMs, restMs) : usualMs) / 1000) * 1000;
}

function afterBoot(
  search: StoredSearch,
  { loadMs, episodes, logTemplates: lines, errors: counted = {} }: BootSeen,
  run: string,
  bootsMs: number,
): StoredSearch {
  const situations = episodes.flatMap(({ situation, isTested }) =>
    isTested ? unnumbered(situation) : [],
  );
  const counts = { episodes: episodes.length, effective: situations.length };
  const errors = Object.entries(counted).map(([template, count]) => ({ template, count, run }));
  const extended = extendSearch(search, { loadMs, bootsMs, ...counts, situations, lines, errors });
  // A boot that lost its cluster waited out every limit, which says little about the next one.
  const mostMs = 1.5 * search.overheadMs || Infinity;
  return { ...extended, overheadMs: Math.min(mostMs, Math.max(0, bootsMs - loadMs)) };
}
