import { familyOf } from "../claims/claim.ts";
import { groupBy } from "../group-by.ts";
import { formatCount, plural, printable } from "../wording/describe.ts";
import { type Evidence, isUnreached } from "./campaign.ts";
import { cellName } from "./cells.ts";
import {
  isCounted,
  listedRuns,
  tallyClaims,
  testedRuns,
  unreachedTallies,
  type WithRuns,
} from "./claim-tallies.ts";
import type { Reached } from "./files/claim-digest.ts";

// A system file can declare states that a campaign must reach. Each run records them as claims with the id `state/NAME`, and this
// file adds them up for each system (`subject`).

/** How often the runs of one system reached one of its declared states. */
export type StateTally = Reached & {
  readonly subject: string;
  readonly name: string;
  /** The runs that reached it, and those that could have. */
  readonly runs: number;
  readonly runsMax: number;
};

/** The rarest state first. */
export function tallyStates(result: WithRuns): StateTally[] {
  const tallies = tallyClaims(result).filter((tally) => familyOf(tally) === "state");
  const states = tallies.map((tally): StateTally => {
    const { subject, id } = tally;
    const reached = result.runs
      .filter((run) => isCounted(run) && cellName(run).subject === subject)
      .flatMap(({ claims }) => claims?.reached?.[id] ?? []);
    const entries = reached.flatMap(({ underFaults }) => Object.entries(underFaults));
    const underFaults = groupBy(entries, ([fault]) => fault)
      .map((same) => [same[0][0], same.reduce((sum, [, count]) => sum + count, 0)] as const)
      .sort(([, a], [, b]) => b - a);
    return {
      subject,
      name: id.slice("state/".length),
      count: reached.reduce((sum, { count }) => sum + count, 0),
      underFaults: Object.fromEntries(underFaults),
      runs: testedRuns(tally),
      runsMax: listedRuns(tally),
    };
  });
  return states.sort((a, b) => a.count - b.count);
}

/** `12 times, in 3 of 5 runs`. */
export function reachedInWords({ count, runs, runsMax }: StateTally): string {
  const all = plural(runsMax, "run");
  return count === 0
    ? `never, in ${all}`
    : `${plural(count, "time")}, in ${formatCount(runs)} of ${all}`;
}

/** `kill 7, partition 3`. */
export function faultsInWords({ underFaults }: StateTally): string {
  const counts = Object.entries(underFaults);
  return printable(counts.map(([fault, count]) => `${fault} ${formatCount(count)}`).join(", "));
}

/** One sentence for each state that a run reached. */
export function statesInWords(result: WithRuns): string[] {
  return tallyStates(result).flatMap((state) => {
    const faults = faultsInWords(state);
    const text = `${printable(`${state.subject} reached ${state.name}`)} ${reachedInWords(state)}`;
    return state.count === 0 ? [] : `${text}${faults && ` (under ${faults})`}.`;
  });
}

/** The states and maintenance actions that no run reached, and whether that fails the campaign. */
export function unreachedInWords(result: Evidence): { texts: string[]; isAlarm: boolean } {
  const later = result.shard ? " The merged campaign is `vacuous` unless another shard did." : "";
  const texts = unreachedTallies(result).map(
    ({ subject, text, reasons }) =>
      `No run of ${printable(subject)} tested ${text}: ${reasons.owed}.${later}`,
  );
  return { texts, isAlarm: isUnreached(result) };
}
