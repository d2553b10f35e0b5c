import { plural } from "../../wording/describe.ts";
import type { CampaignResult } from "../campaign.ts";
import { type CampaignSummary, summaryOf } from "../campaign-summary.ts";
import { some } from "../evidence-gaps.ts";
import { slowdowns, slowdownsInWords } from "../slower-campaign.ts";
import { type Finding, findingsOver } from "./findings-over.ts";
import { type NotedFinding, withNotes } from "./notes.ts";

/** Sort order, most urgent first. */
const order = { back: 0, new: 1, worse: 2, known: 3, missing: 4, gone: 5 } as const;

/** All findings of a campaign and the earlier campaigns, with their notes. Changes come first. */
export function campaignFindings(
  result: CampaignResult,
  earlier: readonly CampaignSummary[],
): NotedFinding[] {
  const findings = findingsOver([...earlier, summaryOf(result, "")]);
  return withNotes(findings, result.notes ?? {}).sort((a, b) => order[a.state] - order[b.state]);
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
