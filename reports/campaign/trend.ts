import { groupBy } from "../group-by.ts";
import { type Finding, findingsByCampaign } from "./findings/findings-over.ts";
import type { ListedCampaign } from "./page-data.ts";

/** A series of campaigns with the same name, as shown on a store's home page. */
export type Trend = {
  readonly name: string;
  /** The parent folder of the campaigns, relative to the store. */
  readonly folder: string;
  /** In time order, and never empty. */
  readonly nights: readonly TrendCampaign[];
};

export type TrendCampaign = {
  readonly campaign: ListedCampaign;
  /** The main findings of the campaign's runs. */
  readonly findings: readonly Finding[];
  /** Earlier findings that became `gone` in this campaign. */
  readonly gone: readonly Finding[];
  /** The duration divided by that of the previous campaign, or null for the first. */
  readonly durationRatio: number | null;
};

/** Groups sibling campaigns with the same name into trends, most recent first. */
export function trendsOf(campaigns: readonly ListedCampaign[]): Trend[] {
  const groups = groupBy(campaigns, (one) => JSON.stringify([folderOf(one), one.name]));
  return groups.map(trendOf).sort((a, b) => (startOf(a) < startOf(b) ? 1 : -1));
}

/** Each campaign's entry in its trend, by the campaign's path. */
export function campaignsByPath(trends: readonly Trend[]): Map<string, TrendCampaign> {
  return new Map(
    trends.flatMap(({ nights }) =>
      nights.map((summary) => [summary.campaign.path, summary] as const),
    ),
  );
}

function folderOf({ path }: ListedCampaign): string {
  return path.split("/").slice(0, -1).join("/");
}

function startOf({ nights }: Trend): string {
  return nights.at(-1)?.campaign.startedAt ?? "";
}

function trendOf(campaigns: readonly [ListedCampaign, ...ListedCampaign[]]): Trend {
  const [first] = campaigns;
  const inOrder = [...campaigns].sort((a, b) => (a.startedAt < b.startedAt ? -1 : 1));
  const known = findingsByCampaign(inOrder.map((campaign) => ({ ...campaign, base: null })));
  const nights = inOrder.map((campaign, place) => {
    const findings = known[place] ?? [];
    const beforeMs = inOrder[place - 1]?.durationMs ?? 0;
    return {
      campaign,
      findings: findings.filter(({ runsNow }) => runsNow > 0),
      gone: findings.filter(({ runs, goneSince }) => runs > 0 && goneSince === campaign.startedAt),
      durationRatio: beforeMs <= 0 ? null : campaign.durationMs / beforeMs,
    };
  });
  return { name: first.name, folder: folderOf(first), nights };
}
