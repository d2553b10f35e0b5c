import { existsSync } from "node:fs";
import { cp, rm } from "node:fs/promises";
import { join } from "node:path";
import type {
  CampaignResult,
  CampaignRun,
  CanaryResult,
  Notes,
  PlannedCell,
} from "../../reports/campaign/campaign.ts";
import type { CampaignSummary } from "../../reports/campaign/campaign-summary.ts";
import { cellKey } from "../../reports/campaign/cells.ts";
import { writeHeader } from "../../reports/campaign/files/header.ts";
import {
  readCampaign,
  readEarlierCampaigns,
  rememberCampaigns,
} from "../../reports/campaign/files/read-campaign.ts";
import { readStatusFile } from "../../reports/campaign/files/read-status-file.ts";
import { rewriteRunLog } from "../../reports/campaign/files/run-log.ts";
import type { SearchProgress } from "../../reports/campaign/search-progress.ts";
import { groupBy } from "../../reports/group-by.ts";
import { campaignWriter } from "../../reports/store/campaign-folder.ts";
import { createRunDir } from "../../reports/store/run-folder.ts";
import { InputError } from "../interfaces/errors.ts";
import { timestamp } from "../run/planning/run-id.ts";
import { isRunFolder } from "./campaign-records.ts";
import { runKey } from "./resume-state.ts";
import { mergeSearches, progressOf } from "./search/extend-search.ts";
import { readSearches, writeSearches } from "./search/stored-search.ts";
import { isUnfinished, mergeShards, type Part } from "./shards.ts";

const hourMs = 3_600_000;

export type MergedCampaign = {
  readonly folder: string;
  readonly result: CampaignResult;
  /** Earlier campaigns, oldest first. */
  readonly earlier: readonly CampaignSummary[];
  /** Copy and write errors. They are not thrown, so that they cannot hide a finding. */
  readonly errors: readonly unknown[];
};

/**
 * Merges the parts that several machines ran into one campaign, in `out` or a new folder, and copies their run folders. Throws
 * an `InputError` for parts that do not belong together, and passes on errors from `createRunDir`.
 */
export async function mergeCampaigns(
  folders: readonly string[],
  options: { readonly out: string | undefined; readonly notes: Notes; readonly baseline: Notes },
): Promise<MergedCampaign> {
  const { out, ...known } = options;
  const parts: Part[] = [];
  for (const part of folders) parts.push({ folder: part, result: await readPart(part) });
  const name = commonName(parts);
  const merged = mergeShards(parts);
  if (merged === undefined) rejectCommonRuns(parts);
  rejectOtherNights(parts);
  // Folders that record no shard have no index to be listed by.
  const unfinished = merged ? undefined : parts.find(({ result }) => isUnfinished(result));
  const maxVacuousPercent = parts[0]?.result.maxVacuousPercent;
  const variants = Object.assign({}, ...parts.map(({ result }) => result.variants));
  const run = `${name}-${timestamp(new Date())}`;
  const folder = await createRunDir(out === undefined ? { run } : { run, out });
  const results: CampaignResult[] = [];
  const errors: unknown[] = [];
  const onError = (error: unknown): void => void errors.push(error);
  for (const part of parts) results.push(await withCopies(part, folder, onError));
  const canaries = mergeCanaries(results);
  const shrinks = results.flatMap((part) => part.shrinks ?? []);
  const searches = await mergedSearches(parts, folder, onError);
  const result: CampaignResult = {
    whitewater: 1,
    name,
    startedAt: results.map(({ startedAt }) => startedAt).sort()[0] ?? "",
    // The parts ran in parallel.
    durationMs: Math.max(...results.map(({ durationMs }) => durationMs)),
    ...(merged !== undefined && { merged }),
    ...(results.some((part) => part.hasListedSeeds) && { hasListedSeeds: true }),
    ...(results.every((part) => part.allowsUnreached) && { allowsUnreached: true }),
    ...(unfinished !== undefined && { stopped: `${unfinished.folder} is unfinished` }),
    ...(maxVacuousPercent !== undefined && { maxVacuousPercent }),
    ...(Object.keys(variants).length > 0 && { variants }),
    planned: mergePlanned(results),
    ...known,
    runs: results.flatMap(({ runs }) => runs),
    ...(canaries.length === 0 ? {} : { canaries }),
    ...(shrinks.length === 0 ? {} : { shrinks }),
    ...(searches.length === 0 ? {} : { searches }),
  };
  await rewriteRunLog(folder, result.runs)
    .then(() => writeHeader(folder, result))
    .catch(onError);
  await rememberCampaigns(folder).catch(onError);
  const earlier = await readEarlierCampaigns(folder, result);
  await campaignWriter(folder, earlier)(result, true).catch(onError);
  return { folder, result, earlier, errors };
}

