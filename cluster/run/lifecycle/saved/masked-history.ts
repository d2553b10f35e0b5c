import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { readHistory } from "porcupine-ts/node";
import { maskedHistoryName } from "../../../../reports/store/shown-history.ts";
import { maskOp } from "../../../interfaces/secrets/mask-data.ts";
import { type JournalFile, openJournalFile } from "./journal-file.ts";

/** Writes the copy of the history that reports show, unless it exists. */
export async function writeMaskedHistory(runDir: string): Promise<void> {
  const [history, file] = [join(runDir, "history.jsonl"), join(runDir, maskedHistoryName)];
  if (existsSync(file) || !existsSync(history)) return;
  const { header, ops } = await readHistory(history);
  let copy: JournalFile | undefined;
  try {
    copy = openJournalFile(file, header);
    for (const op of ops) copy.append(maskOp(op));
  } catch (error) {
    // A report would take a part for the whole history.
    rmSync(file, { force: true });
    throw error;
  } finally {
    copy?.close();
  }
}
