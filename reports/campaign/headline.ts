import type { Verdict } from "porcupine-ts";
import { firstFew, formatCount, plural } from "../wording/describe.ts";
import { compareBuilds } from "./builds/compare-builds.ts";
import {
  type CampaignResult,
  type CampaignRun,
  campaignVerdict,
  isCaught,
  isUnreached,
  owedRuns,
  vacuousRuns,
} from "./campaign.ts";
import { type CampaignSummary, summaryOf } from "./campaign-summary.ts";
import { cellsOf } from "./cells.ts";
import { unreachedTallies } from "./claim-tallies.ts";
import { partlyTestedCells, untestedClaims } from "./claims-in-words.ts";
import { countRuns, ofPlayed } from "./count-runs.ts";
import { hasListedSeeds, undecidedCheck, undecidedInWords } from "./evidence-gaps.ts";
import { type FindingLists, listFindings } from "./findings/list-findings.ts";
import { isKnown, isKnownRun } from "./findings/notes.ts";
import { missedCampaigns } from "./missed-campaigns.ts";
import { slowdowns } from "./slower-campaign.ts";

/**
 * The first line of a campaign's summary. The level `act` ("Action needed") goes with every exit code except 0. `look` ("Worth a
 * look") is a pass with a reservation, or an unfinished campaign.
 */
export type Headline = { readonly level: "act" | "look" | "fine"; readonly text: string };

export const headlineMarks = { act: "✕", look: "!", fine: "✓" } as const;
export const headlineTones = { act: "invalid", look: "unknown", fine: "valid" } as const;

/** What decides the exit code. Runs that show only findings in the baseline get the verdict of their other checks. */
export function campaignOutcome(result: CampaignResult): Verdict | "environment" {
  const runs = result.runs.map(
    (run): CampaignRun =>
      isKnownRun(run, result.baseline)
        ? { ...run, verdict: undecidedCheck(run)?.verdict ?? "valid" }
        : run,
  );
  const verdict = campaignVerdict({ ...result, runs });
  const isBroken = runs.some(({ environment }) => environment !== undefined);
  return isBroken && verdict !== "invalid" ? "environment" : verdict;
}

/**
 * The line that opens every summary of a campaign. It says "No new findings" only if the campaign could have found some.
 * `trouble` is a clause about a failure of the command that the result does not record.
 */
export function campaignHeadline(
  result: CampaignResult,
  earlier: readonly CampaignSummary[],
  trouble?: string,
): Headline {
  const outcome = campaignOutcome(result);
  const lists = listFindings(result, earlier);
  const { planned, valid = 0, invalid = 0 } = countRuns(result);
  const failure = failureOf(result) ?? trouble;
  const isUnfinished = result.runs.length < planned;
  const progress = `${formatCount(result.runs.length)} of ${plural(planned, "run")} done`;
  const gap = isUnfinished ? `the campaign is unfinished (${progress})` : gapOf(result);
  const missed = result.canaries?.flatMap((one) => (isCaught(one) ? [] : one.runs)) ?? [];
  const starved = [...result.runs, ...missed].filter((run) => run.overload).length;
  const cause = starved > 0 ? ` (the machine was overloaded in ${plural(starved, "run")})` : "";
  const doubt = (failure ?? gap)?.concat(cause);
  if (outcome === "invalid") {
    const isOld =
      lists.new.length === 0 && lists.known.some(({ name }) => !isKnown(name, result.baseline));
    const end = doubt ? `, and ${doubt}.` : isOld ? ". No new findings." : ".";
    return { level: "act", text: `Action needed: ${failingFindings(result, lists)}${end}` };
  }
  if (failure === undefined && isUnfinished) {
    return { level: "look", text: `Not finished: ${progress}.` };
  }
  if (failure !== undefined || outcome !== "valid") {
    return { level: "act", text: `Action needed: ${doubt}.` };
  }
  const reservation = doubt ?? changeOf(result, earlier, lists);
  if (reservation !== undefined) {
    return { level: "look", text: `Worth a look: the campaign passed, but ${reservation}.` };
  }
  const runs = plural(valid + invalid, "run");
  return { level: "fine", text: `No new findings in ${runs}. No action needed.` };
}

