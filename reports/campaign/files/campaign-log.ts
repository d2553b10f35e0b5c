import { appendFile } from "node:fs/promises";
import { join } from "node:path";
import { hasCode, ReportError } from "../../errors.ts";
import { parseJsonLine } from "../../nodes/byte-lines.ts";
import { isListOf, isNumber, isRecord, isText } from "../../schema/shapes.ts";
import type { CampaignSummary } from "../campaign-summary.ts";
import { isShrinkAttempt } from "../findings/shrinks.ts";
import { readPlain } from "./read-plain-file.ts";

/**
 * Summarizes the campaigns in a folder, one JSON line each. The last line for a campaign folder wins. This preserves campaigns
 * whose folders are deleted, and lets many be read at once.
 */
export const campaignLogFile = "nights.jsonl";

/** Written into each line. A line with a higher number comes from a later version. */
const format = 1;

/** Enough for hundreds of thousands of campaigns. */
const bytesMax = 512 * 2 ** 20;

export type RememberedCampaign = {
  /** The campaign's name. */
  readonly name: string;
  /** The campaign's folder, which is next to the file. */
  readonly folder: string;
  /** The folder's `folderStamp` when it was read. */
  readonly stamp: string;
  /** The campaign's summary. */
  readonly night: Omit<CampaignSummary, "base">;
};

/** Keyed by folder. Skips damaged lines and lines from a later version. */
export async function readCampaignLog(parent: string): Promise<Map<string, RememberedCampaign>> {
  const lines = await readLines(parent);
  return new Map(lines.filter(isRemembered).map((line) => [line.folder, line]));
}

/** Throws a `ReportError` and writes nothing if a later version has written to the file. */
export async function appendCampaignLog(
  parent: string,
  campaigns: readonly RememberedCampaign[],
): Promise<void> {
  const file = join(parent, campaignLogFile);
  const newer = (await readLines(parent)).find(({ whitewater }) => Number(whitewater) > format);
  if (newer !== undefined) {
    throw new ReportError(
      "E_NEWER_FORMAT",
      `${file} was written by a newer version of Whitewater (format ${newer["whitewater"]}; this version supports ${format}). Update Whitewater, or choose another folder with --out`,
      { folder: parent },
    );
  }
  const lines = campaigns.map((night) => `${JSON.stringify({ whitewater: format, ...night })}\n`);
  if (lines.length === 0) return;
  await appendFile(file, lines.join("")).catch((error: unknown) => {
    // Without write permission, skip the update. The campaign folders are then read again next time.
    if (!["EACCES", "EPERM", "EROFS"].some((code) => hasCode(error, code))) throw error;
  });
}

async function readLines(parent: string): Promise<Record<string, unknown>[]> {
  const text = (await readPlain(join(parent, campaignLogFile), bytesMax)) ?? "";
  return text
    .split("\n")
    .map(parseJsonLine<unknown>)
    .filter(isRecord);
}

function isRemembered(
  line: Record<string, unknown>,
): line is RememberedCampaign & Record<string, unknown> {
  const { whitewater, name, folder, stamp, night } = line;
  return (
    whitewater === format &&
    [name, folder, stamp].every(isText) &&
    isRecord(night) &&
    isText(night["startedAt"]) &&
    isNumber(night["durationMs"]) &&
    isRecord(night["counts"]) &&
    Array.isArray(night["cells"]) &&
    Array.isArray(night["sightings"]) &&
    isListOf(night["shrinks"] ?? [], isShrinkAttempt)
  );
}
