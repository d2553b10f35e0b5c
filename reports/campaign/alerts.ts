import { plural } from "../wording/describe.ts";
import { type CampaignResult, campaignVerdict, type Evidence, isCaught } from "./campaign.ts";
import type { CampaignSummary } from "./campaign-summary.ts";
import { canaryInWords } from "./canary-in-words.ts";
import {
  budgetInWords,
  durabilityInWords,
  incompleteInWords,
  vacuousInWords,
} from "./evidence-gaps.ts";
import { missedCampaigns } from "./missed-campaigns.ts";
import { untestedInWords } from "./untested-assertions.ts";
import { untestedVariantsInWords } from "./variants.ts";

/** A notice that is shown above everything else about a campaign. */
export type CampaignAlerts = {
  readonly text: string;
  /** The campaign's findings, or their absence, are unreliable. */
  readonly isAlarm: boolean;
};

const datesMax = 4;

/**
 * Whether this campaign and the earlier ones are reliable: a spent budget, missing shards, missed canaries, vacuous runs, and campaigns that
 * are missing or proved nothing. Otherwise, how many passed in a row. `earlier` is in time order.
 */
export function alertsOf(
  result: Evidence & Pick<CampaignResult, "startedAt" | "variants">,
  earlier: readonly Pick<CampaignSummary, "startedAt" | "counts" | "isBlind" | "verdict">[],
): CampaignAlerts[] {
  const alarms = [
    ...incompleteInWords(result),
    ...missedCanaries(result),
    ...lostCampaigns(result, earlier),
  ];
  const warnings = [...budgetInWords(result), ...alarms].map((text) => ({ text, isAlarm: true }));
  const untested = [
    ...durabilityInWords(result),
    ...untestedInWords(result),
    ...untestedVariantsInWords(result),
  ].map((text) => ({
    text,
    isAlarm: false,
  }));
  const news = [...warnings, ...vacuousInWords(result), ...untested];
  if (alarms.length > 0 || campaignVerdict(result) !== "valid") return news;
  const green = 1 + countLatest(earlier, isGreen);
  return green < 2
    ? news
    : [...news, { text: `${green} campaigns in a row have passed.`, isAlarm: false }];
}

function isGreen({
  counts,
  isBlind,
  verdict,
}: Pick<CampaignSummary, "counts" | "isBlind" | "verdict">): boolean {
  if (verdict !== undefined) return verdict === "valid";
  const { valid = 0, skipped: _, ...others } = counts;
  return valid > 0 && Object.keys(others).length === 0 && isBlind === undefined;
}

function missedCanaries({ canaries = [] }: Pick<CampaignResult, "canaries">): string[] {
  return canaries
    .filter((canary) => !isCaught(canary))
    .map((canary) => `The ${canaryInWords(canary)}. Other bugs may have been missed, too.`);
}

function lostCampaigns(
  { startedAt }: Pick<CampaignResult, "startedAt">,
  earlier: readonly Pick<CampaignSummary, "startedAt" | "counts">[],
): string[] {
  const starts = earlier.map((summary) => summary.startedAt);
  const missing = missedCampaigns(starts, startedAt);
  const idle = countLatest(earlier, ({ counts }) => !counts.valid && !counts.invalid);
  return [
    ...(missing.length === 0 ? [] : [missingInWords(missing)]),
    ...(idle === 0 ? [] : [idleInWords(idle)]),
  ];
}

/** `2 scheduled campaigns are missing: none ran on 2026-12-04, 2026-12-05.` */
export function missingInWords(campaigns: readonly string[]): string {
  const dates =
    campaigns.length > datesMax
      ? `from ${campaigns[0]} to ${campaigns.at(-1)}`
      : `on ${campaigns.join(", ")}`;
  const verb = campaigns.length === 1 ? "is" : "are";
  return `${plural(campaigns.length, "scheduled campaign")} ${verb} missing: none ran ${dates}.`;
}

/** Counts the consecutive matching items at the end. */
function countLatest<Item>(items: readonly Item[], isSuch: (item: Item) => boolean): number {
  const other = items.findLastIndex((item) => !isSuch(item));
  return items.length - 1 - other;
}

function idleInWords(campaigns: number): string {
  return `The previous ${campaigns === 1 ? "campaign" : `${campaigns} campaigns`} proved nothing.`;
}
