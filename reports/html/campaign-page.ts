import type { CampaignData } from "../campaign/page-data.ts";
import { campaignHead } from "./campaign-header.ts";
import { type ManyPage, renderMany } from "./render-many.ts";

/** A campaign's page as one file. The headline and the counts are in the static markup. */
export function renderCampaignPage(data: Omit<CampaignData, "kind">): Promise<ManyPage> {
  const { result, earlier } = data;
  return renderMany({
    ...campaignHead(result, earlier),
    data: { kind: "campaign", ...data },
  });
}
