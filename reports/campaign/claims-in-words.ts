import { groupBy } from "../group-by.ts";
import { formatDay } from "../wording/campaign-format.ts";
import { firstFew, formatCount, plural, printable } from "../wording/describe.ts";
import { isPostponed } from "./campaign.ts";
import type { CampaignSummary } from "./campaign-summary.ts";
import { cellInWords, cellKey, cellsOf } from "./cells.ts";
import {
  type ClaimTally,
  isCounted,
  listedRuns,
  tallyClaims,
  testedRuns,
  type WithRuns,
} from "./claim-tallies.ts";
import { some } from "./evidence-gaps.ts";
import type { Standing } from "./files/claim-digest.ts";

// Words the claims of a campaign: what its runs should have shown, such as a failover, and how often they did. A standing is the
// state of a claim in one run, `subject` is the system, and `nights` are the campaigns with the same name.

export const claimColumns: readonly string[] = [
  "System",
  "Claim",
  "Tested in",
  "Last held",
  "Notes",
];

const notedStandings: Partial<Record<Standing, string>> = {
  violated: "violated",
  undecided: "undecided",
  required: "required, but untested",
  owed: "not reached",
  optional: "optional, but untested",
};

/** A row for each claim that is not excluded, least tested first. `nights` is in time order, and ends with this campaign. */
export function claimRows(result: WithRuns, nights: readonly CampaignSummary[]): string[][] {
  const shareOf = (tally: ClaimTally) => (tally.runs.held ?? 0) / (listedRuns(tally) || 1);
  return [...droppedClaims(result, nights), ...tallyClaims(result)]
    .filter((tally) => !isExcluded(tally))
    .sort((a, b) => shareOf(a) - shareOf(b))
    .map((tally) => {
      const { subject, id, text, runs, reasons } = tally;
      // A campaign that missed a canary could have missed a violation too.
      const last = nights.findLast(
        ({ held, isBlind }) => !isBlind && held?.[subject]?.includes?.(id),
      );
      const day = last && (last === nights.at(-1) ? "this campaign" : formatDay(last.startedAt));
      const notes = Object.entries(notedStandings).flatMap(([standing, what]) => {
        const one = standing as Standing;
        const example = reasons[one] === undefined ? "" : `: ${reasons[one]}`;
        return runs[one] ? `${what} in ${plural(runs[one], "run")}${example}` : [];
      });
      if (listedRuns(tally) === 0) notes.push("not tested, because some combinations did not run");
      const tested = `${formatCount(testedRuns(tally))} of ${plural(listedRuns(tally), "run")}`;
      return [subject, text, tested, day ?? "–", notes.join("; ")];
    });
}

/** `21 of 26 claims tested (3 excluded; 7 cells did not run)`. Null if no run has claims. */
export function claimsInWords(
  result: WithRuns,
  nights: readonly CampaignSummary[] = [],
): string | null {
  const tallies = [...tallyClaims(result), ...droppedClaims(result, nights)];
  const excluded = tallies.filter(isExcluded).length;
  const idle = idleCells(cellsOf(result.runs)).length;
  const notes = [
    ...(excluded > 0 ? [`${formatCount(excluded)} excluded`] : []),
    ...(idle > 0 ? [`${plural(idle, "combination")} did not run`] : []),
  ];
  const tested = formatCount(tallies.filter((tally) => testedRuns(tally) > 0).length);
  return tallies.length === 0
    ? null
    : `${tested} of ${plural(tallies.length, "claim")} tested${notes[0] ? ` (${notes.join("; ")})` : ""}`;
}

function isExcluded(tally: ClaimTally): boolean {
  return tally.runs.excluded !== undefined && listedRuns(tally) === 0;
}

function idleCells(cells: CampaignSummary["cells"]): CampaignSummary["cells"] {
  return cells.filter(({ counts }) => Object.keys(counts).join() === "skipped");
}

/** Only a run lists its claims. So those of the cells that did not run come from the campaigns since those cells last ran. */
function droppedClaims(result: WithRuns, nights: readonly CampaignSummary[]): ClaimTally[] {
  // A cell that the driver does not support never runs, so it has no claims to miss.
  const possible = result.runs.filter((run) => run.skipped === undefined || isPostponed(run));
  const stopped = idleCells(cellsOf(possible));
  const keys = new Set(stopped.map(({ name }) => cellKey(name)));
  const whole = nights.findLastIndex(
    ({ cells }) => !idleCells(cells).some(({ name }) => keys.has(cellKey(name))),
  );
  const subjects = new Set(stopped.map(({ name }) => name.subject));
  const listed = tallyClaims(result);
  return [...subjects].flatMap((subject) =>
    [...new Set(nights.slice(Math.max(0, whole)).flatMap(({ held }) => held?.[subject] ?? []))]
      .filter((id) => !listed.some((one) => one.subject === subject && one.id === id))
      .map((id) => ({ subject, id, text: printable(`${id}`), runs: {}, reasons: {} })),
  );
}

/** The optional claims that no run of their system tested. */
export function untestedClaims(result: WithRuns): ClaimTally[] {
  return tallyClaims(result).filter(
    (one) => !one.runs.owed && one.runs.optional && testedRuns(one) === 0,
  );
}

/** The cells that lack a required claim in every run. Their findings hide that, because `invalid` outranks `vacuous`. */
export function partlyTestedCells({ runs }: WithRuns): string[] {
  return cellsOf(runs.filter(isCounted)).flatMap((cell) => {
    if (!cell.counts.invalid && !cell.counts.valid) return [];
    const missing = tallyClaims(cell).filter((one) => one.runs.required === cell.runs.length);
    const names = firstFew(missing.map(({ text }) => text));
    return missing.length === 0 ? [] : `${cellInWords(cell.name)} lacks ${names}`;
  });
}

/** At most one notice for each title, however many systems and claims the campaign has. */
export function claimGaps(result: WithRuns): Record<string, string[]> {
  const notice = (lead: string, items: string[]) =>
    items.length === 0 ? [] : [`${lead}: ${some(items)}.`];
  const excluded = tallyClaims(result).filter(isExcluded);
  return {
    "Partly tested": notice(
      "Some combinations never tested a required claim",
      partlyTestedCells(result),
    ),
    "Optional claims": notice("No run tested", byReason(untestedClaims(result), "optional")),
    Excluded: notice("Excluded from every run", byReason(excluded, "excluded")),
  };
}

/** `a, b in redis, etcd (REASON)`. Systems share an item only if they lack the same claims. */
function byReason(tallies: readonly ClaimTally[], standing: Standing): string[] {
  const items = groupBy(tallies, (one) => `${one.subject} ${one.reasons[standing]}`).map((same) => {
    const [{ subject, reasons }] = same;
    const reason = reasons[standing] === undefined ? "" : ` (${reasons[standing]})`;
    return { subject, reason, names: firstFew(same.map(({ text }) => text)) };
  });
  return groupBy(items, ({ names, reason }) => names + reason).map(
    (same) =>
      `${same[0].names} in ${firstFew(same.map(({ subject }) => subject))}${same[0].reason}`,
  );
}