/** Writes the memory from which the next campaign continues. A part that was copied without its own keeps its separate figures. */
async function mergedSearches(
  parts: readonly Part[],
  folder: string,
  onError: (error: unknown) => void,
): Promise<SearchProgress[]> {
  const stored = await Promise.all(
    parts.map((part) => readSearches(part.folder, [], () => undefined)),
  );
  const merged = mergeSearches(stored.flat());
  if (merged.length > 0) await writeSearches(folder, merged).catch(onError);
  const apart = parts.filter((_, at) => stored[at]?.length === 0);
  return [...progressOf(merged), ...apart.flatMap(({ result }) => result.searches ?? [])];
}

async function readPart(folder: string): Promise<CampaignResult> {
  const now = await readStatusFile(folder);
  if (now !== null) {
    throw new InputError(
      `${folder} is still running (process ${now.pid} on ${now.host}): wait until it finishes`,
    );
  }
  const result = await readCampaign(folder);
  if (result !== null) return result;
  throw new InputError(`${folder} is not a campaign folder: it has no readable campaign.json`);
}

function commonName(parts: readonly Part[]): string {
  const [first] = parts;
  if (first === undefined) throw new RangeError("no campaign to merge");
  for (const { folder, result } of parts) {
    if (first.result.name !== result.name) {
      throw new InputError(
        `${folder} belongs to campaign ${result.name}, but ${first.folder} belongs to ${first.result.name}`,
      );
    }
  }
  return first.result.name;
}

function rejectCommonRuns(parts: readonly Part[]): void {
  const seen = new Map<string, string>();
  for (const { folder, result } of parts) {
    for (const run of result.runs) {
      const other = seen.get(runKey(run));
      if (other !== undefined) {
        throw new InputError(
          `${other} and ${folder} both contain seed ${run.seed} of ${run.workload}, so they are not shards of one campaign. Split a campaign with --shard 1/2 and --shard 2/2`,
        );
      }
      seen.set(runKey(run), folder);
    }
  }
}

/** A shard from another night tested another version. Shards that follow each other on one machine may take any time. */
function rejectOtherNights(parts: readonly Part[]): void {
  const startMs = ({ result }: Part): number => Date.parse(result.startedAt);
  let dueMs: number | undefined;
  for (const part of parts.toSorted((a, b) => startMs(a) - startMs(b))) {
    if (dueMs !== undefined && startMs(part) > dueMs) {
      throw new InputError(
        `${part.folder} started at ${part.result.startedAt}, long after the shards before it, so it belongs to another campaign. Pass the shards of one campaign, or run them all again`,
      );
    }
    const waitMs = Math.max(12 * hourMs, part.result.durationMs + hourMs);
    dueMs = Math.max(dueMs ?? 0, startMs(part) + waitMs);
  }
}

function mergePlanned(results: readonly CampaignResult[]): PlannedCell[] {
  const all = results.flatMap(({ planned = [] }) => planned);
  return groupBy(all, cellKey).map((cells) => {
    return { ...cells[0], runs: cells.reduce((sum, { runs }) => sum + runs, 0) };
  });
}

/** Every machine ran the canaries, and all of those attempts count. */
function mergeCanaries(results: readonly CampaignResult[]): CanaryResult[] {
  const all = results.flatMap(({ canaries = [] }) => canaries);
  return groupBy(all, ({ name }) => name).map((same) => {
    return { name: same[0].name, runs: same.flatMap(({ runs }) => runs) };
  });
}

/** Copies the run folders into the merged campaign, and returns the runs with their new paths. */
async function withCopies(
  { folder, result }: Part,
  to: string,
  onError: (error: unknown) => void,
): Promise<CampaignResult> {
  const copied = async (run: CampaignRun): Promise<CampaignRun> => {
    // Retention may have removed it.
    if (run.runDir === null || !existsSync(join(folder, run.runDir))) return run;
    if (!isRunFolder(run.runDir)) return { ...run, runDir: null };
    let runDir = run.runDir;
    // Canaries have the same name in each part.
    for (let count = 2; existsSync(join(to, runDir)); count++) runDir = `${run.runDir}-${count}`;
    try {
      await cp(join(folder, run.runDir), join(to, runDir), { recursive: true });
      return { ...run, runDir };
    } catch (error) {
      onError(error);
      await rm(join(to, runDir), { recursive: true, force: true });
      return { ...run, runDir: null };
    }
  };
  const copyAll = async (originals: readonly CampaignRun[]): Promise<CampaignRun[]> => {
    const copies: CampaignRun[] = [];
    for (const run of originals) copies.push(await copied(run));
    return copies;
  };
  const runs = await copyAll(result.runs);
  const canaries: CanaryResult[] = [];
  for (const one of result.canaries ?? []) canaries.push({ ...one, runs: await copyAll(one.runs) });
  const shrinks = (result.shrinks ?? []).map((one) => {
    const at = result.runs.findIndex(({ runDir }) => runDir !== null && runDir === one.runDir);
    return { ...one, runDir: runs[at]?.runDir ?? null };
  });
  return { ...result, runs, canaries, shrinks };
}
