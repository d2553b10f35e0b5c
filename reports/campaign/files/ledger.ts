import { appendFileSync, statSync, truncateSync } from "node:fs";
import { join } from "node:path";
import { writeWhole } from "../../store/write-whole.ts";
import type { CampaignRun } from "../campaign.ts";
import { parseRun } from "./parse-run.ts";
import { readPlain } from "./read-plain-file.ts";

/**
 * A campaign's runs as they end, one JSON line each: `progress.jsonl`. Appended at once, so that a
 * campaign that is killed has lost nothing, and that whoever follows it reads only what is new.
 */
export const ledgerFile = "progress.jsonl";

/** Some fifty thousand runs. */
const bytesMax = 256 * 2 ** 20;

/** Throws if the file cannot be written. A partial line is removed, because it would spoil the next one. */
export function appendToLedger(folder: string, run: CampaignRun): void {
  const file = join(folder, ledgerFile);
  const size = statSync(file, { throwIfNoEntry: false })?.size;
  try {
    appendFileSync(file, `${JSON.stringify(run)}\n`);
  } catch (error) {
    if (size !== undefined) truncateSync(file, size);
    throw error;
  }
}

/** Makes the ledger hold these runs and no others. */
export function rewriteLedger(folder: string, runs: readonly CampaignRun[]): Promise<void> {
  return writeWhole(
    join(folder, ledgerFile),
    runs.map((run) => `${JSON.stringify(run)}\n`).join(""),
  );
}

/** The runs of a campaign so far; none where there is no ledger that can be read. */
export async function readLedger(folder: string): Promise<CampaignRun[]> {
  return parseLedger((await readPlain(join(folder, ledgerFile), bytesMax)) ?? "");
}

/** The whole lines of a ledger's text; a torn last line and damaged ones are left out. */
export function parseLedger(text: string): CampaignRun[] {
  return text.split("\n").flatMap((line) => {
    try {
      return parseRun(JSON.parse(line)) ?? [];
    } catch {
      return [];
    }
  });
}
