import { groupBy } from "../group-by.ts";
import {
  type CampaignResult,
  type CampaignRun,
  type Outcome,
  outcomeOf,
  skipReasons,
} from "./campaign.ts";

// Groups the runs of a campaign that proved nothing by their reason, for the "Not tested" section of its report.

/** Runs that left something untested for the same reason. `reason` is that of the example. */
export type UntestedRuns = {
  readonly title: string;
  readonly reason: string;
  readonly count: number;
  readonly example: CampaignRun;
};

type ReasonOf = (run: CampaignRun, outcome: Outcome) => string | false | undefined;

/** In the order of display. A run counts under the first title that has a reason for it. */
const reasons: Readonly<Record<string, ReasonOf>> = {
  "Overloaded machine": (run) => !!run.overload && (run.environment ?? run.sentence),
  "Environment failure": (run) => run.environment,
  Interrupted: (run, outcome) => outcome === "interrupted" && run.sentence,
  Unknown: (run, outcome) => outcome === "unknown" && run.sentence,
  Vacuous: (run, outcome) => outcome === "vacuous" && run.sentence,
  Skipped: (run) => run.skipped,
};

/** One list for each title, with the most frequent reason first. */
export function untestedRuns({ runs, stopped }: CampaignResult): UntestedRuns[][] {
  // These two reasons have their own entries in `gapsOf`.
  const general = [skipReasons.budget, stopped];
  const left = new Set(runs.filter(({ skipped }) => !skipped || !general.includes(skipped)));
  return Object.entries(reasons).map(([title, reasonOf]) => {
    const own = [...left].flatMap((example) => {
      const reason = reasonOf(example, outcomeOf(example));
      return reason ? { title, reason, example } : [];
    });
    for (const { example } of own) left.delete(example);
    return groupBy(
      own,
      ({ example, reason }) => example.skipped ?? example.reasonCode ?? olderCode(reason),
    )
      .map((same) => {
        const withReport = same.find(({ example }) => example.runDir !== null);
        return { ...(withReport ?? same[0]), count: same.length };
      })
      .sort((a, b) => b.count - a.count);
  });
}

/** Earlier versions stored no code. Their reasons are the same if they differ only in numbers. */
function olderCode(reason: string): string {
  return reason.replaceAll(/\w*\d[\w.,]*/g, "0");
}
