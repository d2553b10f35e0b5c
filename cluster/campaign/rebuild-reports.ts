import { existsSync } from "node:fs";
import { join } from "node:path";
import type { CampaignRun } from "../../reports/campaign/campaign.ts";
import { ReportError } from "../../reports/errors.ts";
import { readResult, writeReport } from "../../reports/store/run-folder.ts";
import { awaitsMasking, maskedHistoryName } from "../../reports/store/shown-history.ts";
import { notedSecrets } from "../interfaces/secrets/history-secrets.ts";
import { addSecret, secretForms } from "../interfaces/secrets/secrets.ts";
import { writeMaskedHistory } from "../run/lifecycle/saved/masked-history.ts";
import { isRunFolder } from "./campaign-records.ts";

const reports = ["report.html", "report.md", "junit.xml", "ctrf.json"];

/** Whether a run should have reports and does not, usually because the disk was full. */
export function lacksReports(
  folder: string,
  { runDir, verdict, environment }: CampaignRun,
): boolean {
  if (runDir === null) return verdict === "invalid" && environment !== undefined;
  const exists = (file: string): boolean => existsSync(join(folder, runDir, file));
  // A folder that is gone was deleted on purpose, unless the run recorded a failure.
  if (environment === undefined && !exists(".")) return false;
  return isRunFolder(runDir) && !reports.every(exists);
}

/**
 * Writes a run's reports from its stored result. Without one, `replay` runs it again; it returns null for real
 * clusters, whose runs do not repeat. The verdict never changes. Throws if the disk is still full.
 */
export async function rebuildReports(
  folder: string,
  run: CampaignRun,
  replay: () => Promise<CampaignRun | null>,
  onWarning: (line: string) => void,
): Promise<CampaignRun> {
  const { environment: _, ...clean } = run;
  try {
    if (run.runDir !== null) {
      const runDir = join(folder, run.runDir);
      await catchUpMasking(runDir);
      await writeReport(runDir);
      // The stored result lists what else the environment did to the run.
      const { environment } = await readResult(runDir);
      return environment.length === 0 ? clean : { ...clean, environment: environment.join("; ") };
    }
  } catch (error) {
    if (!(error instanceof ReportError)) throw error;
  }
  const again = await replay();
  if (again?.environment !== undefined || again?.interrupted) return run;
  if (again?.verdict === run.verdict) return again;
  const kept = run.runDir === null ? "" : `; its remaining files are in ${run.runDir}`;
  onWarning(`cannot rebuild the report of this run, which stays ${run.verdict}${kept}`);
  return { ...clean, runDir: null };
}

/** The full disk may also have prevented the masked copy. Without the run's note, the tokens of its logins are unknown. */
async function catchUpMasking(runDir: string): Promise<void> {
  const noted = notedSecrets(runDir);
  noted?.forEach(addSecret);
  // An earlier release left no empty copy.
  const isMissing = secretForms.size > 0 && !existsSync(join(runDir, maskedHistoryName));
  const isDue = isMissing || (noted !== null && awaitsMasking(runDir));
  if (isDue && existsSync(join(runDir, "history.jsonl"))) await writeMaskedHistory(runDir);
}
