import type { BugScore, Scorecard } from "../campaign/scorecard.ts";
import { formatCount, plural } from "../wording/describe.ts";
import {
  type Maybe,
  paragraph,
  present,
  prose,
  type Row,
  row,
  rows,
  type Section,
  section,
  table,
} from "./blocks.ts";

/** With the rows that only the command knows, the summary is for a terminal. Otherwise, it has a row for each bug. */
export function scorecardSummary(card: Scorecard, terminal?: readonly Maybe<Row>[]): Section[] {
  const { bugs, correct, measuredAt, commit, driver, budgetSeconds } = card;
  const missed = bugs.filter(({ caught }) => caught === 0).map(({ id }) => id);
  const measured = `Measured ${measuredAt.slice(0, 10)} at ${commit}, ${driver} driver, ${budgetSeconds} CPU-seconds per bug.`;
  const totals = rows([
    row("Not detected", missed.join(", ")),
    row("Correct build", `${correct.unknown} unknown, ${correct.vacuous} vacuous`),
    ...(terminal ?? []),
  ]);
  const head = ["bug", "family", "what it breaks", "detected", "seconds to detect", "by"];
  const cells = bugs.map((bug) => [
    bug.guided === undefined ? bug.id : `${bug.id} (guided)`,
    bug.family,
    prose(bug.breaks),
    caughtText(bug),
    secondsText(bug),
    Object.keys(bug.caughtBy).join(", "),
  ]);
  return present([
    section(null, { kind: "title", text: scorecardHeadline(card) }, totals),
    !terminal && section(null, paragraph(measured), table(head, cells)),
  ]);
}

export function scorecardHeadline(card: Scorecard): string {
  const { caughtBugs, totalBugs, correct } = card;
  const partial = card.interrupted
    ? `The scorecard was interrupted. It covers ${card.bugs.length} of ${plural(totalBugs, "bug")}, some with fewer runs than requested. `
    : "";
  const alarms =
    correct.falseAlarms === 0
      ? "no false positives"
      : plural(correct.falseAlarms, "false positive");
  const claim = `${partial}${caughtBugs} of ${totalBugs} planted bugs detected`;
  // Vacuous runs cannot raise a false positive, so they prove nothing.
  if (correct.runs > 0 && correct.vacuous === correct.runs) {
    return `${claim}; false positives were not tested, because all runs of the correct build (${formatCount(correct.runs)}) were vacuous.`;
  }
  return `${claim}; ${alarms} in ${plural(correct.runs, "run")} of the correct build.`;
}

export function caughtText({ caught, runs }: BugScore): string {
  return `${formatCount(caught)} of ${formatCount(runs)}`;
}

export function secondsText({ medianSecondsToCatch: seconds }: BugScore): string {
  if (seconds === null) return "–";
  return seconds < 10 ? seconds.toFixed(2) : seconds.toFixed(0);
}
