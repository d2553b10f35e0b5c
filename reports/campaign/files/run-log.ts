import { appendFileSync, statSync, truncateSync } from "node:fs";
import { join } from "node:path";
import { parseJsonLine } from "../../nodes/byte-lines.ts";
import { writeWhole } from "../../write-whole.ts";
import type { CampaignRun } from "../campaign.ts";
import { parseRun } from "./parse-run.ts";
import { readPlain } from "./read-plain-file.ts";

/**
 * The run log, with one JSON line per finished run. Each line is appended immediately, so a killed campaign loses nothing and
 * a follower reads only new lines.
 */
export const runLogFile = "progress.jsonl";

/** Enough for about fifty thousand runs. */
const bytesMax = 256 * 2 ** 20;

/** Throws if the file cannot be written. A partial line is removed, because it would spoil the next one. */
export function appendToRunLog(folder: string, run: CampaignRun): void {
  const file = join(folder, runLogFile);
  const size = statSync(file, { throwIfNoEntry: false })?.size;
  try {
    appendFileSync(file, `${JSON.stringify(run)}\n`);
  } catch (error) {
    if (size !== undefined) truncateSync(file, size);
    throw error;
  }
}

/** Replaces the content of the run log with these runs. */
export function rewriteRunLog(folder: string, runs: readonly CampaignRun[]): Promise<void> {
  return writeWhole(
    join(folder, runLogFile),
    runs.map((run) => `${JSON.stringify(run)}\n`).join(""),
  );
}

/** Returns the runs of a campaign so far, or an empty list if the run log is unreadable. */
export async function readRunLog(folder: string): Promise<CampaignRun[]> {
  return parseRunLog((await readPlain(join(folder, runLogFile), bytesMax)) ?? "");
}

/** Parses the run log. A torn last line and damaged lines are skipped. */
export function parseRunLog(text: string): CampaignRun[] {
  return text.split("\n").flatMap((line) => parseRun(parseJsonLine(line)) ?? []);
}