function failingFindings({ baseline }: CampaignResult, lists: FindingLists): string {
  const back = lists.new.filter(({ state }) => state === "back").length;
  const news = [
    ...(lists.new.length > back ? [plural(lists.new.length - back, "new finding")] : []),
    ...(back > 0 ? [plural(back, "regression")] : []),
  ];
  if (news.length > 0) return news.join(" and ");
  const open = lists.known.filter(({ name }) => !isKnown(name, baseline)).length;
  // A run whose files were lost has no named finding.
  if (open === 0) return "a run found an anomaly";
  return `${plural(open, "known finding is", "known findings are")} not in the baseline`;
}

/** Why the campaign itself did not work. Causes go before their consequences. */
function failureOf(result: CampaignResult): string | undefined {
  const { runs, canaries, stopped, merged } = result;
  const broken = runs.filter(({ environment }) => environment !== undefined).length;
  if (broken > 0) return `the environment failed in ${ofPlayed(broken, result)}`;
  if (stopped !== undefined) return "the campaign stopped early";
  const missed = canaries?.find((canary) => !isCaught(canary));
  if (missed) return `the canary ${missed.name} was missed, so bugs may have gone unnoticed`;
  const lacking = merged ? merged.missing.length + merged.unfinished.length : 0;
  if (lacking > 0) return `${plural(lacking, "shard is", "shards are")} missing or unfinished`;
  return undefined;
}

/** Undefined if the campaign tested enough: at least half of its runs, and every cell. */
function gapOf(result: CampaignResult): string | undefined {
  const { planned, valid = 0, invalid = 0, unknown = 0, vacuous = 0 } = countRuns(result);
  const ofAll = (count: number): string => `${formatCount(count)} of ${plural(planned, "run")}`;
  if (valid + invalid + unknown === 0) return "nothing was tested";
  if (unknown > 0 || !vacuousRuns(result).isTolerated)
    return `${ofPlayed(unknown + vacuous, result)} proved nothing`;
  if (isUnreached(result)) return neverReached(result);
  if (undecidedInWords(result).length > 0)
    return "a run with a known finding also had an inconclusive check";
  const owed = owedRuns(result).length;
  if (owed > 0 && hasListedSeeds(result)) return `${ofAll(owed)} never ran`;
  if (owed === 0 && (valid + invalid) * 2 < planned)
    return `only ${ofAll(valid + invalid)} tested anything`;
  const cells = cellsOf(result.runs);
  const idle = cells.filter(({ counts }) => !counts.valid && !counts.invalid).length;
  return idle > 0
    ? `${idle} of ${cells.length} combinations of the matrix went untested`
    : undefined;
}

function neverReached(result: CampaignResult): string | undefined {
  const names = unreachedTallies(result).map(({ text }) => text);
  return names.length === 0 ? undefined : `no run tested ${firstFew([...new Set(names)])}`;
}

/** A doubt or a change for the worse that does not affect the exit code. */
function changeOf(
  result: CampaignResult,
  earlier: readonly CampaignSummary[],
  lists: FindingLists,
): string | undefined {
  if (lists.new.length > 0) return "a finding that was gone is back";
  if (lists.known.some(({ state }) => state === "worse")) return "a known finding is more frequent";
  if (result.runs.some((run) => run.missedLimitBefore))
    return "the system missed a time limit in a run that was repeated because of overload";
  const partial = partlyTestedCells(result).length;
  if (partial > 0)
    return `${plural(partial, "combination was", "combinations were")} only partly tested`;
  const [slower] = slowdowns([...earlier, summaryOf(result, "")]);
  if (slower) return `${slower.subject} became slower`;
  const worse = compareBuilds(result).find((one) => one.figures.some((f) => f.worth === "worse"));
  if (worse) return `${worse.next} performs worse than ${worse.old}`;
  const starts = earlier.map(({ startedAt }) => startedAt);
  const missing = missedCampaigns(starts, result.startedAt).length;
  if (missing > 0) return `${plural(missing, "scheduled campaign")} did not run`;
  // This can last for many nights, so it must not hide a change.
  const untested = untestedClaims(result).length;
  return untested > 0
    ? `${plural(untested, "optional claim was", "optional claims were")} never tested`
    : neverReached(result);
}
