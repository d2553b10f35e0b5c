// Lists all results of `explore`, grouped by outcome and name. The verdict and the status of each pair and fault follow from this
// list. A pair is two actors that race, or one operation with faults. A control is a trial without a race or a fault, and a
// deviation is a trial that ended in no legal state. A result's row has its outcome and its default advice.
import { plural } from "../../base/plural.ts";
import { problemOf } from "../decide/accept-rules.ts";
import type { Comparison } from "../decide/compare-trials.ts";
import { type DifferenceResult, isOpen } from "../decide/judge.ts";
import { isInBaseline, placeName, readName, whoIn } from "../decide/result-names.ts";
import type { Exploration, PairComparison } from "../exploration.ts";
import type { ExploredLine } from "../explored-line.ts";
import { actorName, causeOf, type Trial } from "../lines.ts";
import {
  isItem,
  type Located,
  listNameOf,
  nameOf,
  pathText,
  placesIn,
} from "../normalize/places.ts";
import { exactName, orderName, replaysOf } from "../order-names.ts";
import { describeSuspicion } from "../outages.ts";
import { erasuresIn } from "./erased-data.ts";
import { rows } from "./other-rows.ts";
import { type Recorded, realValues } from "./real-values.ts";
import { describeCause, describeDifference, readInWords, shortRead } from "./words.ts";

export type TrialResult = Pick<DifferenceResult, "outcome" | "name"> & {
  readonly code: keyof typeof rows;
  /** What happened, as a clause. */
  readonly text: string;
  readonly advice: string;
  /** The pairs and faults in which it happened. */
  readonly causes: readonly string[];
  /** The first of those as clauses, such as "edit and tag ran at once". Absent in the runs of earlier versions. */
  readonly scenarios?: readonly string[];
  /** For the finding of a forced order: the name with which `--only` replays it. */
  readonly only?: string | undefined;
};

export type ExplorationRun = Recorded & {
  readonly exploration: Exploration;
  readonly comparisons: readonly PairComparison[];
  readonly end: ExploredLine | undefined;
};

/** One occurrence of a result. Those with a `trial` are counted. */
export type Occurrence = Pick<TrialResult, "code" | "name" | "text" | "only"> & {
  readonly cause?: string | undefined;
  readonly trial?: number;
  readonly isAccepted?: boolean;
  /** The path of its worst difference. */
  readonly path?: string | undefined;
  /** Replaces the advice of its row. */
  readonly advice?: string | undefined;
};

const pathsMax = 8;
const scenariosMax = 4;
/** No race or fault led to these. */
const ofControls: readonly string[] = ["unstable-field", "outdated-setting"];
const order = ["finding", "undecided", "warning", "accepted"];
/** An application can have dozens of these, which must not bury a crash. */
const minor = ["unstable-field", "missing-entry", "odd-response"];

/** A pair or fault with a finding lists no doubts next to it. */
export function resultsOf(run: ExplorationRun, findings: readonly Occurrence[]): TrialResult[] {
  const { exploration, comparisons } = run;
  const outcomeOf = ({ code, name, isAccepted }: Occurrence) =>
    isAccepted || isInBaseline(name, exploration.plan) ? "accepted" : rows[code].outcome;
  const broken = findings.filter((one) => outcomeOf(one) === "finding").map(({ cause }) => cause);
  const others = [
    ...erasedData(run),
    ...comparisons.flatMap((one) => [
      ...differencesIn(one, run),
      ...suspicionsIn(one),
      ...openIn(one, run),
      ...unstableIn(one, run),
      ...changedOrders(one, run),
    ]),
    ...restartsIn(exploration),
    ...unusedRules(run),
  ]
    .filter((one) => outcomeOf(one) !== "undecided" || !broken.includes(one.cause))
    .filter(
      ({ code, name }) => code !== "unconfirmed" || !findings.some((one) => one.name === name),
    );
  const tests = Map.groupBy(
    comparisons.flatMap((one) => one.tests),
    causeOf,
  );
  const trials = Map.groupBy([...exploration.trials.values()], causeOf);
  return [
    ...Map.groupBy([...findings, ...others], (one) => `${outcomeOf(one)} ${one.name}`).values(),
  ]
    .map((same): TrialResult => {
      const first = same[0] as Occurrence;
      const { code, name, text, only } = first;
      const causes = [...new Set(same.flatMap(({ cause }) => cause ?? []))];
      const count = new Set(same.flatMap(({ trial }) => trial ?? [])).size;
      const total = causes.flatMap((cause) => tests.get(cause) ?? []).length;
      const share = count > 0 ? ` in ${count} of ${plural(total, "trial")}` : "";
      // One name can cover different damage, which the user must see before accepting it.
      const [, ...paths] = new Set(same.flatMap(({ path }) => path ?? []));
      const further = paths[0]
        ? `. Other trials differ in ${paths.slice(0, pathsMax).join(", ")}`
        : "";
      return {
        code,
        outcome: outcomeOf(first),
        name,
        text: text + share + further,
        advice: first.advice ?? rows[code].advice,
        causes,
        ...(!ofControls.includes(code) && {
          scenarios: causes.slice(0, scenariosMax).map((cause) => {
            const trial = tests.get(cause)?.find((one) => one.isUndone) ?? trials.get(cause)?.[0];
            return trial ? describeCause(trial, exploration) : `${cause} was tried`;
          }),
        }),
        ...(only && { only }),
      };
    })
    .sort(
      (a, b) =>
        order.indexOf(a.outcome) - order.indexOf(b.outcome) ||
        minor.indexOf(a.code) - minor.indexOf(b.code),
    );
}

