import { readdir } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { currentSchedule } from "../../former-names.ts";
import { isListOf, isNumber, isRecord, isText } from "../../schema/shapes.ts";
import type { CampaignResult, Notes, PlannedCell } from "../campaign.ts";
import { type CampaignSummary, summaryOf } from "../campaign-summary.ts";
import { isShrinkAttempt } from "../findings/shrinks.ts";
import { isSearchProgress } from "../search-progress.ts";
import { appendCampaignLog, type RememberedCampaign, readCampaignLog } from "./campaign-log.ts";
import { folderStamp } from "./folder-stamp.ts";
import { headerFile } from "./header.ts";
import { parseRun } from "./parse-run.ts";
import { readJson } from "./read-plain-file.ts";
import { readStatusFile } from "./read-status-file.ts";
import { readRunLog } from "./run-log.ts";

// Reads a campaign's folder. The run log (`progress.jsonl`) has one line for each finished run, and the header (`header.json`)
// has the campaign without its runs. A `night` is the summary of one campaign.

/** Enough for about fifty thousand runs. */
const bytesMax = 256 * 2 ** 20;

/**
 * Reads the campaign in a folder. If `campaign.json` is truncated, missing or behind the run log, the campaign is restored
 * from the header and the run log. Returns null if there is no readable campaign.
 */
export async function readCampaign(folder: string): Promise<CampaignResult | null> {
  return (await inspectCampaign(folder)).result;
}

/** Like `readCampaign`, with the state of `campaign.json`. `foreign` is complete JSON that this version cannot read. */
export async function inspectCampaign(folder: string): Promise<{
  readonly result: CampaignResult | null;
  readonly file: "current" | "behind" | "damaged" | "foreign";
}> {
  const value = await readJson(join(folder, "campaign.json"), bytesMax);
  const stored = parseCampaign(value);
  if (value !== null && stored === null) return { result: null, file: "foreign" };
  const runs = await readRunLog(folder);
  if (stored !== null && runs.length <= stored.runs.length) {
    return { result: stored, file: "current" };
  }
  const header = (await readHeader(folder)) ?? stored;
  const durationMs = Math.max(header?.durationMs ?? 0, stored?.durationMs ?? 0);
  return {
    result: header && { ...header, durationMs, runs },
    file: stored === null ? "damaged" : "behind",
  };
}

/** The campaign without its runs, or null if the folder has no readable header. */
export async function readHeader(folder: string): Promise<CampaignResult | null> {
  return parseCampaign(await readJson(join(folder, headerFile), bytesMax));
}

/** Returns the earlier campaigns with this name in sibling folders, in time order. Their `base` is relative to the folder. */
export async function readEarlierCampaigns(
  folder: string,
  { name, startedAt }: Pick<CampaignResult, "name" | "startedAt">,
): Promise<CampaignSummary[]> {
  const { known, changed, folders } = await findSibling(folder);
  for (const night of changed) known.set(night.folder, night);
  return [...known.values()]
    .filter((one) => one.name === name && one.night.startedAt < startedAt)
    .map(({ folder: beside, night }) => {
      return { ...night, base: folders.has(beside) ? `../${encodeURIComponent(beside)}/` : null };
    })
    .sort((a, b) => (a.startedAt < b.startedAt ? -1 : 1));
}

/**
 * Records the results of the campaigns in sibling folders, so that they are still known after deletion. Throws a `ReportError`
 * if a later version of Whitewater wrote the record.
 */
export async function rememberCampaigns(folder: string): Promise<void> {
  const { changed } = await findSibling(folder);
  await appendCampaignLog(dirname(folder), changed);
}

/** Returns the recorded campaigns of the sibling folders, and those that have changed since. */
async function findSibling(folder: string): Promise<{
  readonly known: Map<string, RememberedCampaign>;
  readonly changed: readonly RememberedCampaign[];
  readonly folders: ReadonlySet<string>;
}> {
  const parent = dirname(folder);
  const entries = await readdir(parent, { withFileTypes: true }).catch(() => []);
  const folders = new Set(entries.flatMap((entry) => (entry.isDirectory() ? [entry.name] : [])));
  const known = await readCampaignLog(parent);
  known.delete(basename(folder));
  const changed: RememberedCampaign[] = [];
  for (const beside of folders) {
    if (beside === basename(folder)) continue;
    const stamp = folderStamp(join(parent, beside));
    if (known.get(beside)?.stamp === stamp) continue;
    // A campaign that is still running has no result yet.
    if ((await readStatusFile(join(parent, beside))) !== null) continue;
    const result = await readCampaign(join(parent, beside));
    if (result === null) continue;
    const { base: _, ...night } = summaryOf(result, "");
    changed.push({ name: result.name, folder: beside, stamp, night });
  }
  return { known, changed, folders };
}

