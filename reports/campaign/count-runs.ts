import { formatCount, plural } from "../wording/describe.ts";
import { type CampaignResult, type Outcome, outcomes } from "./campaign.ts";
import { countOutcomes, type OutcomeCounts } from "./cells.ts";

type Counted = Pick<CampaignResult, "planned" | "runs">;

/** A campaign's planned runs by outcome. Outcomes that did not occur are absent. */
export type RunCounts = Omit<OutcomeCounts, "skipped"> & {
  readonly planned: number;
  /** Runs that were executed, whatever their outcome. */
  readonly played: number;
  /** Runs that were skipped, or never started because the budget ran out or the campaign was stopped. */
  readonly notRun: number;
};

export function countRuns({ planned = [], runs }: Counted): RunCounts {
  const { skipped = 0, ...counts } = countOutcomes(runs);
  const played = runs.length - skipped;
  // A campaign that is still running or was killed has recorded fewer runs than it planned.
  const wanted = planned.reduce((sum, cell) => sum + cell.runs, 0);
  const all = Math.max(runs.length, wanted);
  return { planned: all, played, notRun: all - played, ...counts };
}

/** `1 of 5 runs`. A run that was skipped can have no outcome, so it is not in the total. */
export function ofPlayed(count: number, of: Counted): string {
  return `${formatCount(count)} of ${plural(countRuns(of).played, "run")}`;
}

const words: Partial<Record<Outcome, string>> = {
  environment: "hit an environment failure",
  skipped: "not run",
};

/** `1 of 16 runs invalid, 15 valid`; `12 of 300 runs valid, 288 not run`. */
export function countsInWords(of: Counted): string {
  const { planned, notRun, ...counts } = countRuns(of);
  const ends: OutcomeCounts = { ...counts, skipped: notRun };
  const occurring = outcomes.filter((outcome) => (ends[outcome] ?? 0) > 0);
  const parts = occurring.map((outcome, place) => {
    const count = formatCount(ends[outcome] ?? 0);
    return `${count}${place === 0 ? ` of ${plural(planned, "run")}` : ""} ${words[outcome] ?? outcome}`;
  });
  return parts.join(", ");
}