function differencesIn(
  { pair, passed, deviations, recurring }: Comparison,
  run: ExplorationRun,
): Occurrence[] {
  const { exploration } = run;
  const occurrenceOf = (
    trial: Trial,
    { code, name, outcome, difference, advice }: DifferenceResult,
  ): Occurrence => {
    const text = describeDifference(difference);
    const where = text.includes(shortRead(readInWords(difference.read)))
      ? ""
      : ` (${readInWords(readName(difference, exploration.plan))})`;
    const isAccepted = outcome === "accepted";
    const path = code === "partial-write" ? pathText(difference.path) : undefined;
    return {
      code,
      name,
      text: realValues(trial, run)(text + where),
      cause: causeOf(trial),
      trial: trial.id,
      isAccepted,
      path,
      advice,
    };
  };
  const unconfirmed = deviations.filter((one) => !recurring.flat().includes(one));
  return [
    ...unconfirmed.flatMap(({ trial, results, doubt }): Occurrence[] => {
      const [worst] = results;
      if (worst.outcome === "undecided") return results.map((one) => occurrenceOf(trial, one));
      // These keep the name of the finding, so that one line accepts both.
      const isNamed = doubt || results.filter(isOpen).every(({ code }) => code === "server-error");
      const place = placeName(worst.difference, exploration.plan);
      const name = isNamed ? worst.name : `unconfirmed, ${whoIn(pair, exploration.plan)}, ${place}`;
      return [{ ...occurrenceOf(trial, worst), code: "unconfirmed", name, advice: doubt }];
    }),
    ...passed.flatMap((trial) => trial.results.map((one) => occurrenceOf(trial, one))),
  ];
}

/** What keeps trials from being compared. */
function openIn(comparison: Comparison, { exploration, end }: ExplorationRun): Occurrence[] {
  const { pair, tests, passed, deviations, lacking, learned } = comparison;
  const occurrenceOf = (code: Occurrence["code"], text: string, trial: Trial): Occurrence => ({
    code,
    text,
    name: `${code}, ${pair.name}`,
    cause: causeOf(trial),
  });
  const outages = exploration.outages.unexplained().filter(({ trial }) => trial.pair === pair.name);
  const lost = exploration.lostRead(pair) ?? learned.loss;
  const decided = [...passed, ...deviations.map(({ trial }) => trial)].map(({ id }) => id);
  const open = end ? tests.filter(({ id }) => !decided.includes(id)) : [];
  const lack =
    lacking[0] === undefined
      ? "a read failed on only one side"
      : "no two controls had the same outcomes";
  const hung = tests.filter(({ fault, calls }) => !fault && calls.some((one) => one.isUnanswered));
  const counted = (text: string, some: readonly Trial[], advice?: string) =>
    some.map((trial) => ({
      ...occurrenceOf("not-compared", text, trial),
      trial: trial.id,
      advice,
    }));
  const advice = "The two may deadlock. If they are only slow, raise `timeouts.operation`";
  return [
    ...outages.map((one) => occurrenceOf("unconfirmed", describeSuspicion(one), one.trial)),
    ...counted("a request got no response", hung.length > 1 ? hung : [], advice),
    ...(lost
      ? counted(
          lost,
          tests,
          "Check that read after a single request. If it is a list that keeps only some items, give it `required: false`",
        )
      : counted(lack, open)),
  ];
}

