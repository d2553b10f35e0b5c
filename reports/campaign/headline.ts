import { formatDuration } from "../page/campaigns/format.ts";
import { formatCount, plural } from "../wording/describe.ts";
import { type CampaignResult, isCaught } from "./campaign.ts";
import { countsInWords } from "./count-runs.ts";

/** `Campaign nightly: 2 of 12 runs invalid, 10 valid.` */
export function headline(campaign: Pick<CampaignResult, "name" | "planned" | "runs">): string {
  const { name, runs } = campaign;
  if (runs.length === 0) return `Campaign ${name} has no finished runs.`;
  return `Campaign ${name}: ${countsInWords(campaign)}.`;
}

/** The facts next to the headline, one line each. For a running campaign, `durationMs` is the time so far. */
export function facts({
  runs,
  durationMs,
  startedAt,
  canaries = [],
}: Pick<CampaignResult, "runs" | "durationMs" | "startedAt" | "canaries">): string[] {
  const operations = runs.reduce((sum, { operations: { ok, fail, info } }) => {
    return sum + ok + fail + info;
  }, 0);
  const drivers = [...new Set(runs.flatMap(({ driver }) => driver ?? []))];
  const caught = canaries.filter(isCaught).length;
  return [
    ...(canaries.length === 0
      ? []
      : [`${caught} of ${plural(canaries.length, "canary", "canaries")} detected`]),
    `${formatCount(operations)} operations`,
    formatDuration(durationMs),
    ...(drivers.length === 0 ? [] : [`driver ${drivers.join(", ")}`]),
    startedAt.replace("T", " ").replace(/\.\d+Z$/, " UTC"),
  ];
}
