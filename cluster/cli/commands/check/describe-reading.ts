import type { FileFacts } from "porcupine-ts/node";
import { plural } from "../../../../reports/wording/describe.ts";

/** One note for each part of a history that the reader left out. */
export function notesOnReading({
  nilReads = 0,
  truncatedAtLine,
}: Pick<FileFacts, "nilReads" | "truncatedAtLine">): string[] {
  const notes: string[] = [];
  if (truncatedAtLine !== null) {
    notes.push(
      `line ${truncatedAtLine} is torn: the file ends in the middle of it, so it is left out`,
    );
  }
  if (nilReads > 0) {
    const left = `${plural(nilReads, "read")} of nil left out, because nil means an unknown value there`;
    notes.push(`${left}; if it means that nothing was found, pass --nil absent`);
  }
  return notes;
}