function parseCampaign(value: unknown): CampaignResult | null {
  if (!isCampaign(value)) return null;
  const { whitewater, name, startedAt, durationMs } = value;
  const notes = notesIn(value.notes);
  const baseline = notesIn(value.baseline);
  return {
    whitewater,
    name,
    startedAt,
    durationMs,
    planned: plannedIn(value),
    ...(notes && { notes }),
    ...(baseline && { baseline }),
    runs: value.runs.flatMap((run) => parseRun(run) ?? []),
    ...canariesIn(value),
    ...(Array.isArray(value.shrinks) && { shrinks: value.shrinks.filter(isShrinkAttempt) }),
    ...(isListOf(value.searches, isSearchProgress) && { searches: value.searches }),
    ...(value.hasListedSeeds === true && { hasListedSeeds: true }),
    ...(value.allowsUnreached === true && { allowsUnreached: true }),
    ...detailsIn(value),
    ...variantsIn(value),
  };
}

type Details = Pick<CampaignResult, "seeds" | "maxVacuousPercent" | "stopped" | "shard" | "merged">;

function detailsIn({ seeds, maxVacuousPercent, stopped, shard, merged }: Unread): Details {
  const isSplit = (split: unknown): boolean =>
    isRecord(split) &&
    isNumber(split["count"]) &&
    split["count"] < 10_000 &&
    isText(split["fingerprint"]);
  const lists = [merged?.missing, merged?.unfinished];
  return {
    ...(isText(seeds) && /^\d+\.\.\d+$/.test(seeds) && { seeds }),
    ...(isNumber(maxVacuousPercent) && { maxVacuousPercent }),
    ...(isText(stopped) && { stopped }),
    ...(shard && isSplit(shard) && isNumber(shard.index) && { shard }),
    ...(merged && isSplit(merged) && lists.every((list) => isListOf(list, isNumber)) && { merged }),
  };
}

function variantsIn({ variants }: Unread): Pick<CampaignResult, "variants"> {
  const isSystem = (dimensions: unknown): boolean =>
    isRecord(dimensions) && Object.values(dimensions).every((values) => isListOf(values, isText));
  return isRecord(variants) && Object.values(variants).every(isSystem) ? { variants } : {};
}

/** Returns an empty object if the campaign had no canaries. */
function canariesIn({ canaries }: Unread): Pick<CampaignResult, "canaries"> {
  if (!Array.isArray(canaries)) return {};
  const those = canaries.filter(
    (canary) => typeof canary?.name === "string" && Array.isArray(canary.runs),
  );
  return {
    canaries: those.map(({ name, runs }) => ({
      name,
      runs: runs.flatMap((run: unknown) => parseRun(run) ?? []),
    })),
  };
}

type Unread = Omit<CampaignResult, "runs"> & { readonly runs: readonly unknown[] };

function isCampaign(value: unknown): value is Unread {
  if (!isRecord(value)) return false;
  const { whitewater, name, startedAt, durationMs, runs } = value;
  const hasFields = [name, startedAt].every(isText) && isNumber(durationMs);
  return whitewater === 1 && hasFields && Array.isArray(runs);
}

function notesIn(notes: unknown): Notes | null {
  return isRecord(notes) && Object.values(notes).every(isText) ? (notes as Notes) : null;
}

function plannedIn({ planned }: Unread): PlannedCell[] {
  if (!Array.isArray(planned)) return [];
  return planned
    .filter(
      (cell: Partial<PlannedCell> | null) =>
        cell !== null &&
        [cell.workload, cell.schedule, cell.subject].every(isText) &&
        typeof cell.runs === "number",
    )
    .map((cell) => ({ ...cell, schedule: currentSchedule(cell.schedule) }));
}
