import { groupBy } from "../group-by.ts";
import { formatDay } from "../wording/campaign-format.ts";
import { firstFew, formatCount, plural } from "../wording/describe.ts";
import type { CampaignSummary } from "./campaign-summary.ts";
import { cellInWords, cellsOf } from "./cells.ts";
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
  const shareOf = (tally: ClaimTally) => (tally.runs.held ?? 0) / listedRuns(tally);
  const tallies = tallyClaims(result).filter((tally) => listedRuns(tally) > 0);
  return tallies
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
      const tested = `${formatCount(testedRuns(tally))} of ${plural(listedRuns(tally), "run")}`;
      return [subject, text, tested, day ?? "–", notes.join("; ")];
    });
}

/** `21 of 26 claims tested (3 excluded)`. Null if no run has claims. */
export function claimsInWords(result: WithRuns): string | null {
  const tallies = tallyClaims(result);
  const excluded = tallies.filter((tally) => listedRuns(tally) === 0).length;
  const note = excluded > 0 ? ` (${formatCount(excluded)} excluded)` : "";
  const tested = formatCount(tallies.filter((tally) => testedRuns(tally) > 0).length);
  return tallies.length === 0
    ? null
    : `${tested} of ${plural(tallies.length, "claim")} tested${note}`;
}

/** The optional claims that no run of their system tested. A check that found an anomaly does not count its parts. */
export function untestedClaims(result: WithRuns): ClaimTally[] {
  const tallies = tallyClaims(result);
  const failed = tallies.filter(({ runs }) => runs.violated && !runs.held);
  const isUncounted = ({ subject, id }: ClaimTally) =>
    failed.some((check) => check.subject === subject && isPartOf(check.id, id));
  return tallies.filter(
    (one) => !one.runs.owed && one.runs.optional && testedRuns(one) === 0 && !isUncounted(one),
  );
}

/** An assertion has a colon in its id, and has its own evidence even if another assertion fails. */
function isPartOf(check: string, id: string): boolean {
  return check.startsWith("check/") && id.startsWith(`${check}/`) && !id.includes(":");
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
  const excluded = tallyClaims(result).filter((tally) => listedRuns(tally) === 0);
  return {
    "Partly tested": notice("Some cells never tested a required claim", partlyTestedCells(result)),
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
