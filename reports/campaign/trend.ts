import { groupBy } from "../group-by.ts";
import type { ListedCampaign } from "./page-data.ts";

/** Sibling campaigns with the same name, newest first. */
export type Trend = readonly [ListedCampaign, ...ListedCampaign[]];

/** How many campaigns of a trend get a headline and a bar on the home page. A headline needs all runs of its campaign. */
export const recentMax = 20;

/** `campaigns` must be sorted newest first. */
export function trendsOf(campaigns: readonly ListedCampaign[]): Trend[] {
  return groupBy(campaigns, ({ path, name }) =>
    JSON.stringify([path.split("/").slice(0, -1), name]),
  );
}
