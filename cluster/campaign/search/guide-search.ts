import { join } from "node:path";
import {
  type SearchPoint,
  type SearchProgress,
  searchStart,
} from "../../../reports/campaign/search-progress.ts";
import type { CampaignRun as Cell } from "../../../workloads/reader/expand-matrix.ts";
import { bootLoadMsMin, type Guide } from "../../../workloads/search/episodes/draw-boot.ts";
import { learn, noKnowledge } from "../../../workloads/search/episodes/knowledge.ts";
import type { Plot } from "../../../workloads/search/episodes/plot.ts";
import { WorkloadError } from "../../../workloads/yaml/workload-error.ts";
import { type BootSeen, readEpisodes } from "../../run/lifecycle/saved-episodes.ts";
import type { CampaignRecord } from "../open-record.ts";
import { type CampaignRunOptions, isBoot, planCell } from "../plan-campaign.ts";
import type { JobResult } from "../run-job.ts";
import { readSearches, type StoredSearch, writeSearches } from "./stored-search.ts";

/** A boot's load lasts this many times as long as its start, checks and report. */
const loadPerOverhead = 8;
const loadMsMax = 600_000;
/** The boot at the end of the budget gets at least this long. */
const lastLoadMs = 20_000;
const [pointsMax, templatesMax] = [200, 50];

type Means = CampaignRunOptions & {
  readonly folder: string;
  /** Present if remote workers execute the runs. They get no guide. */
  readonly elsewhere?: unknown;
  readonly onNote: (line: string) => void;
  readonly onError: (error: unknown) => void;
};

/** Executes a run. It guides a boot by all earlier boots of its system, and then learns from it. */
export type Guided = (
  cell: Cell,
  execute: (cell: Cell) => Promise<JobResult>,
) => Promise<JobResult>;

export function withGuide(cell: Cell, guide: Guide): Cell {
  const { workload } = cell;
  const search = workload.search && { ...workload.search, guide };
  return search ? { ...cell, workload: { ...workload, search } } : cell;
}

export async function guideSearches(means: Means, record: CampaignRecord): Promise<Guided> {
  const { folder, budgetMs } = means;
  const stored = await readSearches(folder, record.earlierCampaigns, means.onNote);
  const searches = new Map(stored.map((one) => [one.progress.subject, one]));
  let written = Promise.resolve();
  return async (cell, execute) => {
    if (!isBoot(cell, means)) return execute(cell);
    const { subject } = cell.workload;
    const current = (): StoredSearch => searches.get(subject) ?? newSearch(subject);
    const loadMs = loadMsOf(current().overheadMs, budgetMs - record.spentMs());
    const guide = (): Cell =>
      means.elsewhere ? cell : withGuide(cell, { knowledge: current().knowledge, loadMs });
    if (plotsOf(guide(), means) === null) {
      means.onNote(
        `warning: the stored search of ${subject} is damaged, so the search starts afresh`,
      );
      searches.delete(subject);
    }
    const guided = guide();
    const startedMs = record.spentMs();
    const executed = await execute(guided);
    const { runDir } = executed.run;
    const seen = runDir === null ? null : await readEpisodes(join(folder, runDir));
    if (seen === null) return executed;
    const before = current();
    const learned = learn(before.knowledge, plotsOf(guided, means) ?? [], seen.episodes);
    searches.set(subject, afterBoot(before, learned, seen, record.spentMs() - startedMs));
    const all = [...searches.values()];
    written = written.then(() => writeSearches(folder, all)).catch(means.onError);
    await written;
    await record.setSearches(all.flatMap(({ progress }) => (progress.bootsMs > 0 ? progress : [])));
    return executed;
  };
}

/** Null if a stored episode is no valid part of a workload. The run itself reports any other problem. */
function plotsOf(cell: Cell, means: Means): readonly Plot[] | null {
  try {
    return planCell(cell, means).workload.plots ?? [];
  } catch (error) {
    return error instanceof WorkloadError ? null : [];
  }
}

function newSearch(subject: string): StoredSearch {
  const progress = { subject, start: searchStart, points: [], bootsMs: 0, newTemplates: [] };
  return { progress, knowledge: noKnowledge, overheadMs: 0 };
}

/** The last boot takes the rest of the budget, so that no short boot follows it. */
function loadMsOf(overheadMs: number, leftMs: number): number {
  const usualMs = Math.min(loadMsMax, Math.max(bootLoadMsMin, loadPerOverhead * overheadMs));
  const restMs = leftMs - overheadMs;
  return Math.ceil((restMs < 1.5 * usualMs ? Math.max(lastLoadMs, restMs) : usualMs) / 1000) * 1000;
}

function afterBoot(
  { progress, knowledge: before }: StoredSearch,
  knowledge: StoredSearch["knowledge"],
  { loadMs, episodes }: BootSeen,
  bootMs: number,
): StoredSearch {
  const last = progress.points.at(-1) ?? searchStart;
  const point: SearchPoint = {
    loadMs: last.loadMs + loadMs,
    episodes: last.episodes + episodes.length,
    effective: (last.effective ?? 0) + episodes.filter(({ isTested }) => isTested).length,
    situations: knowledge.situations.size,
    templates: knowledge.lines.size,
  };
  const isThinned = progress.points.length >= pointsMax;
  const fresh = [...knowledge.lines.keys()].slice(before.lines.size).reverse();
  const next: SearchProgress = {
    ...progress,
    points: [...progress.points.filter((_, at) => !isThinned || at % 2 === 1), point],
    bootsMs: progress.bootsMs + bootMs,
    newTemplates: [...fresh, ...progress.newTemplates].slice(0, templatesMax),
  };
  return { progress: next, knowledge, overheadMs: Math.max(0, bootMs - loadMs) };
}
