import { existsSync } from "node:fs";
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { gapsOf } from "../campaign/alerts.ts";
import { summaryOf } from "../campaign/campaign-summary.ts";
import { countsInWords } from "../campaign/count-runs.ts";
import { type RememberedCampaign, readCampaignLog } from "../campaign/files/campaign-log.ts";
import { symptomsOf } from "../campaign/files/digest.ts";
import { folderStamp } from "../campaign/files/folder-stamp.ts";
import { readCampaign, readEarlierCampaigns } from "../campaign/files/read-campaign.ts";
import { readResultFile } from "../campaign/files/read-digest.ts";
import { readStatusFile } from "../campaign/files/read-status-file.ts";
import { type CampaignStatus, statusFile } from "../campaign/files/status-file.ts";
import { findingTitle, listFindings } from "../campaign/findings/list-findings.ts";
import { campaignHeadline } from "../campaign/headline.ts";
import type { CampaignBrief, ListedCampaign, ListedRun, Listing } from "../campaign/page-data.ts";
import { recentMax, trendsOf } from "../campaign/trend.ts";
import { worstClass } from "../explanation/classify.ts";
import { runOutcome } from "../outcome.ts";
import type { RunResult } from "../result.ts";
import { isName, storeHref } from "./store-path.ts";

// Builds the list of runs and campaigns on the home page of `whitewater serve`. The store is the folder that it serves. A `night`
// is the summary of a campaign, and a `stamp` changes whenever the result files of a folder do.

/** How many folder levels below the store are searched for runs and campaigns. */
const depthMax = 3;

/** Scans a store. It does not read again what is unchanged since the last scan. */
export class StoreScanner {
  readonly #store: string;
  #scanning: Promise<Listing> | null = null;
  readonly #cache = new Map<string, { stamp: string; found: Found }>();
  /** `earlier` counts the earlier campaigns, on which a headline also depends. A campaign that has changed is another key. */
  readonly #briefs = new WeakMap<
    ListedCampaign,
    { earlier: number; brief?: CampaignBrief | undefined }
  >();

  constructor(store: string) {
    this.#store = store;
  }

