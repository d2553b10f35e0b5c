import { plural } from "../wording/describe.ts";
import { type CampaignResult, campaignVerdict, type Evidence, isCaught } from "./campaign.ts";
import type { CampaignSummary } from "./campaign-summary.ts";
import { canaryInWords } from "./canary-in-words.ts";
import { claimGaps } from "./claims-in-words.ts";
import {
  budgetInWords,
  incompleteInWords,
  rerunsInWords,
  undecidedInWords,
  vacuousInWords,
} from "./evidence-gaps.ts";
import { missedCampaigns } from "./missed-campaigns.ts";
import { unreachedInWords } from "./states.ts";
import { untestedVariantsInWords } from "./variants.ts";

/** A notice about what a campaign's result does not cover. */
type CampaignAlerts = {
  readonly text: string;
  /** The campaign's findings, or their absence, are unreliable. */
  readonly isAlarm: boolean;
};

/** Something that a campaign left untested, with its heading in the report's "Not tested" section. */
export type Gap = CampaignAlerts & { readonly title: string };

const datesMax = 4;

type Current = Evidence & Pick<CampaignResult, "startedAt" | "variants" | "baseline">;
/** In time order. */
type Earlier = readonly Pick<CampaignSummary, "startedAt" | "counts" | "isBlind" | "verdict">[];

/** The campaign's gaps, its tolerated vacuous runs, and how many campaigns passed in a row. */
export function alertsOf(result: Current, earlier: Earlier): CampaignAlerts[] {
  return [
    ...gapsOf(result, earlier),
    ...vacuousInWords(result).filter(({ isAlarm }) => !isAlarm),
    ...streakInWords(result, earlier).map((text) => ({ text, isAlarm: false })),
  ];
}

/** What this campaign and the earlier ones left untested, with the alarms first. */
export function gapsOf(result: Current, earlier: Earlier): Gap[] {
  const titled = (isAlarm: boolean, texts: Record<string, string[]>): Gap[] =>
    Object.entries(texts).flatMap(([title, own]) => own.map((text) => ({ title, text, isAlarm })));
  const unreached = unreachedInWords(result);
  return [
    ...titled(true, {
      "Out of time": budgetInWords(result),
      Incomplete: incompleteInWords(result),
      "Inconclusive checks": undecidedInWords(result),
      "Missed canary": missedCanaries(result),
      "Earlier campaigns": lostCampaigns(result, earlier),
      "Too little evidence": vacuousInWords(result).flatMap((one) => (one.isAlarm ? one.text : [])),
    }),
    ...titled(unreached.isAlarm, { "Never reached": unreached.texts }),
    ...titled(false, {
      "Repeated runs": rerunsInWords(result),
      ...claimGaps(result),
      Variants: untestedVariantsInWords(result),
    }),
  ];
}

/** `3 campaigns in a row have passed.` Empty unless this campaign and the previous one passed, and none is missing in between. */
export function streakInWords(result: Current, earlier: Earlier): string[] {
  if (campaignVerdict(result) !== "valid" || lostCampaigns(result, earlier).length > 0) return [];
  const green = 1 + countLatest(earlier, isGreen);
  return green < 2 ? [] : [`${green} campaigns in a row have passed.`];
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

/** Sentences about the scheduled campaigns that did not run, and about the latest ones that had no valid or invalid run. */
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
