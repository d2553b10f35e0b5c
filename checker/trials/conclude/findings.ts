import { plural } from "../../base/plural.ts";
import type { Anomaly } from "../../contracts/anomaly.ts";
import { type Story, type StoryEvent, storyOf } from "../../contracts/story.ts";
import type { Op } from "../../history/history.ts";
import { comparedFields, type LearnedControls } from "../compare/controls.ts";
import {
  byDamage,
  type Damage,
  type Difference,
  damageOf,
  isOfResponse,
  rankOf,
} from "../compare/differences.ts";
import { type Comparison, type Deviation, impossibleAdvice } from "../decide/compare-trials.ts";
import { isOpen } from "../decide/judge.ts";
import { isKnownFinding, lateCallName, originalOf } from "../decide/result-names.ts";
import type { Exploration } from "../exploration.ts";
import {
  causeOf,
  type PlannedFault,
  type PlannedPair,
  type Trial,
  type TrialCall,
} from "../lines.ts";
import { fieldOf, type Location, pathText } from "../normalize/places.ts";
import { exactName, orderName } from "../order-names.ts";
import { rows } from "./other-rows.ts";
import { realValues } from "./real-values.ts";
import type { ExplorationRun, Occurrence } from "./results.ts";
import { type Explained, explain, type Suspect, shownCalls } from "./shown-calls.ts";
import {
  describeCause,
  describeDifference,
  describeOrder,
  inWords,
  readInWords,
  shortRead,
} from "./words.ts";

// Turns the confirmed deviations and outages of `explore` into the anomalies of the report. A deviation is a trial that ended in
// no legal state, and its `lead` is its worst difference. A pair is two actors that race, or one operation with faults.

/** What one pair or fault did in `count` of its `total` trials. An outage has no `deviation`. */
type Found = Pick<Occurrence, "code" | "name" | "isAccepted" | "only"> & {
  readonly pair: PlannedPair;
  readonly trial: Trial;
  readonly damage: Damage;
  readonly symptom: string;
  readonly count: number;
  readonly total: number;
  readonly deviation?: Deviation;
  readonly explained?: Explained;
  /** In a forced order: the call that followed the other actor's writes, with its operation. The finding is named after it. */
  readonly lateCall?: string;
  /** For a partial write: the rule of `explore.accept` that allows it. */
  readonly accept?: string;
  // `shownBy` is the compared field that shows the damage. A saved regression test counts only while that field is compared.
  readonly watched?: { readonly shownBy?: string };
};

const differencesMax = 8;

/** One anomaly for each name of a finding, with all races or faults that cause it. The worst comes first. */
export function findingsOf(run: ExplorationRun): { anomalies: Anomaly[]; findings: Occurrence[] } {
  const found = foundIn(run);
  return {
    anomalies: byName(found).map((same) => anomalyOf(same, run)),
    findings: found.map((one) => {
      const { code, name, isAccepted = false, trial, only } = one;
      const text = headlineOf(one, run);
      const path = one.deviation && pathText(one.deviation.differences[0].path);
      const advice = adviceOf(one);
      return { code, name, isAccepted, cause: causeOf(trial), text, only, path, advice };
    }),
  };
}

/** The calls at fault in the findings so far, apart from those whose statement says where it is in the code. */
export function suspectsIn(exploration: Exploration): (Suspect & { readonly pair: string })[] {
  const comparisons = exploration.plan.pairs.map((pair) => exploration.compare(pair));
  return byName(foundIn({ exploration, comparisons })).flatMap(([first]) => {
    const { explained, trial, pair } = first as Found;
    const open = explained?.suspects.filter(({ at }) => !trial.trace?.[at]?.location) ?? [];
    return open.map((one) => ({ ...one, pair: pair.name }));
  });
}

function byName(found: readonly Found[]): Found[][] {
  const open = found.filter(({ isAccepted, code }) => !isAccepted && code !== "unconfirmed");
  return [...Map.groupBy(open, ({ name }) => name).values()];
}

