import { groupBy } from "../group-by.ts";
import type { AssertionResult } from "../result.ts";
import { formatCount, plural, printable } from "../wording/describe.ts";
import type { CampaignResult } from "./campaign.ts";
import { cellName } from "./cells.ts";
import { some } from "./evidence-gaps.ts";

type Assertion = Omit<AssertionResult, "status">;

/** `runs` counts the system's runs that reported any assertion. */
export type UntestedAssertions = {
  readonly subject: string;
  readonly runs: number;
  readonly total: number;
  readonly untested: readonly Assertion[];
};

/** For each system that reported assertions: those that had to be true or reached at least once, and were in no run. */
export function untestedAssertions({ runs }: Pick<CampaignResult, "runs">): UntestedAssertions[] {
  const reported = runs.flatMap((run) => {
    const { assertions } = run.digest ?? {};
    return assertions === undefined ? [] : { subject: cellName(run).subject, ...assertions };
  });
  return groupBy(reported, ({ subject }) => subject).map((own) => {
    const tested = new Set(own.flatMap((run) => run.tested));
    const open = own.flatMap((run) => run.untested).filter(({ id }) => !tested.has(id));
    const untested = groupBy(open, ({ id }) => id)
      .map(([{ kind, message, location }]) => ({ kind, message, location }))
      .sort((a, b) => a.message.localeCompare(b.message, "en"));
    return {
      subject: own[0].subject,
      runs: own.length,
      total: tested.size + untested.length,
      untested,
    };
  });
}

export function whyUntested({ kind }: Assertion): string {
  return kind === "sometimes" ? "never true" : "never reached";
}

/** One sentence for each system that has untested assertions. */
export function untestedInWords(result: Pick<CampaignResult, "runs">): string[] {
  return untestedAssertions(result).flatMap(({ subject, runs, total, untested }) => {
    const names = untested.map((one) => `"${printable(one.message)}" was ${whyUntested(one)}`);
    const count = `${formatCount(names.length)} of ${plural(total, "assertion")}`;
    const lead = `Untested behavior of ${subject} after ${plural(runs, "run")} (${count})`;
    return names.length === 0 ? [] : `${lead}: ${some(names)}.`;
  });
}
