import { existsSync, statSync } from "node:fs";
import { join } from "node:path";

/** A copy of the history in which secrets are masked. A run has it only if its history may hold a secret. */
export const maskedHistoryName = "history.masked.jsonl";

/** The history that reports may show. */
export function shownHistory(runDir: string): string {
  const masked = join(runDir, maskedHistoryName);
  return existsSync(masked) ? masked : join(runDir, "history.jsonl");
}

/** The history that checks read. A run that was downloaded from CI has only the masked copy. */
export function storedHistory(runDir: string): string {
  const raw = join(runDir, "history.jsonl");
  return existsSync(raw) ? raw : shownHistory(runDir);
}

/** The masked copy is empty during a run, and stays empty after a kill or on a full disk. */
export function awaitsMasking(runDir: string): boolean {
  return statSync(join(runDir, maskedHistoryName), { throwIfNoEntry: false })?.size === 0;
}

export function unmaskedAdvice(runDir: string): string {
  return `The history is in ${join(runDir, "history.jsonl")}. It is not masked, so do not publish it. For a masked report, free some space, keep the run's secret variables set, and run \`whitewater check\` on that folder with --report FILE. Review that report before you share it, because it can still have the tokens of logins.`;
}