/** A repeated outside effect is the worst, because nobody can take back a charge or an email. */
function foundIn({
  exploration,
  comparisons,
}: Pick<ExplorationRun, "exploration" | "comparisons">): Found[] {
  const byLead = ({ deviation: one }: Found, { deviation: other }: Found) =>
    one && other ? byDamage(one.differences[0], other.differences[0]) : 0;
  const nameOf = ({ trial }: Deviation) => lateCallName(trial, exploration.plan);
  const names = comparisons.flatMap(({ recurring }) => [...new Set(recurring.flat().map(nameOf))]);
  // Several orders of a pair may do the same damage. The call that explains the most pairs is its likely cause.
  const weightOf = (one: Deviation) => names.filter((name) => name && name === nameOf(one)).length;
  return comparisons
    .flatMap((one) => [
      ...wrongStates(one, exploration, weightOf),
      ...outagesOf(one.pair, exploration),
    ])
    .sort(
      (a, b) =>
        Number(b.code === "repeated-effect") - Number(a.code === "repeated-effect") ||
        rankOf(a.damage) - rankOf(b.damage) ||
        byLead(a, b) ||
        Number(Boolean(a.pair.scenario)) - Number(Boolean(b.pair.scenario)) ||
        b.count / b.total - a.count / a.total ||
        b.count - a.count,
    );
}

function wrongStates(
  { pair, tests, recurring, learned }: Comparison,
  exploration: Exploration,
  weightOf: (one: Deviation) => number,
): Found[] {
  const orderOf = ({ fault, schedule }: Trial) => fault ?? orderName(pair, schedule);
  return recurring.map((all) => {
    const field = fieldOf(all[0].differences[0]);
    const countOf = ({ trial }: Deviation) =>
      all.filter((one) => orderOf(one.trial) === orderOf(trial)).length;
    // An order that has recurred is the best to replay.
    const [forced = all[0]] = all
      .filter((one) => one.trial.trace && fieldOf(one.differences[0]) === field)
      .sort((a, b) => countOf(b) - countOf(a));
    const [likeliest = forced] = all.toSorted((a, b) => weightOf(b) - weightOf(a));
    // If the damage needs no overlap of the requests, a forced order would blame the wrong call.
    const undone = all.find(({ trial }) => trial.isUndone);
    const [deviation, cause] = [undone ?? forced, undone ?? likeliest];
    const { trial, results } = deviation;
    // Baselines have the name of the first result, but a repeated effect is the worse symptom.
    const [{ name }, damage] = [results[0], damageOf(results[0].difference)];
    const { code, difference } =
      results.find((one) => one.code === "repeated-effect" && isOpen(one)) ?? results[0];
    const isOfState = damage !== "wrong-response" && damage !== "server-error";
    const late = isOfState && cause.trial.lateCall;
    const total = tests.filter((one) => orderOf(one) === orderOf(trial)).length;
    return {
      code,
      name: (late && lateCallName(cause.trial, exploration.plan)) || name,
      ...(late && { lateCall: `${late.call} in ${originalOf(late.f, exploration.plan)}` }),
      ...(!late &&
        results[0].code === "partial-write" && { accept: `${deviation.partial}=partial` }),
      only: exactName(pair, trial.schedule),
      pair,
      trial,
      deviation,
      explained: explain(pair, deviation, damage, exploration),
      damage,
      symptom: describeDifference(difference),
      watched: isOfResponse(difference) ? {} : comparedAround(difference, learned),
      count: countOf(deviation),
      total,
    };
  });
}

/** The wrong field itself may exist only after the damage, as an extra item does. */
function comparedAround({ read, path }: Location, learned: LearnedControls): { shownBy?: string } {
  const compared = comparedFields(learned);
  const fields = path.map((_, end) => fieldOf({ read, path: path.slice(0, end + 1) }));
  const shownBy = [fieldOf({ read, path: [] }), ...fields].findLast((one) => compared.has(one));
  return shownBy === undefined ? {} : { shownBy };
}

function outagesOf(pair: PlannedPair, exploration: Exploration): Found[] {
  const { outages, plan } = exploration;
  return [...outages.proven(), ...outages.similar()]
    .filter(({ trial }) => trial.pair === pair.name)
    .map(({ trial, kind: damage, reason: symptom, count, service }) => {
      const name = [damage, trial.fault ? exploration.familyOf(trial) : "race", service ?? []]
        .flat()
        .join(", ");
      const isAccepted = isKnownFinding(name, damage, trial, plan);
      const total = outages.bootsWith(causeOf(trial));
      const code = exploration.faultOf(trial)?.mayBeImpossible ? "unconfirmed" : "outage";
      return { code, name, isAccepted, pair, trial, damage, symptom, count, total };
    });
}

