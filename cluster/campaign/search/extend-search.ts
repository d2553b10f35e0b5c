import {
  type ClientError,
  type SearchPoint,
  type SearchProgress,
  searchStart,
} from "../../../reports/campaign/search-progress.ts";
import { groupBy } from "../../../reports/group-by.ts";
import { templatesMax } from "../../run/lifecycle/watch/log-templates.ts";
import type { StoredSearch } from "./stored-search.ts";

// Adds up a search's progress over boots and campaigns. A boot is one start of the system, and an episode is a short sequence of
// faults. Situations are the kinds of episode that took effect. Lines are log templates, such as `became leader in term *`. Each
// point is one sample of these totals, for the report's chart.

const [pointsMax, templatesListedMax, situationsMax, errorsMax] = [200, 50, 20_000, 200];

/** What a boot or a shard has added to a search. */
type Gain = Pick<Required<SearchPoint>, "loadMs" | "episodes" | "effective"> &
  StoredSearch["knowledge"] &
  Pick<SearchProgress, "bootsMs" | "errors">;

export function extendSearch(search: StoredSearch, gain: Gain): StoredSearch {
  const { progress, knowledge: before } = search;
  const knowledge = {
    situations: [...new Set([...before.situations, ...gain.situations])].slice(0, situationsMax),
    lines: [...new Set([...before.lines, ...gain.lines])].slice(0, templatesMax),
  };
  const last = progress.points.at(-1) ?? searchStart;
  const point: SearchPoint = {
    loadMs: last.loadMs + gain.loadMs,
    episodes: last.episodes + gain.episodes,
    effective: (last.effective ?? 0) + gain.effective,
    situations: knowledge.situations.length,
    templates: knowledge.lines.length,
  };
  const isThinned = progress.points.length >= pointsMax;
  const fresh = knowledge.lines.slice(before.lines.length).reverse();
  const reached = new Set(gain.lines);
  const missed = (search.missed ?? []).filter((line) => !reached.has(line));
  const next: SearchProgress = {
    ...progress,
    points: [...progress.points.filter((_, at) => !isThinned || at % 2 === 1), point],
    // Zero means that this campaign has not booted the system.
    bootsMs: progress.bootsMs + Math.max(1, gain.bootsMs),
    newTemplates: [...fresh, ...progress.newTemplates].slice(0, templatesListedMax),
    // The first templates were the easiest to reach, so their absence says the most.
    missedTemplates: { count: missed.length, first: missed.slice(0, templatesListedMax) },
    errors: sumErrors([...(progress.errors ?? []), ...(gain.errors ?? [])]),
  };
  return { ...search, progress: next, knowledge, missed };
}

/** A common error must stay in the list, or it would pass for a rare one when it comes again. So a full list takes no new one. */
function sumErrors(errors: readonly ClientError[]): ClientError[] {
  return groupBy(errors, ({ template }) => template)
    .slice(0, errorsMax)
    .map((alike) => ({ ...alike[0], count: alike.reduce((sum, { count }) => sum + count, 0) }))
    .sort((one, other) => one.count - other.count);
}

/** One search for each system, as if its shards had run one after another. */
export function mergeSearches(ofShards: readonly StoredSearch[]): StoredSearch[] {
  return groupBy(ofShards, ({ progress }) => progress.subject).map(([first, ...others]) =>
    others
      .filter(({ progress }) => progress.bootsMs > 0)
      .reduce((merged, shard) => extendSearch(merged, gainOf(shard)), first),
  );
}

function gainOf({ progress, knowledge, missed }: StoredSearch): Gain {
  const { start, points, bootsMs, errors = [] } = progress;
  const [end, unreached] = [points.at(-1) ?? start, new Set(missed)];
  return {
    loadMs: end.loadMs - start.loadMs,
    episodes: end.episodes - start.episodes,
    effective: (end.effective ?? 0) - (start.effective ?? 0),
    situations: knowledge.situations,
    lines: knowledge.lines.filter((line) => !unreached.has(line)),
    bootsMs,
    errors,
  };
}

/** The searches that this campaign has continued. */
export function progressOf(searches: readonly StoredSearch[]): SearchProgress[] {
  return searches.flatMap(({ progress }) => (progress.bootsMs > 0 ? progress : []));
}
