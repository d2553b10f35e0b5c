import { stringify } from "yaml";
import type { CampaignResult, Notes } from "../campaign/campaign.ts";
import { campaignFindings } from "../campaign/findings/campaign-findings.ts";
import { type Finding, rateOf } from "../campaign/findings/findings-over.ts";
import type { Night } from "../campaign/night.ts";

const head = `# What this campaign has found, by name, for people to add what they know: "known, ticket 123", "mended in v2.3".
# As whitewater-findings.yaml beside the folder of the campaigns it is read by the next one. With --baseline FILE only
# what is not in the file makes a campaign fail, and what comes back after it was mended.
`;

/** The prefix of a generated note. */
const generated = "seen in ";

/** A campaign's `findings.yaml`: all findings of this campaign and the earlier campaigns. */
export function formatFindings(campaign: CampaignResult, earlier: readonly Night[]): string {
  const { notes = {} } = campaign;
  const entries = campaignFindings(campaign, earlier).map((finding) => {
    const note = notes[finding.name] ?? generated;
    return [finding.name, note.startsWith(generated) ? seenIn(finding) : note];
  });
  const lines: Notes = { ...notes, ...Object.fromEntries(entries) };
  return `${head}${stringify(lines, { lineWidth: 0, sortMapEntries: true })}`;
}

function seenIn(finding: Finding): string {
  const { seen, runs } = rateOf(finding);
  return `${generated}${seen} of ${runs} runs since ${finding.first.startedAt.slice(0, 10)}`;
}
