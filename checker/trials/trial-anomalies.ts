import { groupBy } from "../base/group-by.ts";
import { plural } from "../base/plural.ts";
import type { Anomaly } from "../contracts/anomaly.ts";
import { type Story, type StoryEvent, storyOf } from "../contracts/story.ts";
import type { Op } from "../history/history.ts";
import type { Comparison, Deviation } from "./compare-trials.ts";
import { byDamage, type Damage, damageOf, rankOf } from "./damage.ts";
import type { Exploration } from "./exploration.ts";
import {
  causeOf,
  originalOf,
  type PlannedFault,
  type PlannedPair,
  type Trial,
  type TrialCall,
} from "./lines.ts";
import { partialRule } from "./partial-writes.ts";
import { fieldOf } from "./states.ts";
import {
  describeDifference,
  describeFault,
  describeOrder,
  describePair,
  inWords,
} from "./trial-words.ts";

/** What one pair or fault did in `count` of its `total` trials. An outage has no `deviation`. */
type Found = {
  readonly pair: PlannedPair;
  readonly trial: Trial;
  readonly damage: Damage;
  readonly field: string;
  readonly symptom: string;
  readonly count: number;
  readonly total: number;
  readonly deviation?: Deviation;
};

const differencesMax = 8;

/** One anomaly for each damaged field, with all races, or all faults of one operation, that damage it, and one for each partial write. The worst comes first. */
export function trialAnomalies(
  exploration: Exploration,
  comparisons: readonly Comparison[],
  ops: readonly Op[],
): Anomaly[] {
  const byLead = ({ deviation: one }: Found, { deviation: other }: Found) =>
    one && other ? byDamage(one.differences[0], other.differences[0]) : 0;
  const found = comparisons
    .flatMap((one) => [...wrongStates(one), ...outagesOf(one.pair, exploration)])
    .sort(
      (a, b) =>
        rankOf(a.damage) - rankOf(b.damage) ||
        byLead(a, b) ||
        b.count / b.total - a.count / a.total,
    );
  const causes = groupBy(
    found,
    ({ damage, field, pair, deviation }) =>
      deviation?.partial ??
      [damage, field, pair.kind === "sweep" && pair.operations[0]]
        .join()
        .replace(/\w+/g, (name) => originalOf(name, exploration.plan)),
  );
  const faults = [...exploration.sweeps.values()].flatMap((one) => one.faults);
  return [...causes.values()].map((same) => anomalyOf(same, faults, ops));
}

function wrongStates({ pair, tests, recurring }: Comparison): Found[] {
  return recurring.map((all) => {
    const field = fieldOf(all[0].differences[0]);
    // A race with a hold also shows how the calls interleaved.
    const deviation =
      all.find((one) => one.trial.trace && fieldOf(one.differences[0]) === field) ?? all[0];
    const { trial, differences } = deviation;
    return {
      pair,
      trial,
      deviation,
      field,
      damage: damageOf(differences[0]),
      symptom: describeDifference(differences[0]),
      count: all.length,
      total: tests.filter(({ fault }) => fault === trial.fault).length,
    };
  });
}

function outagesOf(pair: PlannedPair, { outages }: Exploration): Found[] {
  return outages
    .proven()
    .filter(({ trial }) => trial.pair === pair.name)
    .map(({ trial, kind, reason, count }) => ({
      pair,
      trial,
      count,
      total: outages.bootsWith(causeOf(trial)),
      damage: kind,
      field: kind,
      symptom: reason,
    }));
}

function anomalyOf(
  same: readonly Found[],
  faults: readonly PlannedFault[],
  ops: readonly Op[],
): Anomaly {
  const { pair, trial, damage, field, symptom, count, total, deviation } = same[0] as Found;
  const differences = deviation?.differences ?? [];
  const read = differences[0]?.read ?? "";
  const fault = faults.find(({ name }) => name === trial.fault);
  const cause = fault ? describeFault(fault, pair) : describePair(pair);
  const share = `${count} of ${plural(total, deviation ? "trial" : "boot")}`;
  const headline = `${symptom} when ${cause} (${share})`;
  const [operation = 0, ...related] = trial.calls.map(({ index }) => index);
  return {
    kind: damage === "lost-effect" || damage === "unreadable-data" ? "lost-write" : "custom",
    class: damage,
    time: ops[operation]?.time ?? 0,
    operation,
    related,
    reason: headline.includes(read) ? headline : `${headline}, in ${read}`,
    detail: {
      kind: "trial",
      headline,
      share,
      trial: trial.id,
      pairs: [...new Set(same.map((one) => causeOf(one.trial)))],
      ...(deviation?.partial && { accept: partialRule(deviation.partial) }),
      field,
      ...(deviation && { nearest: describeOrder(deviation.nearest, pair) }),
      ...(trial.trace && { calls: trial.trace }),
      ...(fault && { fault: parametersOf(fault) }),
      differences: differences.slice(0, differencesMax).map(inWords),
      more: Math.max(0, differences.length - differencesMax),
    },
    story: requestsOf(trial, ops),
  };
}

function parametersOf({ caller, callee, call, occurrence, how, evenIfEmpty }: PlannedFault) {
  return {
    caller,
    callee,
    call,
    how,
    ...(occurrence > 1 && { occurrence }),
    ...(evenIfEmpty && { evenIfEmpty }),
  };
}

function requestsOf({ id, setup, calls }: Trial, ops: readonly Op[]): Story {
  const eventOf = ({ index, request, status, outcome }: TrialCall): StoryEvent => {
    const { time, process, f, value = {} } = ops[index] as Op;
    return {
      time,
      who: `client ${process}`,
      text: `${f}: ${request ?? JSON.stringify(value)} → ${status ?? outcome}`,
    };
  };
  return storyOf(`The requests of trial ${id}`, [
    ...setup.map(eventOf),
    ...calls.map((call): StoryEvent => ({ ...eventOf(call), mark: "wrong" })),
  ]);
}
