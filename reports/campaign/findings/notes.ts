import type { CampaignRun, Notes } from "../campaign.ts";
import { cellName, findingsIn, namesIn } from "../cells.ts";
import type { Finding } from "./findings-over.ts";
import { covers, findingId, formerName, independentSymptoms } from "./name-finding.ts";

// Applies users' notes to findings. Notes map a finding's name to free text, such as `known, ticket 123`. A baseline has the same
// form, and the findings that it marks as known do not fail a campaign.

export type NotedFinding = Finding & {
  /** Null if the finding has no note. */
  readonly note: string | null;
};

/** Whether a note marks the defect as fixed, by starting with `fixed` or `mended`. */
function isFixed(note: string): boolean {
  return /^\s*(mended|fixed)\b/i.test(note);
}

/** The names that the notes mark as known. */
export function knownNames(notes: Notes): string[] {
  return Object.entries(notes).flatMap(([name, note]) => (isFixed(note) ? [] : name));
}

/** Whether the notes mark this finding as known. */
export function isKnown(name: string | undefined, notes: Notes = {}): boolean {
  if (name === undefined) return false;
  return knownNames(notes).some((noted) => covers(noted, name) || covers(noted, formerName(name)));
}

/** Whether the notes cover the run's main finding and every other finding that needs its own entry. */
export function isKnownRun(run: CampaignRun, notes?: Notes): boolean {
  const own = independentSymptoms(run.digest?.symptoms ?? []);
  return [findingsIn(run)[0], ...namesIn(cellName(run), own)].every((name) => isKnown(name, notes));
}

/** Adds the notes from before the latest campaign. A finding that recurs although noted as fixed becomes `back`. */
export function withNotes(findings: readonly Finding[], notes: Notes): NotedFinding[] {
  const byId = new Map(Object.entries(notes).map(([name, note]) => [findingId(name), note]));
  return findings.map((finding) => {
    const note = byId.get(findingId(finding.name)) ?? null;
    const isBack = note !== null && isFixed(note) && finding.runsNow > 0;
    return { ...finding, note, state: isBack ? "back" : finding.state };
  });
}
