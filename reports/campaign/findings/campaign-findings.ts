import { plural } from "../../wording/describe.ts";
import type { CampaignResult, CellName } from "../campaign.ts";
import { type CampaignSummary, cleanRuns, summaryOf } from "../campaign-summary.ts";
import { cellKey } from "../cells.ts";
import { some } from "../evidence-gaps.ts";
import { slowdowns, slowdownsInWords } from "../slower-campaign.ts";
import { type Finding, findingsOver } from "./findings-over.ts";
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

const shownMax = 3;

/** `New: raft-kv, liveness (3 runs). Gone: raft-kv, exits.` For the first campaign, lists its findings. */
export function changesInWords(
  findings: readonly NotedFinding[],
  {
    result,
    earlier,
  }: { readonly result: CampaignResult; readonly earlier: readonly CampaignSummary[] },
): string {
  const named = findings.filter(({ runs }) => runs > 0);
  const inState = (state: Finding["state"]) => named.filter((finding) => finding.state === state);
  const before = earlier.at(-1);
  if (before === undefined) {
    const [found] = listed("Found", named);
    return found ?? "There is no earlier campaign to compare with.";
  }
  const parts = [
    ...listed("Regressions", inState("back")),
    ...listed("New", inState("new")),
    ...listed("More frequent than before", inState("worse")),
    ...slowdownsInWords(slowdowns([...earlier, summaryOf(result, "")])),
    ...listed(
      "Gone",
      named.filter(({ goneSince }) => goneSince === result.startedAt),
    ),
    ...listed(
      "Not seen, but too few runs to rule out",
      inState("missing").filter(({ last }) => last.startedAt === before.startedAt),
    ),
  ];
  if (parts.length > 0) return parts.join(" ");
  const isFound = named.some(({ runsNow }) => runsNow > 0);
  return isFound ? "No new findings: all were seen before." : "No new findings.";
}

function listed(title: string, findings: readonly NotedFinding[]): string[] {
  if (findings.length === 0) return [];
  const shown = findings.map(({ name, runsNow }) => {
    return runsNow === 0 ? name : `${name} (${plural(runsNow, "run")})`;
  });
  return [`${title}: ${some(shown, shownMax)}.`];
}
