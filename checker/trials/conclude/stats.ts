import type { DoubtCode } from "../explored-line.ts";
import { guessesAbout } from "../normalize/names.ts";
import { isItem, listNameOf, nameOf } from "../normalize/places.ts";
import { anyTime } from "../normalize/states.ts";
import { textOf } from "../normalize/values.ts";
import { type Coverage, coverageOf } from "./coverage.ts";
import { type ExplorationRun, placesOf, type TrialResult } from "./results.ts";

/** The `stats` of the `trials` checker: what `explore` has tested, found and ignored. Older runs lack `results` and `guesses`. */
export type ExplorationStats = Coverage & {
  /** The worst comes first. */
  readonly results?: readonly TrialResult[];
  /** The texts of the results with the code `missing-entry`. */
  readonly bestEffort?: readonly string[];
  /** What Whitewater guessed from names, each as a sentence. */
  readonly guesses?: readonly string[];
  /** The first thing that is undecided, also next to a finding. */
  readonly doubt?: string;
  readonly doubtCode?: DoubtCode;
  /** No race or fault is the proven cause of some outage. */
  readonly hasOpenOutage?: true;
  /** By reason: the fields and reads that were not compared. */
  readonly ignored: Readonly<
    Record<"varying" | "times" | "declared" | "unread", readonly string[]>
  >;
};

export function statsOf(run: ExplorationRun, results: readonly TrialResult[]): ExplorationStats {
  const { exploration, comparisons } = run;
  const varying = listed(comparisons.flatMap(({ learned }) => [...learned.varying.keys()]));
  const fields = comparisons.flatMap(({ learned }) => [...learned.fields]);
  const statuses = comparisons.flatMap(({ learned }) => learned.varyingStatuses);
  const reads = [...exploration.trials.values()].flatMap((one) => Object.entries(one.reads));
  return {
    ...coverageOf(run, results),
    results,
    ...(exploration.outages.doubt() && { hasOpenOutage: true }),
    bestEffort: results.flatMap(({ code, text }) => (code === "missing-entry" ? text : [])),
    guesses: guessesIn(run),
    ignored: {
      varying,
      times: listed(
        fields.flatMap(([field, { values }]) => (textOf(values).includes(anyTime) ? field : [])),
      ),
      declared: exploration.plan.ignore,
      unread: listed([
        ...reads.flatMap(([read, { problem }]) => (problem ? `${read}: ${problem}` : [])),
        ...listed(statuses).map((field) => `the ${field} varies among the controls`),
      ]),
    },
  };
}

function guessesIn({ comparisons }: ExplorationRun): string[] {
  const all = comparisons.flatMap(placesOf).flatMap((place) => {
    const [value] = isItem(place) ? [] : place.values;
    const name = value?.type === "list" ? listNameOf(place) : nameOf(place);
    return (value ? guessesAbout(name, value) : []).map((meaning) => ({ name, meaning }));
  });
  return [...Map.groupBy(all, ({ meaning }) => meaning)].map(
    ([meaning, same]) =>
      `Each of these ${meaning}: ${listed(same.map(({ name }) => name)).join(", ")}`,
  );
}

function listed(texts: readonly string[]): string[] {
  return [...new Set(texts)].sort();
}
