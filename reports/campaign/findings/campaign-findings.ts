import type { CampaignResult, CellName } from "../campaign.ts";
import { type CampaignSummary, cleanRuns, summaryOf } from "../campaign-summary.ts";
import { cellKey } from "../cells.ts";
import { findingsOver } from "./findings-over.ts";
import { type NotedFinding, withNotes } from "./notes.ts";
import { attemptsOf, bestAttempt, type PastAttempt } from "./shrinks.ts";

/** `shrink` is the best attempt of any campaign to shrink the finding. */
export type CampaignFinding = NotedFinding & { readonly shrink: PastAttempt | undefined };

/** Sort order, most urgent first. */
const order = { back: 0, new: 1, worse: 2, known: 3, missing: 4, gone: 5 } as const;

/** All findings of a campaign and the earlier campaigns, with their notes. Changes come first. */
export function campaignFindings(
  result: CampaignResult,
  earlier: readonly CampaignSummary[],
): CampaignFinding[] {
  const campaigns = [...earlier, summaryOf(result, "")];
  return withNotes(findingsOver(campaigns), result.notes ?? {})
    .map((finding) => ({ ...finding, shrink: bestAttempt(attemptsOf(finding.name, campaigns)) }))
    .sort((a, b) => order[a.state] - order[b.state]);
}

export type GoneFinding = {
  readonly name: string;
  /** The start of the last campaign that saw it (ISO 8601). */
  readonly lastSeenAt: string;
  /** The valid runs of its cells since then. */
  readonly validRuns: number;
};

/**
 * The findings that this campaign has shown to be gone. Another image of the same system counts as a new test. Removing a
 * planted bug from the matrix does not.
 */
export function goneFindings(
  result: CampaignResult,
  earlier: readonly CampaignSummary[],
): GoneFinding[] {
  const campaigns = [...earlier, summaryOf(result, "")];
  const inAnyImage = ({ image: _, ...cell }: CellName): string => cellKey(cell);
  return campaignFindings(result, earlier).flatMap(({ name, runs, goneSince, cells, last }) => {
    if (runs === 0 || goneSince !== result.startedAt) return [];
    const own = campaigns
      .flatMap((campaign) => campaign.cells.map((cell) => cell.name))
      .filter((cell) => cellKey(cell) in cells)
      .map(inAnyImage);
    const valid = campaigns
      .filter(({ startedAt, isBlind }) => startedAt > last.startedAt && !isBlind)
      .map((campaign) => campaign.cells.filter((cell) => own.includes(inAnyImage(cell.name))))
      .map((tested) => tested.reduce((sum, cell) => sum + cleanRuns(cell), 0));
    const validRuns = valid.reduce((sum, count) => sum + count, 0);
    return valid.at(-1) ? [{ name, lastSeenAt: last.startedAt, validRuns }] : [];
  });
}