  /** Newest first. Calls during a scan share that scan's result. */
  scan(): Promise<Listing> {
    this.#scanning ??= this.#scan().finally(() => {
      this.#scanning = null;
    });
    return this.#scanning;
  }

  async #scan(): Promise<Listing> {
    const found: Found[] = [];
    await this.#look([], found);
    const campaigns = found.flatMap(({ campaign }) => campaign ?? []).sort(newestFirst);
    for (const trend of trendsOf(campaigns))
      for (const [at, campaign] of trend.slice(0, recentMax).entries()) {
        const earlier = trend.length - 1 - at;
        if (this.#briefs.get(campaign)?.earlier === earlier) continue;
        this.#briefs.set(campaign, { earlier, brief: await readBrief(this.#store, campaign.path) });
      }
    const runs = found.flatMap(({ run }) => run ?? []);
    return {
      campaigns: campaigns.map((one) => ({ ...one, brief: this.#briefs.get(one)?.brief })),
      runs: runs.sort(newestFirst),
      now: found.flatMap(({ now }) => now ?? []),
      unreadable: found.flatMap(({ unreadable }) => unreadable ?? []).sort(),
    };
  }

  async #look(
    names: readonly string[],
    found: Found[],
    remember: () => Promise<RememberedCampaign | undefined> = async () => undefined,
  ): Promise<void> {
    const folder = join(this.#store, ...names);
    const entries = await readdir(folder, { withFileTypes: true }).catch(() => []);
    const files = new Set(entries.flatMap((entry) => (entry.isFile() ? [entry.name] : [])));
    if (["campaign.json", "result.json", statusFile].some((file) => files.has(file))) {
      const now = files.has(statusFile) ? await readStatusFile(folder) : null;
      found.push(await this.#read(names, now, remember));
      return;
    }
    if (names.length >= depthMax) return;
    // Loaded lazily, only if the scan finds something new.
    let nights: ReturnType<typeof readCampaignLog> | undefined;
    const remembered = (name: string) => async () => {
      nights ??= readCampaignLog(folder);
      return (await nights).get(name);
    };
    for (const entry of entries) {
      // Skip symlinks, which may lead out of the store or form cycles, and names that would not be served.
      if (!entry.isDirectory() || !isName(entry.name)) continue;
      await this.#look([...names, entry.name], found, remembered(entry.name));
    }
  }

  async #read(
    names: readonly string[],
    now: CampaignStatus | null,
    remember: () => Promise<RememberedCampaign | undefined>,
  ): Promise<Found> {
    const folder = join(this.#store, ...names);
    const stamp = folderStamp(folder);
    const path = names.join("/");
    const cached = this.#cache.get(path);
    let known = cached?.found;
    if (known === undefined || cached?.stamp !== stamp) {
      const night = await remember();
      const isKnown = night !== undefined && night.stamp === stamp;
      known = isKnown ? { campaign: listCampaign(names, night) } : await readFolder(names, folder);
    }
    this.#cache.set(path, { stamp, found: known });
    if (now === null) return known;
    const file = now.kind === "campaign" ? "index.html" : "report.html";
    return { ...known, now: { path, href: storeHref(...names, file), now } };
  }
}

type Found = {
  readonly campaign?: ListedCampaign;
  readonly run?: ListedRun;
  readonly now?: Listing["now"][number];
  /** The path of a folder that contains an unreadable file. */
  readonly unreadable?: string;
};

async function readFolder(names: readonly string[], folder: string): Promise<Found> {
  const campaign = await readCampaign(folder);
  if (campaign !== null) {
    const { base: _, ...night } = summaryOf(campaign, "");
    return { campaign: listCampaign(names, { name: campaign.name, night }) };
  }
  const result = await readResultFile(join(folder, "result.json"));
  if (result !== null) return { run: listRun(names, result) };
  const files = ["campaign.json", "result.json"].map((file) => join(folder, file));
  return files.some((file) => existsSync(file)) ? { unreadable: names.join("/") } : {};
}

async function readBrief(store: string, path: string): Promise<CampaignBrief | undefined> {
  const folder = join(store, path);
  const result = await readCampaign(folder);
  if (result === null) return undefined;
  // If the store itself is a campaign, its sibling folders are outside the store.
  const earlier = path === "" ? [] : await readEarlierCampaigns(folder, result);
  return {
    headline: campaignHeadline(result, earlier),
    counts: countsInWords(result) || "no runs",
    findings: listFindings(result, earlier).new.map((one) => ({
      name: one.name,
      title: findingTitle(one),
    })),
    gaps: gapsOf(result, earlier).flatMap(({ text, isAlarm }) => (isAlarm ? text : [])),
  };
}

function listCampaign(
  names: readonly string[],
  { name, night }: Pick<RememberedCampaign, "name" | "night">,
): ListedCampaign {
  const distinct = (values: readonly string[]) => [...new Set(values)].sort();
  const { skipped: _, ...ran } = night.counts;
  const cells = night.cells.map((cell) => cell.name);
  return {
    ...night,
    path: names.join("/"),
    href: storeHref(...names, "index.html"),
    name,
    runs: Object.values(ran).reduce((sum, count) => sum + count, 0),
    workloads: distinct(cells.map(({ workload }) => workload)),
    subjects: distinct(cells.map(({ subject }) => subject)),
    bugs: distinct(cells.flatMap(({ bug }) => bug ?? [])),
  };
}

function listRun(names: readonly string[], result: RunResult): ListedRun {
  const { sentence, workload, subject, bug, driver, seed } = result;
  return {
    path: names.join("/"),
    href: storeHref(...names, "report.html"),
    outcome: runOutcome(result),
    anomaly: worstClass(result.checks) ?? symptomsOf(result)[0]?.class ?? null,
    sentence,
    workload,
    subject,
    bug,
    driver,
    seed,
    startedAt: result.startedAt,
    durationMs: result.durationMs,
  };
}

function newestFirst(a: { startedAt: string }, b: { startedAt: string }): number {
  return a.startedAt < b.startedAt ? 1 : a.startedAt > b.startedAt ? -1 : 0;
}
