import type { CampaignSummary } from "../../reports/campaign/campaign-summary.ts";
import { cellKey } from "../../reports/campaign/cells.ts";
import type { CampaignRun as Cell } from "../../workloads/src/reader/expand-matrix.ts";
import { cellNameOf, pairKey } from "./campaign-records.ts";

/** A sort key: lower values run first. */
type Priority = readonly [urgency: number, round: number, tried: number];

/**
 * Sorts runs to make the best use of a budget. Explorations come first, then cells that no earlier campaign tried, then runs that
 * found something in the latest campaign, then all cells round-robin, fewest runs first. A cell continues with the seeds that earlier
 * campaigns did not reach. Runs that are compared stay together, at the best priority among them. Matrix order breaks ties.
 * Pure.
 */
export function prioritizeRuns<Left extends { readonly cell: Cell }>(
  runs: readonly Left[],
  earlier: readonly CampaignSummary[],
): Left[] {
  const tried = runsOfCells(earlier);
  const lately = earlier.at(-1)?.sightings ?? [];
  const found = new Set(lately.map(({ cell, seed }) => `${cellKey(cell)} ${seed}`));
  const seeds = [...new Set(runs.map(({ cell }) => cell.seed))];
  const placeOf = new Map(seeds.map((seed, place) => [seed, place]));
  const worth = ({ cell }: Left): Priority => {
    if (cell.isExploration) return [-1, 0, 0];
    const key = cellKey(cellNameOf(cell));
    const before = tried.get(key) ?? 0;
    const place = placeOf.get(cell.seed) ?? 0;
    const round = (place + seeds.length - (before % seeds.length)) % seeds.length;
    if (before === 0 && round === 0) return [0, 0, 0];
    return [found.has(`${key} ${cell.seed}`) ? 1 : 2, round, before];
  };
  const best = new Map<string, Priority>();
  for (const run of runs) {
    const key = pairKey(run.cell);
    const [own, other = own] = [worth(run), best.get(key)];
    best.set(key, byUrgency(own, other) < 0 ? own : other);
  }
  const priorityOf = ({ cell }: Left): Priority => best.get(pairKey(cell)) ?? [0, 0, 0];
  return [...runs].sort((a, b) => byUrgency(priorityOf(a), priorityOf(b)));
}

function byUrgency(a: Priority, b: Priority): number {
  return a[0] - b[0] || a[1] - b[1] || a[2] - b[2];
}

/** How many runs each cell has had, by `cellKey`. */
function runsOfCells(campaigns: readonly CampaignSummary[]): Map<string, number> {
  const tried = new Map<string, number>();
  for (const { name, counts } of campaigns.flatMap(({ cells }) => cells)) {
    const { skipped: _, ...executed } = counts;
    const count = Object.values(executed).reduce((sum, one) => sum + one, 0);
    tried.set(cellKey(name), (tried.get(cellKey(name)) ?? 0) + count);
  }
  return tried;
}
