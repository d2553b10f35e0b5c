import { statSync } from "node:fs";
import { join } from "node:path";
import { runLogFile } from "./run-log.ts";

const files = ["campaign.json", runLogFile, "result.json"];

/**
 * Changes whenever the relevant files of a campaign or run folder may have changed. It is synchronous because promises would
 * take ten times as long for hundreds of folders.
 */
export function folderStamp(folder: string): string {
  return files.map((name) => stampOf(join(folder, name))).join(" ");
}

function stampOf(file: string): string {
  try {
    const stat = statSync(file, { throwIfNoEntry: false });
    return stat === undefined ? "" : `${stat.mtimeMs}:${stat.size}`;
  } catch {
    return ""; // a symlink loop, or no permission
  }
}
