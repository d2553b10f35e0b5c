import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Ablation, BugScore, Scorecard } from "../../../reports/campaign/scorecard.ts";
import { formatScorecardMarkdown } from "../../../reports/exports/markdown-reports.ts";
import { renderScorecardPage } from "../../../reports/html/scorecard-page.ts";
import { verbatimRow } from "../../../reports/summary/blocks.ts";
import { scorecardSummary } from "../../../reports/summary/scorecard-summary.ts";
import { formatCount, plural } from "../../../reports/wording/describe.ts";
import { hostProvenance } from "../../run/lifecycle/watch/watch-host.ts";
import { repeatCommand } from "../../run/planning/repeat-command.ts";
import { exitCodes, worstExitCode } from "../terminal/exit-code.ts";
import type { Output } from "../terminal/output.ts";
import { pathRow, printSummary } from "../terminal/print-summary.ts";
import { type MeasureOptions, measureAblation, measureBugs, measureCorrect } from "./trials.ts";

/** What to measure, and where to write the results. */
export type ScorecardPlan = {
  readonly driver: string;
  /** The number of catalogued bugs that some schedule can expose. */
  readonly totalBugs: number;
  readonly hasAblation: boolean;
  readonly folder: string;
  readonly output: Output;
};

/** Measures, writes and prints a scorecard, and returns the exit code. */
export async function runScorecard(
  measure: Omit<MeasureOptions, "onBug" | "onError">,
  { driver, totalBugs, hasAblation, folder, output }: ScorecardPlan,
): Promise<number> {
  let errors = 0;
  const options: MeasureOptions = {
    ...measure,
    onBug: (score, done, of) => output.note(`${done} of ${of}: ${describe(score)}`),
    onError: (seed, error) => {
      errors += 1;
      output.note(`seed ${seed}: ${error}`);
    },
  };
  const bugs = await measureBugs(options);
  if (!options.drainSignal.aborted) output.progress("testing the correct build");
  const correct = await measureCorrect(options, bugs);
  const ablation = hasAblation
    ? await measureAblation(options, bugs, (family) => output.note(describeAblation(family)))
    : null;
  const isInterrupted = options.drainSignal.aborted;
  const { commit } = await hostProvenance();
  const card: Scorecard = {
    driver,
    correct,
    bugs,
    caughtBugs: bugs.filter(({ caught }) => caught > 0).length,
    totalBugs,
    ...(ablation !== null && { ablation }),
    ...(isInterrupted && { interrupted: true }),
    budgetSeconds: options.budgetSeconds,
    measuredAt: new Date().toISOString(),
    commit: commit ?? "unknown",
  };
  await announce(output, folder, card);
  return worstExitCode([
    correct.falseAlarms === 0 ? exitCodes.valid : exitCodes.invalid,
    ...(isInterrupted ? [exitCodes.interrupted] : []),
    ...(errors > 0 ? [exitCodes.ourBug] : []),
  ]);
}

function describe({ id, caught, runs, medianSecondsToCatch: seconds, caughtBy }: BugScore): string {
  const by = Object.keys(caughtBy).join(", ");
  const when = seconds === null ? "" : `, ${seconds.toFixed(1)} s to detect, by ${by}`;
  return `${id} detected in ${formatCount(caught)} of ${plural(runs, "run")}${when}`;
}

function describeAblation({ without, lost, undecided }: Ablation): string {
  const missed = lost.length === 0 ? "no bug is missed" : `no longer detected: ${lost.join(", ")}`;
  const rest =
    undecided.length === 0 ? "" : `; inconclusive (too few runs): ${undecided.join(", ")}`;
  return `without ${without}: ${missed}${rest}`;
}

async function announce(output: Output, folder: string, card: Scorecard): Promise<void> {
  const page = join(folder, "scorecard.html");
  await writeFile(page, renderScorecardPage(card));
  await writeFile(join(folder, "scorecard.md"), formatScorecardMarkdown(card));
  await writeFile(join(folder, "scorecard.json"), `${JSON.stringify(card, null, 2)}\n`);
  const driver = { name: card.driver };
  const alarms = card.correct.alarms.map(({ seed, workload: source }) =>
    verbatimRow("False positive", repeatCommand({ source, flags: {}, driver, seed })),
  );
  printSummary(output, scorecardSummary(card, [...alarms, pathRow("Report", page)]));
  output.json(card);
}
