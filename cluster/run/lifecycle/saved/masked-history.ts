// `history.jsonl` keeps what the system returned, so its masked copy is what gets published. That copy is empty until it is
// complete. A full disk or a kill therefore never leaves a history that looks as if it needed no masking.

import { renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { readHistory } from "porcupine-ts/node";
import { awaitsMasking, maskedHistoryName } from "../../../../reports/store/shown-history.ts";
import { noteSecrets, reserveNote } from "../../../interfaces/secrets/history-secrets.ts";
import { maskOp } from "../../../interfaces/secrets/mask-data.ts";
import { type JournalFile, openJournalFile } from "./journal-file.ts";

/** Call this before the first line of a history that may receive secrets. */
export function requireMasking(runDir: string): void {
  writeFileSync(join(runDir, maskedHistoryName), "");
  reserveNote(runDir);
}

/** Fills the empty copy, or removes it if the history has no secret. After an error, it can be called again. */
export async function finishMasking(runDir: string): Promise<void> {
  if (!awaitsMasking(runDir)) return;
  if (noteSecrets(runDir)) await writeMaskedHistory(runDir);
  else rmSync(join(runDir, maskedHistoryName));
}

export async function writeMaskedHistory(runDir: string): Promise<void> {
  const { header, ops } = await readHistory(join(runDir, "history.jsonl"));
  const partial = join(runDir, `${maskedHistoryName}.${process.pid}.partial`);
  let copy: JournalFile | undefined;
  try {
    copy = openJournalFile(partial, header);
    for (const op of ops) copy.append(maskOp(op));
    renameSync(partial, join(runDir, maskedHistoryName));
  } catch (error) {
    // The journal's own message would name the partial file.
    throw (error as Error).cause ?? error;
  } finally {
    copy?.close();
    rmSync(partial, { force: true });
  }
}
