import { join } from "node:path";
import {
  type SearchPoint,
  type SearchProgress,
  searchStart,
} from "../../../reports/campaign/search-progress.ts";
import type { CampaignRun as Cell } from "../../../workloads/reader/expand-matrix.ts";
import { bootLoadMsMin } from "../../../workloads/search/episodes/draw-boot.ts";
import { unnumbered } from "../../../workloads/search/episodes/plot.ts";
import { type BootSeen, readEpisodes } from "../../run/lifecycle/saved/saved-episodes.ts";
import { templatesMax } from "../../run/lifecycle/watch/log-templates.ts";
import type { CampaignRecord } from "../open-record.ts";
import { type CampaignRunOptions, isBoot } from "../plan-campaign.ts";
import type { JobResult } from "../run-job.ts";
import { readSearches, type StoredSearch, writeSearches } from "./stored-search.ts";

/** A boot's load lasts this many times as long as its start, checks and report. */
const loadPerOverhead = 8;
const loadMsMax = 600_000;
/** The boot at the end of the budget gets at least this long. */
export const lastLoadMs = 20_000;
const [pointsMax, newTemplatesMax, situationsMax] = [200, 50, 20_000];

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
    const loadMs = loadMsOf(current().overheadMs, budgetMs - record.spentMs());
    const startedMs = record.spentMs();
    const executed = await execute(means.elsewhere ? cell : withLength(cell, loadMs));
    const { runDir } = executed.run;
    const seen = runDir === null ? null : await readEpisodes(join(folder, runDir));
    if (seen === null) return executed;
    searches.set(subject, afterBoot(current(), seen, record.spentMs() - startedMs));
    const all = [...searches.values()];
    written = written.then(() => writeSearches(folder, all)).catch(means.onError);
    await written;
    await record.setSearches(all.flatMap(({ progress }) => (progress.bootsMs > 0 ? progress : [])));
    return executed;
  };
}

function newSearch(subject: string): StoredSearch {
  const progress = { subject, start: searchStart, points: [], bootsMs: 0, newTemplates: [] };
  return { progress, knowledge: { situations: [], lines: [] }, overheadMs: 0 };
}

/** The last boot takes the rest of the budget, so that no short boot follows it. */
function loadMsOf(overheadMs: number, leftMs: number): number {
  const usualMs = Math.min(loadMsMax, Math.max(bootLoadMsMin, loadPerOverhead * overheadMs));
  const restMs = leftMs - overheadMs;
  return Math.ceil((restMs < 1.5 * usualMs ? Math.max(lastLoadMs, restMs) : usualMs) / 1000) * 1000;
}

function afterBoot(
  { progress, knowledge: before, overheadMs }: StoredSearch,
  { loadMs, episodes, logTemplates }: BootSeen,
  bootMs: number,
): StoredSearch {
  const tested = episodes.flatMap(({ situation, isTested }) =>
    isTested ? unnumbered(situation) : [],
  );
  const knowledge = {
    situations: [...new Set([...before.situations, ...tested])].slice(0, situationsMax),
    lines: [...new Set([...before.lines, ...logTemplates])].slice(0, templatesMax),
  };
  const last = progress.points.at(-1) ?? searchStart;
  const point: SearchPoint = {
    loadMs: last.loadMs + loadMs,
    episodes: last.episodes + episodes.length,
    effective: (last.effective ?? 0) + tested.length,
    situations: knowledge.situations.length,
    templates: knowledge.lines.length,
  };
  const isThinned = progress.points.length >= pointsMax;
  const fresh = knowledge.lines.slice(before.lines.length).reverse();
  const next: SearchProgress = {
    ...progress,
    points: [...progress.points.filter((_, at) => !isThinned || at % 2 === 1), point],
    // Zero means that this campaign has not booted the system.
    bootsMs: progress.bootsMs + Math.max(1, bootMs),
    newTemplates: [...fresh, ...progress.newTemplates].slice(0, newTemplatesMax),
  };
  // A boot that lost its cluster waited out every limit, which says little about the next one.
  const mostMs = 1.5 * overheadMs || Infinity;
  return { progress: next, knowledge, overheadMs: Math.min(mostMs, Math.max(0, bootMs - loadMs)) };
}