function shareOf({ count, total, deviation }: Found): string {
  return `${count} of ${plural(total, deviation ? "trial" : "fresh start")}`;
}

function adviceOf({ code, trial, explained }: Found): string {
  if (code === "unconfirmed") return impossibleAdvice;
  if (trial.isUndone)
    return "Make the background work write only its own fields, and only if the object still exists";
  return explained?.pattern?.remedy ?? rows[code].advice;
}

function describeEvent({ trial, symptom }: Found, run: ExplorationRun): string {
  return `${realValues(trial, run)(symptom)} when ${describeCause(trial, run.exploration)}`;
}

function headlineOf(found: Found, run: ExplorationRun): string {
  return `${describeEvent(found, run)} (${shareOf(found)})`;
}

function anomalyOf(same: readonly Found[], run: ExplorationRun): Anomaly {
  const { exploration, ops } = run;
  const first = same[0] as Found;
  const {
    lateCall,
    accept,
    pair,
    trial,
    damage,
    deviation,
    only,
    explained = {} as Partial<Explained>,
  } = first;
  const [lead, ...others] = deviation?.differences ?? [];
  const [fault, headline] = [exploration.faultOf(trial), headlineOf(first, run)];
  const real = realValues(trial, run);
  const read = real(shortRead(readInWords(lead?.read ?? "")));
  const differences = (deviation?.differences ?? [])
    .slice(0, differencesMax)
    .map(inWords)
    .map((one) => ({
      read: real(one.read),
      field: real(one.field),
      expected: real(one.expected),
      observed: real(one.observed),
    }));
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
      share: shareOf(first),
      event: describeEvent(first, run),
      trial: trial.id,
      pairs: causesOf(same),
      ...(only && { only }),
      ...(lateCall && { lateCall }),
      ...(accept && { accept }),
      field: lead ? fieldOf(lead) : damage,
      ...first.watched,
      ...(deviation &&
        lead &&
        !isOfResponse(lead) && { nearest: describeOrder(deviation.nearest, pair) }),
      ...(trial.trace && { calls: shownCalls(trial, pair, explained, exploration) }),
      ...(explained.pattern && { pattern: explained.pattern }),
      ...(fault && { fault: parametersOf(fault) }),
      remedy: adviceOf(first),
      differences,
      more: Math.max(0, others.length + 1 - differencesMax),
    },
    story: requestsOf(trial, ops, snapshotRead(lead, trial, real)),
  };
}

/** A campaign makes a finding of each cause, so a scenario that only repeats the damage of its plain pair is left out. */
function causesOf(same: readonly Found[]): string[] {
  const plain = same.flatMap(({ pair }) => (pair.scenario ? [] : pair.name));
  const own = same.filter(
    ({ pair }, at) => at === 0 || !pair.scenario || !plain.includes(pair.operations.join("+")),
  );
  return [...new Set(own.map((one) => causeOf(one.trial)))];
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

/** The read that showed the damage after the race. Undefined if the damage is in a response to one of the trial's calls. */
function snapshotRead(lead: Difference | undefined, trial: Trial, real: (text: string) => string) {
  if (lead === undefined) return undefined;
  const { status, responseTo } = trial.reads[lead.read] ?? {};
  return status && !responseTo ? `${real(shortRead(lead.read))} → ${status}` : undefined;
}

function requestsOf({ id, setup, calls }: Trial, ops: readonly Op[], read?: string): Story {
  const eventOf = ({ index, request, status, outcome }: TrialCall): StoryEvent => {
    const { time, process, f, value = {} } = ops[index] as Op;
    return {
      time,
      who: `client ${process}`,
      text: `${f}: ${request ?? JSON.stringify(value)} → ${status ?? outcome}`,
    };
  };
  const story = storyOf(`The requests of trial ${id}`, [
    ...setup.map(eventOf),
    ...calls.map((call): StoryEvent => ({ ...eventOf(call), mark: "wrong" })),
  ]);
  if (read === undefined) return story;
  const cells = story.columns.map((_, at) => (at === 0 ? { text: read } : null));
  return { ...story, rows: [...story.rows, { at: "afterwards", cells }] };
}
