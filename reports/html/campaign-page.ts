import { campaignVerdict } from "../campaign/campaign.ts";
import type { CampaignData } from "../campaign/page-data.ts";
import { campaignHeader } from "./campaign-header.ts";
import { type ManyPage, renderMany } from "./render-many.ts";

/** A campaign's page as one file. The verdict and the counts are in the static markup. */
export function renderCampaignPage(data: Omit<CampaignData, "kind">): Promise<ManyPage> {
  const { result, earlier } = data;
  return renderMany({
    title: `${campaignVerdict(result)}: campaign ${result.name}`,
    header: campaignHeader(result, earlier),
    data: { kind: "campaign", ...data },
  });
}
