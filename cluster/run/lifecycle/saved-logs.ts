import { readdirSync } from "node:fs";
import { join } from "node:path";

/** The folder with the logs of a run; null when none were saved, for example because no node was started. */
export function findSavedLogs(runDir: string): string | null {
  const folder = join(runDir, "logs");
  try {
    return readdirSync(folder).length > 0 ? folder : null;
  } catch {
    return null;
  }
}

/** Sets `logFolder` on an error that ended a run, so that whoever prints the error can print the path. */
export function withSavedLogs(error: unknown, runDir: string): unknown {
  const logFolder = findSavedLogs(runDir);
  return error instanceof Error && logFolder !== null ? Object.assign(error, { logFolder }) : error;
}
