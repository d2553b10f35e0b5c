import { join } from "node:path";
import { writeWhole } from "../../write-whole.ts";
import type { CampaignResult } from "../campaign.ts";

/**
 * `campaign.json` without its runs. This file is small and rarely written, so it survives a full disk or a power loss that
 * damages `campaign.json`. Together with `progress.jsonl` it restores the whole campaign.
 */
export const headerFile = "header.json";

export function writeHeader(folder: string, result: CampaignResult): Promise<void> {
  return writeWhole(join(folder, headerFile), `${JSON.stringify({ ...result, runs: [] })}\n`);
}
