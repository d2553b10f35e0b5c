import { join } from "node:path";
import { readCampaign, readEarlierCampaigns } from "../campaign/files/read-campaign.ts";
import { readDigest, readResultFile } from "../campaign/files/read-digest.ts";
import { readStatusFile } from "../campaign/files/read-status-file.ts";
import type { ComparedRun, Listing } from "../campaign/page-data.ts";
import { renderCampaignPage } from "../html/campaign-page.ts";
import { type ManyPage, renderMany } from "../html/render-many.ts";
import { placesOfPage } from "../store/campaign-folder.ts";
import { plural } from "../wording/describe.ts";
import { escapeHtml } from "../wording/escape-html.ts";
import { isPlainFolder } from "./store-file.ts";
import { storeHref } from "./store-path.ts";

// The pages that the server renders itself.

export function renderHome(store: string, listing: Listing): Promise<ManyPage> {
  const { campaigns, runs } = listing;
  const title = `${plural(campaigns.length, "campaign")}, ${plural(runs.length, "single run")}`;
  return renderMany({
    title: `Whitewater: ${title}`,
    header: `<header class="verdict"><h1>${escapeHtml(title)}</h1>
<ul class="facts"><li>${escapeHtml(store)}</li></ul></header>`,
    data: { kind: "home", listing },
  });
}

/** Renders a live page that polls for finished runs. Returns null if the folder holds no campaign. */
export async function renderLiveCampaign(
  folder: string,
  names: readonly string[],
): Promise<ManyPage | null> {
  const result = await readCampaign(folder);
  if (result === null) return null;
  return renderCampaignPage({
    result,
    ...placesOfPage(folder),
    // If the store itself is a campaign, its sibling folders are outside the store.
    earlier: names.length === 0 ? [] : await readEarlierCampaigns(folder, result),
    server: { news: `/news.json?${new URLSearchParams({ path: names.join("/") })}`, home: "/" },
    now: await readStatusFile(folder),
  });
}

/** Null when one of the folders holds no finished run. */
export async function renderCompare(
  left: { readonly folder: string; readonly names: readonly string[] },
  right: { readonly folder: string; readonly names: readonly string[] },
): Promise<ManyPage | null> {
  const [a, b] = await Promise.all([readCompared(left), readCompared(right)]);
  if (a === null || b === null) return null;
  return renderMany({
    title: "Whitewater: two runs",
    header: "",
    data: { kind: "compare", home: "/", left: a, right: b },
  });
}

async function readCompared(of: {
  readonly folder: string;
  readonly names: readonly string[];
}): Promise<ComparedRun | null> {
  const result = await readResultFile(join(of.folder, "result.json"));
  if (result === null || !(await isPlainFolder(of.folder))) return null;
  const { workload, subject, bug, driver, seed, verdict, sentence, startedAt } = result;
  const { durationMs, operations, environment } = result;
  return {
    report: storeHref(...of.names, "report.html"),
    run: {
      workload,
      subject,
      bug,
      driver,
      seed,
      verdict,
      sentence,
      startedAt,
      durationMs,
      operations,
      schedule: scheduleOf(result.repeat),
      runDir: null,
      digest: await readDigest(of.folder, result),
      ...(environment.length === 0 ? {} : { environment: environment.join("; ") }),
      ...(result.interrupted && { interrupted: true }),
    },
  };
}

/** The reproduce command shows which schedule replaced the workload's own. */
function scheduleOf(repeat: string): string {
  return /--nemesis (\S+)/.exec(repeat)?.[1] ?? "own";
}
