import { existsSync } from "node:fs";
import { join } from "node:path";

/** A run has this copy only if its history may hold a secret. */
export const maskedHistoryName = "history.masked.jsonl";

/** The history that reports may show. */
export function shownHistory(runDir: string): string {
  const masked = join(runDir, maskedHistoryName);
  return existsSync(masked) ? masked : join(runDir, "history.jsonl");
}
