import type { FileFacts } from "porcupine-ts/node";
import { plural } from "../../../../reports/wording/describe.ts";
import type { Output } from "../../terminal/output.ts";

type Reading = Pick<
  FileFacts,
  "nilReads" | "truncatedAtLine" | "knownOrder" | "notes" | "weakEvidence"
>;

const missingOrder = {
  session:
    "the history records no real time, so levels that need it, such as strict-serializable, are not checked",
  none: "the history records neither real time nor sessions, so the strict and strong levels are not checked",
};

/** One note for each thing that the reader assumed or left out. A truncated ending comes first. */
export function notesOnReading(facts: Reading): string[] {
  const { nilReads = 0, truncatedAtLine, knownOrder = "real-time" } = facts;
  const notes = [...(facts.notes ?? [])];
  if (truncatedAtLine !== null) {
    const ignored = `ignored line ${truncatedAtLine}, because the file ends in the middle of it`;
    notes.unshift(`${ignored}. To check the whole history, restore the complete file.`);
  }
  if (knownOrder !== "real-time") notes.push(missingOrder[knownOrder]);
  if (nilReads > 0) {
    const left = `ignored ${plural(nilReads, "read")} of nil, because nil means an unknown value in this format`;
    notes.push(`${left}. If nil means that the key did not exist, pass --nil absent.`);
  }
  if (facts.weakEvidence === "no-reads") {
    notes.push("no read succeeded, so this history cannot show a lost or stale value");
  }
  return notes;
}

/** Even `--quiet` says that a verdict covers only part of a file. */
export function printNotes(output: Output, facts: Reading, prefix = ""): void {
  for (const [at, note] of notesOnReading(facts).entries()) {
    if (at === 0 && facts.truncatedAtLine !== null) output.warn(prefix + note);
    else output.note(prefix + note);
  }
}