/** A control that may have lost a value would make the same loss legal in each trial. */
function suspicionsIn({ pair, unresolved }: PairComparison): Occurrence[] {
  return unresolved.slice(0, 1).map(({ control, value, lack }) => {
    const [last, first = "its setup"] = control.calls
      .map(({ slot }) => actorName(pair, slot))
      .reverse();
    const [reason, advice] = {
      control: ["too few controls have completed to decide that", undefined],
      answer: [`${last} got an error after that work`, "Look for that error in the service's log"],
      read: [
        "no read shows whether the value was ever stored",
        `Check whether ${last} stores its value while that work is pending`,
      ],
      order: [
        `no control can show whether that is intended: an older value came back, unless ${last} waited for that work`,
        "Look for a job that saves data that it read before the request",
      ],
      reversal: [
        `no control can show whether that is intended, because ${first} fails or shows no effect after ${last}`,
        "Look for a job that saves data that it read before the request",
      ],
    }[lack];
    const ofSetup = lack === "read" ? "may lack a change" : "lacks a change";
    return {
      code: "not-compared",
      name: `not-compared, ${pair.name}`,
      text: `${readInWords(value.read)} ${control.calls[1] ? "lacks a value" : ofSetup} of ${last}, which the background work of ${first} may have undone, but ${reason}`,
      advice,
      cause: pair.name,
    };
  });
}

function erasedData({ exploration, comparisons }: ExplorationRun): Occurrence[] {
  return erasuresIn(comparisons).map(({ kill, text }) => ({
    code: "not-compared",
    name: "not-compared, erased data",
    text,
    advice:
      "The restart probably erased the data of other trials. Check whether the service drops its tables when it starts, or keeps data only in memory",
    cause: exploration.trials.get(kill)?.fault,
  }));
}

function unstableIn(
  { pair, learned }: Comparison,
  { exploration: { plan } }: ExplorationRun,
): Occurrence[] {
  return learned.unstable.map((place): Occurrence => {
    const values = [...Map.groupBy(place.texts, (text) => text)].map(
      ([text, { length }]) => `${text.slice(0, 60)} in ${length}`,
    );
    return {
      code: "unstable-field",
      name: `unstable-field, ${isItem(place) ? listNameOf(place) : nameOf(place)}`,
      text: `${placeName(place, plan)} was ${values.join(" and ")} of ${place.texts.length} equal controls`,
      cause: pair.name,
    };
  });
}

/** The orders that `--only` names, and that did not happen as named. */
function changedReplays({ pair, tests }: Comparison, { exploration }: ExplorationRun): string[] {
  const names = tests.flatMap(({ schedule }) => [
    orderName(pair, schedule),
    exactName(pair, schedule),
  ]);
  return replaysOf(pair, exploration.plan).filter((name) => tests[0] && !names.includes(name));
}

function changedOrders(comparison: Comparison, run: ExplorationRun): Occurrence[] {
  return changedReplays(comparison, run).map((name) => ({
    code: "outdated-setting",
    name: `outdated-setting, ${comparison.pair.name}`,
    advice: "That is usual after a fix. From now on, give `--only` the name of the pair",
    text: `the order ${name} no longer happens, so Whitewater continued with all orders of the pair`,
    cause: comparison.pair.name,
  }));
}

function restartsIn(exploration: Exploration): Occurrence[] {
  const all = exploration.outages.restarts.map(({ reason, after = -1 }) => {
    const trial = exploration.trials.get(after);
    return {
      reason,
      cause: trial && causeOf(trial),
      family: trial ? exploration.familyOf(trial) : "idle",
    };
  });
  return [...Map.groupBy(all, ({ family }) => family)].flatMap(([family, same]) =>
    same.map(
      ({ reason, cause }): Occurrence => ({
        code: "restarted-service",
        name: `restarted-service, ${family}`,
        text: `${reason}, and was restarted (${plural(same.length, "exit")})`,
        cause,
      }),
    ),
  );
}

function unusedRules({ exploration: { plan }, comparisons }: ExplorationRun): Occurrence[] {
  if (!plan.accept?.length) return [];
  const names = new Set(
    comparisons.flatMap(placesOf).flatMap((one) => [nameOf(one), listNameOf(one)]),
  );
  return plan.accept.flatMap((rule): Occurrence[] => {
    // A run of some trials does not see the fields of the others.
    const problem = problemOf(rule, plan, plan.isPart ? undefined : names);
    const text = `the rule \`${rule}\` of \`explore.accept\` ${problem}`;
    return problem ? [{ code: "outdated-setting", name: `outdated-setting, ${rule}`, text }] : [];
  });
}

/** At least one place of each field in the snapshots of a pair. */
export function placesOf({ learned, passed, deviations }: Comparison): Located[] {
  const differing = [
    ...passed.filter(({ results }) => results[0]),
    ...deviations.map(({ trial }) => trial),
  ];
  return [...learned.fields.values(), ...differing.flatMap(({ state }) => placesIn(state))];
}
