import { fieldsOf, isListOf, isNumber, isText } from "../schema/shapes.ts";
import { formatDuration } from "../wording/campaign-format.ts";
import { formatCount, plural, printable } from "../wording/describe.ts";

// Reports the progress of a search, which runs short sequences of faults (episodes) on a real cluster. A boot is one start of the
// cluster with fresh data. A situation is a sequence of faults and their targets, whatever their timing. A log template is a log
// line without its numbers and ids.

/** What a search had reached after a boot. Every figure includes the earlier campaigns. */
export type SearchPoint = {
  /** The time under load. */
  readonly loadMs: number;
  readonly episodes: number;
  /** The episodes whose faults all took effect during writes. An older search did not count them. */
  readonly effective?: number;
  readonly situations: number;
  readonly templates: number;
};

/** The search of one system on a real cluster. */
export type SearchProgress = {
  readonly subject: string;
  /** Where the earlier campaigns ended. */
  readonly start: SearchPoint;
  /** In the order of time, including the earlier campaigns. A long search keeps only some. */
  readonly points: readonly SearchPoint[];
  /** The time of this campaign's boots, with their starts, checks and reports. */
  readonly bootsMs: number;
  /** Some of the log templates that this campaign was the first to see, latest first. */
  readonly newTemplates: readonly string[];
  /** The log templates of earlier campaigns that this one has not reached. Absent in files of earlier versions. */
  readonly missedTemplates?: { readonly count: number; readonly first: readonly string[] };
  /** The errors that clients got in this campaign, rarest first. Absent in files of earlier versions. */
  readonly errors?: readonly ClientError[];
};

/** `run` is the folder of the first run that had it. */
export type ClientError = {
  readonly template: string;
  readonly count: number;
  readonly run: string;
};

export const searchStart: SearchPoint = {
  loadMs: 0,
  episodes: 0,
  situations: 0,
  templates: 0,
};

function isSearchPoint(value: unknown): value is SearchPoint {
  return Object.keys(searchStart).every((key) => isNumber(fieldsOf(value)[key]));
}

function isClientError(value: unknown): value is ClientError {
  const { template, count, run } = fieldsOf(value);
  return isText(template) && isNumber(count) && isText(run);
}

export function isSearchProgress(value: unknown): value is SearchProgress {
  const { subject, start, points, bootsMs, newTemplates, missedTemplates } = fieldsOf(value);
  const { errors = [] } = fieldsOf(value);
  const { count = 0, first = [] } = fieldsOf(missedTemplates);
  const hasPoints = isSearchPoint(start) && isListOf(points, isSearchPoint);
  return (
    isText(subject) &&
    hasPoints &&
    isListOf(errors, isClientError) &&
    [bootsMs, count].every(isNumber) &&
    [newTemplates, first].every((list) => isListOf(list, isText))
  );
}

function since(from: SearchPoint, { points, start }: SearchProgress): Required<SearchPoint> {
  const to = points.at(-1) ?? start;
  return {
    loadMs: to.loadMs - from.loadMs,
    episodes: to.episodes - from.episodes,
    effective: (to.effective ?? 0) - (from.effective ?? 0),
    situations: to.situations - from.situations,
    templates: to.templates - from.templates,
  };
}

function newsIn({ situations, templates }: SearchPoint): string {
  if (situations + templates === 0) return "no new kind of fault sequence or log template";
  return `${plural(situations, "new kind")} of fault sequence and ${plural(templates, "new log template")}`;
}

/** What this campaign reached, and whether the end of the search still reached anything. */
export function searchInWords(search: SearchProgress): string {
  const { subject, start, points, bootsMs } = search;
  const [own, all] = [since(start, search), since(searchStart, search)];
  const share = Math.floor((100 * own.loadMs) / Math.max(1, bootsMs));
  const totals = `It has now reached ${plural(all.situations, "kind")} of fault sequence and ${plural(all.templates, "log template")}.`;
  const late = points.findLast(({ loadMs }) => loadMs <= 0.75 * all.loadMs);
  return [
    `${printable(subject)} was under load for ${formatCount(share)}% of the time.`,
    points.at(-1)?.effective === undefined
      ? `It ran ${plural(own.episodes, "fault sequence")}.`
      : `${formatCount(own.effective)} of ${plural(own.episodes, "fault sequence")} took full effect.`,
    `The search reached ${newsIn(own)}.`,
    ...(start.loadMs > 0 ? [totals] : []),
    ...missedInWords(search),
    ...(late === undefined ? [] : [outlookOf(since(late, search))]),
  ].join(" ");
}

function missedInWords({ missedTemplates }: SearchProgress): string[] {
  const { count = 0, first = [] } = missedTemplates ?? {};
  const examples = first.slice(0, 3).map((template) => `"${printable(template)}"`);
  const missed = `It missed ${plural(count, "log template")} that earlier campaigns reached`;
  return count === 0 ? [] : [`${missed}${count > 3 ? ", such as" : ":"} ${examples.join(", ")}.`];
}

const [rareCountMax, rareListedMax] = [20, 5];

/** No model forbids an error, so only the user knows whether one such as "no such table" is a bug. */
export function rareErrorsInWords({ errors = [] }: SearchProgress): string[] {
  const rare = errors.filter(({ count }) => count <= rareCountMax).slice(0, rareListedMax);
  const list = rare.map(
    ({ template, count }) => `"${printable(template)}" (${plural(count, "time")})`,
  );
  const advice = "If a correct system never gives one of them, declare that response `impossible`.";
  return rare.length === 0
    ? []
    : [`The rarest errors of clients were ${list.join(", ")}. ${advice}`];
}

/** Fewer episodes without anything new may be chance. */
const outlookEpisodesMin = 5;

function outlookOf(recent: SearchPoint): string {
  const found = `The last ${formatDuration(Math.round(recent.loadMs / 1000) * 1000)} under load reached ${newsIn(recent)}`;
  if (recent.templates > 0) return `${found}, so more time is likely to find more.`;
  if (recent.episodes < outlookEpisodesMin) return `${found}.`;
  return recent.situations > 0
    ? `${found}. More time tries new combinations of faults, but the logs show no new behaviour.`
    : `${found}, so more time would mostly repeat them.`;
}

export function searchesInWords({
  searches = [],
}: {
  readonly searches?: readonly SearchProgress[];
}): string[] {
  return searches.flatMap((search) => [searchInWords(search), ...rareErrorsInWords(search)]);
}
