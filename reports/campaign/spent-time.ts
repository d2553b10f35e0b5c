import { formatDuration } from "../wording/campaign-format.ts";
import { type CampaignResult, type CampaignRun, runStages } from "./campaign.ts";

type Timed = Pick<CampaignResult, "runs" | "canaries" | "shrinks" | "durationMs" | "merged">;

export type TimePart = { readonly name: string; readonly ms: number };

/** How long a run took, with its checks, its report and its earlier attempts. */
export function totalMs({ spentMs = {} }: Pick<CampaignRun, "spentMs">): number {
  return sumOf(Object.values(spentMs));
}

function sumOf(numbers: readonly number[]): number {
  return numbers.reduce((sum, one) => sum + one, 0);
}

/** The time on one machine's clock. Canaries and shrinking run alone, and the other runs side by side. */
function clockOf({ runs, canaries = [], shrinks = [], durationMs, merged }: Timed) {
  const machines = merged ? merged.count - merged.missing.length : 1;
  const canariesMs = sumOf(canaries.flatMap((canary) => canary.runs.map(totalMs))) / machines;
  const shrinkingMs = sumOf(shrinks.map((one) => one.durationMs)) / machines;
  const runsMs = Math.max(1, durationMs - canariesMs - shrinkingMs);
  return { canariesMs, shrinkingMs, runsMs, jobs: sumOf(runs.map(totalMs)) / machines / runsMs };
}

/** What an estimate of the next campaign needs. Undefined for a campaign of an earlier version. */
export function paceOf(result: Timed): { jobs: number; canariesMs: number } | undefined {
  const { jobs, canariesMs } = clockOf(result);
  return jobs > 0 ? { jobs: Math.max(1, jobs), canariesMs } : undefined;
}

/** Divides the campaign's duration among its stages. Empty for a campaign of an earlier version. */
export function timeParts(result: Timed): TimePart[] {
  const { canariesMs, shrinkingMs, runsMs } = clockOf(result);
  const allMs = sumOf(result.runs.map(totalMs));
  if (allMs === 0) return [];
  const ofRuns = runStages.map((name) => ({
    name,
    ms: (runsMs * sumOf(result.runs.map(({ spentMs }) => spentMs?.[name] ?? 0))) / allMs,
  }));
  const parts = [
    ...ofRuns,
    { name: "canaries", ms: canariesMs },
    { name: "shrinking", ms: shrinkingMs },
  ];
  return parts.filter(({ ms }) => ms >= 1).map(({ name, ms }) => ({ name, ms: Math.round(ms) }));
}

/** `startup 1.5 min (15%), load 7 min (70%), ...`. Empty if all the time went to one stage. */
export function timeInWords(result: Timed): string[] {
  const parts = timeParts(result);
  const allMs = sumOf(parts.map(({ ms }) => ms));
  const words = parts.map(({ name, ms }) => {
    const label = name === "boots" ? "startup" : name;
    return `${label} ${formatDuration(ms)} (${Math.round((100 * ms) / allMs)}%)`;
  });
  return parts.length > 1 ? [words.join(", ")] : [];
}
