import { type CampaignResult, campaignVerdict } from "../../reports/campaign/campaign.ts";
import { withoutKnown } from "./terminal/announce-campaign.ts";
import { exitCodes, worstExitCode } from "./terminal/exit-code.ts";

/** The exit code of `campaign` and `merge`. A finding outside the baseline wins over all `others`. */
export function campaignExitCode(result: CampaignResult, others: readonly number[]): number {
  const hasFailed = result.runs.some(({ environment }) => environment !== undefined);
  return worstExitCode([
    exitCodes[campaignVerdict(withoutKnown(result))],
    ...(hasFailed ? [exitCodes.environment] : []),
    ...others,
  ]);
}
