import { existsSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join, relative, resolve } from "node:path";
import type { CampaignResult } from "../campaign/campaign.ts";
import type { CampaignSummary } from "../campaign/campaign-summary.ts";
import type { CampaignPlace } from "../campaign/findings/finding-steps.ts";
import type { CampaignData } from "../campaign/page-data.ts";
import { renderCampaignPage } from "../html/campaign-page.ts";
import { writeWhole } from "../write-whole.ts";
import { absoluteLauncher, launcher } from "./runs-folder.ts";
import { writeCampaignExports } from "./write-exports.ts";

const reports = ["findings.yaml", "report.md", "junit.xml", "ctrf.json", "index.html"];

export function hasCampaignReports(folder: string): boolean {
  return reports.every((file) => existsSync(join(folder, file)));
}

/** Removes only files that can be rebuilt from `campaign.json`. */
export async function removeCampaignReports(folder: string): Promise<void> {
  for (const file of reports) await rm(join(folder, file), { force: true });
}

export function campaignPlace(folder: string): CampaignPlace {
  return { launcher: launcher(), runDir: relative(".", folder) };
}

export function placesOfPage(folder: string): Pick<CampaignData, "place" | "home"> {
  const home = { launcher: absoluteLauncher(), runDir: resolve(folder) };
  return { place: campaignPlace(folder), home };
}

export type WriteCampaign = (result: CampaignResult, isLast: boolean) => Promise<void>;

/**
 * Writes the whole campaign after a run, unless writing would take more than a twentieth of the time. With many thousands of
 * runs, writing costs more than simulating a run, and the run log has every run anyway. Writes for parallel runs are
 * serialized.
 */
export function campaignWriter(folder: string, earlier: readonly CampaignSummary[]): WriteCampaign {
  let dueMs = 0;
  let before = Promise.resolve();
  const write: WriteCampaign = async (result, isLast) => {
    const beganMs = performance.now();
    if (!isLast && beganMs < dueMs) return;
    try {
      await writeCampaign(folder, result, earlier);
    } catch {
      // Outdated reports could show a pass that no longer holds, and they take up the space that is needed.
      await removeCampaignReports(folder);
      await writeCampaign(folder, result, earlier);
    } finally {
      const endedMs = performance.now();
      dueMs = endedMs + (endedMs - beganMs) * 20;
    }
  };
  return (result, isLast) => {
    const written = before.then(() => write(result, isLast));
    before = written.catch(() => undefined);
    return written;
  };
}

async function writeCampaign(
  folder: string,
  result: CampaignResult,
  earlier: readonly CampaignSummary[],
): Promise<void> {
  await writeWhole(join(folder, "campaign.json"), `${JSON.stringify(result, null, 1)}\n`);
  await writeCampaignExports(folder, result, earlier);
  // The largest file goes last, so that a nearly full disk still gets the others.
  const page = await renderCampaignPage({
    result,
    earlier,
    ...placesOfPage(folder),
    server: null,
    now: null,
  });
  await writeWhole(join(folder, "index.html"), page.html);
}
