import { groupBy } from "../group-by.ts";
import { printable } from "../wording/describe.ts";
import { type CampaignResult, type CampaignRun, outcomeOf, unreachedClaims } from "./campaign.ts";
import { cellName, systemName } from "./cells.ts";
import type { Standing } from "./files/claim-digest.ts";
import { wasExecuted } from "./run-figures.ts";

// Adds up the claims of a campaign's runs, by system (`subject`). A claim is something that a run should show, such as a
// failover. Its standing is `held`, `violated` or `undecided`. An untested claim is instead `required`, `optional`, `excluded`,
// or `owed` if some other run of the campaign must test it.

/** What the runs of one system showed of a claim. */
export type ClaimTally = {
  readonly subject: string;
  readonly id: string;
  text: string;
  /** The runs that list the claim, by standing. */
  readonly runs: Partial<Record<Standing, number>>;
  /** Why one of the runs with that standing did not test it. */
  readonly reasons: Partial<Record<Standing, string>>;
};

export type WithRuns = Pick<CampaignResult, "runs">;

/** A run that was cut short is evidence only of its anomaly. */
export function isCounted(run: CampaignRun): boolean {
  return outcomeOf(run) === "invalid" || wasExecuted(run);
}

export function tallyClaims({ runs }: WithRuns): ClaimTally[] {
  return groupBy(runs, (run) => cellName(run).subject).flatMap((own) => {
    const { subject } = cellName(own[0]);
    const tallies = new Map<string, ClaimTally>();
    for (const run of own) {
      const { ids = {}, words } = run.claims ?? {};
      const counts = isCounted(run);
      for (const [listed, all] of Object.entries(ids) as [Standing, string[]][]) {
        for (const id of all) {
          // A check that finds an anomaly does not count its parts, although the anomaly may violate one.
          const isUncounted = ids.violated?.some((check) => isPartOf(check, id));
          const standing = isUncounted && /required|optional/.test(listed) ? "undecided" : listed;
          const tally = tallies.get(id) ?? { subject, id, text: id, runs: {}, reasons: {} };
          tallies.set(id, tally);
          if (counts) tally.runs[standing] = (tally.runs[standing] ?? 0) + 1;
          // A run that does not count may be the only one with the words.
          const { text, reason } = words?.[id] ?? {};
          if (text) tally.text = printable(text);
          if (reason) tally.reasons[standing] ??= printable(reason);
        }
      }
    }
    return [...tallies.values()].filter((tally) => Object.keys(tally.runs).length > 0);
  });
}

/** An assertion has a colon in its id, and has its own evidence even if another assertion fails. */
function isPartOf(check: string, id: string): boolean {
  return check.startsWith("check/") && id.startsWith(`${check}/`) && !id.includes(":");
}

/** The tallies of the `unreachedClaims`, whose `subject` also names the image. */
export function unreachedTallies(result: WithRuns): ClaimTally[] {
  const unreached = unreachedClaims(result);
  const tallies = unreached.length === 0 ? [] : tallyClaims(result);
  return unreached.flatMap(({ run, id }) => {
    const name = cellName(run);
    const tally = tallies.find((one) => one.subject === name.subject && one.id === id);
    return tally ? { ...tally, subject: systemName(name) } : [];
  });
}

export function testedRuns({ runs: { held = 0, violated = 0 } }: ClaimTally): number {
  return held + violated;
}

/** The runs that could have tested the claim. */
export function listedRuns({ runs: { excluded: _, ...runs } }: ClaimTally): number {
  return Object.values(runs).reduce((sum, count) => sum + count, 0);
}

/** By system, the ids of the claims that held in some run and were violated in none. */
export function heldClaims(result: WithRuns): Record<string, string[]> {
  const held = tallyClaims(result).filter(({ runs }) => runs.held && !runs.violated);
  const bySystem = groupBy(held, ({ subject }) => subject);
  return Object.fromEntries(bySystem.map((own) => [own[0].subject, own.map(({ id }) => id)]));
}
