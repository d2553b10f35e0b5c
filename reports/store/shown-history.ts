import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** A run has this copy only if its history may hold a secret. */
export const maskedHistoryName = "history.masked.jsonl";

/** The history that reports may show. */
export function shownHistory(runDir: string): string {
  const masked = join(runDir, maskedHistoryName);
  return existsSync(masked) ? masked : join(runDir, "history.jsonl");
}

/** Whether the masked copy has replaced the history, as in the upload of a generated workflow. */
export function isHistoryMasked(runDir: string): boolean {
  const [shown, history] = [shownHistory(runDir), join(runDir, "history.jsonl")];
  return shown !== history && readFileSync(shown).equals(readFileSync(history));
}
