// What an exploration has tested. A pair counts only if a race between its calls could have shown.

import { groupBy } from "../base/group-by.ts";
import { plural } from "../base/plural.ts";
import type { Comparison } from "./compare-trials.ts";
import { type FaultCoverage, faultCoverage } from "./faults/fault-coverage.ts";
import type { PlannedPair, Trial } from "./lines.ts";
import { harmOf, type Run, type Standing, whyUntried } from "./standing.ts";
import { type Difference, fieldOf } from "./states.ts";

type PairResult = PlannedPair &
  Standing & {
    /** Without the controls. */
    readonly trials: number;
    readonly differing: number;
    /** The responses that no control got. */
    readonly notes: readonly string[];
  };

/** The `stats` of the check. */
export type ExplorationStats = Partial<FaultCoverage> & {
  readonly trials: number;
  readonly controls: number;
  readonly operations: Readonly<Record<string, "observed" | "unobserved" | "untested">>;
  readonly pairs: readonly PairResult[];
  /** Whether the budget ended before the first trial of some pair or fault. */
  readonly isShortened: boolean;
  /** The first thing that is undecided, also next to a finding. */
  readonly doubt?: string;
  /** By reason: the fields and reads that were not compared. */
  readonly ignored: Readonly<
    Record<"varying" | "times" | "declared" | "unread", readonly string[]>
  >;
};

/** By operation: what it changes in the controls. */
type Effects = ReadonlyMap<string, readonly Difference[]>;

export function coverageOf(run: Run): ExplorationStats {
  const { exploration, comparisons } = run;
  const effects = new Map<string, Difference[]>();
  for (const comparison of comparisons)
    for (const [f, effect] of exploration.effectsIn(comparison))
      effects.set(f, [...(effects.get(f) ?? []), ...effect]);
  const standingOf = (f: string) =>
    effects.has(f) ? (effects.get(f)?.length ? "observed" : "unobserved") : "untested";
  const trials = [...exploration.trials.values()];
  const controls = trials.filter(({ isControl }) => isControl).length;
  const listed = (texts: readonly string[]) => [...new Set(texts)].sort();
  const faults = [...exploration.sweeps.values()].flatMap((one) => one.faults);
  const armed = new Set(trials.map(({ fault }) => fault));
  const races = comparisons.filter(({ pair }) => pair.kind !== "sweep");
  const learned = comparisons.map((one) => one.learned);
  const varying = listed(learned.flatMap((one) => [...one.varying.keys()]));
  const reads = trials.flatMap((one) => Object.entries(one.reads));
  return {
    trials: trials.length - controls,
    controls,
    isShortened:
      faults.some(({ name }) => !armed.has(name)) ||
      comparisons.some(
        ({ pair, tests }) =>
          tests.length === 0 && !exploration.sweeps.has(pair.name) && !run.end?.skipped[pair.name],
      ),
    operations: Object.fromEntries(
      comparisons.flatMap(({ pair }) => pair.operations).map((f) => [f, standingOf(f)]),
    ),
    ...faultCoverage(run),
    pairs: races.map((one) => ({
      ...one.pair,
      ...statusOf(one, effects, run),
      trials: one.tests.length,
      differing: one.deviations.length,
      notes: notesOn(one),
    })),
    ignored: {
      varying,
      times: listed(
        learned.flatMap(({ fields }) => [...fields.keys()].filter((one) => fields.get(one))),
      ),
      declared: exploration.plan.ignore,
      unread: listed([
        ...reads.flatMap(([read, { problem }]) => (problem ? `${read}: ${problem}` : [])),
        ...varying.flatMap((field) =>
          field.startsWith("status in ") ? `the ${field} varies among the controls` : [],
        ),
      ]),
    },
  };
}

function statusOf(comparison: Comparison, effects: Effects, run: Run): Standing {
  const { pair, tests, passed } = comparison;
  const harm = harmOf(pair.name, comparison, run);
  if (harm) return harm;
  const unanswered = tests.filter(({ calls }) => calls.some(({ isUnanswered }) => isUnanswered));
  if (unanswered.length > 1)
    return {
      status: "undecided",
      reason: `a call got no response in ${unanswered.length} of ${plural(tests.length, "trial")}, so the two may deadlock. If they are only slow, raise \`timeouts.operation\``,
    };
  const reason = passed.length === 0 ? whyUntried(pair, run) : whyBlind(comparison, effects, run);
  return reason === undefined ? { status: "held" } : { status: "untested", reason };
}

function whyBlind(
  { pair, learned, passed }: Comparison,
  effects: Effects,
  run: Run,
): string | undefined {
  const isIgnored = run.exploration.ignoredIn(pair);
  // A deletion leaves no field behind, and hides those of the other call.
  const isGone = (read: string) =>
    [...learned.orders.values()].some(
      ([one]) => one.calls.length === 2 && one.state.get(read)?.parts.size === 0,
    );
  const shows = (one: Difference) =>
    !isIgnored(one) &&
    (learned.fields.has(fieldOf(one)) || one.observed.length === 0 || isGone(one.read));
  const unseen = pair.operations.find((f) => !effects.get(f)?.some(shows));
  if (unseen !== undefined)
    return effects.has(unseen)
      ? `no read shows a lasting effect of ${unseen} in a field that is compared. Add one to \`explore.reads\``
      : `${unseen} was not tried on its own`;
  const overlaps = ({ calls: [first, second] }: Trial) =>
    first && second && second.index < (run.completions.get(first.index)?.index ?? Infinity);
  const served = passed.filter(({ calls }) => calls.some(({ outcome }) => outcome === "ok"));
  if (served.length === 0) return "no call was acknowledged";
  return pair.kind === "retry" || served.some(overlaps) ? undefined : "the calls never overlapped";
}

/** Responses decide nothing, because two deletions may both succeed. */
function notesOn({ pair, learned, tests }: Comparison): string[] {
  const responsesOf = ({ calls }: Trial) =>
    calls
      .toSorted((a, b) => a.slot - b.slot)
      .map(({ slot, status, outcome }) => `${pair.operations[slot]} returned ${status ?? outcome}`)
      .join(" and ");
  const usual = [...learned.orders.values()].flat().map(responsesOf);
  const isOdd = (trial: Trial) =>
    pair.kind === "race"
      ? !usual.includes(responsesOf(trial))
      : trial.calls.some(({ outcome }) => outcome === "error");
  return [...groupBy(tests.filter(isOdd), responsesOf)].map(
    ([text, some]) => `${text} in ${some.length} of ${plural(tests.length, "trial")}`,
  );
}
