import { join } from "node:path";
import type { CampaignResult } from "../campaign/campaign.ts";
import type { CampaignSummary } from "../campaign/campaign-summary.ts";
import { undecidedFile, undecidedLines } from "../explanation/by-checker/trial-view.ts";
import { formatCtrf } from "../exports/ctrf.ts";
import { formatFindings } from "../exports/findings-yaml.ts";
import { formatJUnit } from "../exports/junit.ts";
import { formatCampaignMarkdown, formatRunMarkdown } from "../exports/markdown-reports.ts";
import { type Suite, suiteOfCampaign, suiteOfRun } from "../exports/suite.ts";
import type { RunResult } from "../result.ts";
import type { ViewModel } from "../view-model.ts";
import { writeWhole } from "../write-whole.ts";

/** Writes `report.md`, `junit.xml`, `ctrf.json` and any `undecided.yaml` next to a run's page. */
export async function writeRunExports(
  folder: string,
  result: RunResult,
  view: ViewModel,
): Promise<void> {
  await writeWhole(join(folder, "report.md"), formatRunMarkdown(view));
  await writeSuite(folder, suiteOfRun(result, view.focuses[0]?.class));
  const lines = undecidedLines(result);
  // Users append this file to a baseline, whose last line may lack its end.
  if (lines[0]) await writeWhole(join(folder, undecidedFile), `\n${lines.join("\n")}\n`);
}

/** Writes `report.md`, `findings.yaml`, `junit.xml` and `ctrf.json` next to a campaign's index. */
export async function writeCampaignExports(
  folder: string,
  campaign: CampaignResult,
  earlier: readonly CampaignSummary[],
): Promise<void> {
  await writeWhole(join(folder, "findings.yaml"), formatFindings(campaign, earlier));
  const markdown = formatCampaignMarkdown(campaign, { earlier });
  await writeWhole(join(folder, "report.md"), markdown);
  await writeSuite(folder, suiteOfCampaign(campaign));
}

async function writeSuite(folder: string, suite: Suite): Promise<void> {
  await writeWhole(join(folder, "junit.xml"), formatJUnit(suite));
  await writeWhole(join(folder, "ctrf.json"), formatCtrf(suite));
}
