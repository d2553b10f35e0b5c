import { stringify } from "yaml";
import type { CampaignResult, Notes } from "../campaign/campaign.ts";
import type { CampaignSummary } from "../campaign/campaign-summary.ts";
import { campaignFindings } from "../campaign/findings/campaign-findings.ts";
import { type Finding, rateOf } from "../campaign/findings/findings-over.ts";
import { findingId } from "../campaign/findings/name-finding.ts";

const head = `# The findings of this campaign, by name. Replace the notes with your own, such as "known, ticket 123" or "fixed in v2.3".
# To show your notes in later campaigns, copy this file to whitewater-findings.yaml next to the folder that holds the campaigns.
# With --baseline FILE, a campaign fails only for findings that are not in FILE, or whose note starts with "fixed".
`;

/** The prefix of a generated note. */
const generated = "seen in ";

/** A campaign's `findings.yaml`: all findings of this campaign and the earlier campaigns. */
export function formatFindings(
  campaign: CampaignResult,
  earlier: readonly CampaignSummary[],
): string {
  const findings = campaignFindings(campaign, earlier);
  const entries = findings.map((finding) => {
    const note = finding.note ?? generated;
    return [finding.name, note.startsWith(generated) ? seenIn(finding) : note];
  });
  // A note under another name of a listed finding has moved to the current name.
  const listed = new Set(findings.map(({ name }) => findingId(name)));
  const others = Object.entries(campaign.notes ?? {}).filter(
    ([name]) => !listed.has(findingId(name)),
  );
  const lines: Notes = Object.fromEntries([...others, ...entries]);
  // No line can be appended to `{}`.
  if (Object.keys(lines).length === 0) return head;
  return `${head}${stringify(lines, { lineWidth: 0, sortMapEntries: true })}`;
}

function seenIn(finding: Finding): string {
  const { seen, runs } = rateOf(finding);
  return `${generated}${seen} of ${runs} runs since ${finding.first.startedAt.slice(0, 10)}`;
}
