import type { FileFacts } from "porcupine-ts/node";
import { plural } from "../../../../reports/wording/describe.ts";

/** One note for each part of a history that the reader left out. */
export function notesOnReading({
  nilReads = 0,
  truncatedAtLine,
}: Pick<FileFacts, "nilReads" | "truncatedAtLine">): string[] {
  const notes: string[] = [];
  if (truncatedAtLine !== null) {
    notes.push(`ignored line ${truncatedAtLine}, because the file ends in the middle of it`);
  }
  if (nilReads > 0) {
    const left = `ignored ${plural(nilReads, "read")} of nil, because nil means an unknown value in this format`;
    notes.push(`${left}. If nil means that the key did not exist, pass --nil absent.`);
  }
  return notes;
}
