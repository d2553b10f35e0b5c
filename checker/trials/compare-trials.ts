import { groupBy } from "../base/group-by.ts";
import { describeAmbiguity } from "../checkers/application/evidence/call-text.ts";
import {
  type Learned,
  legalControls,
  type Observed,
  type Order,
  orderOf,
  ordersFor,
} from "./controls.ts";
import { byDamage, damageOf, type Judgement } from "./damage.ts";
import { failedFollowUp, faultJudge } from "./faults/judge-fault.ts";
import { raceJudge } from "./judge-race.ts";
import { causeOf, type ExplorationLine, hasFailed, originalOf, type PlannedPair } from "./lines.ts";
import { mixedRows } from "./mixed-rows.ts";
import {
  beyondPartialWrite,
  failedOperation,
  partialRule,
  partialWriteDoubt,
} from "./partial-writes.ts";
import { newError } from "./reported-errors.ts";
import { type Difference, differences, fieldOf, idText } from "./states.ts";
import { unfinishedMove } from "./unfinished-move.ts";

/** A trial that ended in no legal state. */
export type Deviation = {
  readonly trial: Observed;
  /** The control with the nearest legal state. */
  readonly nearest: Observed;
  /** The worst comes first. */
  readonly differences: readonly [Difference, ...Difference[]];
  readonly doubt?: string | undefined;
  /** The operation that got an error, and took effect only in part. */
  readonly partial?: string | undefined;
};

/** A trial that ended in the state of `order`, apart from the `excused` differences. */
type Passed = Observed & {
  readonly order: Order;
  readonly excused: readonly Difference[];
  /** Instead, it is a partial write that the file accepts. */
  readonly isPartial?: true;
};

export type Comparison = {
  readonly pair: PlannedPair;
  readonly learned: Learned;
  readonly tests: readonly Observed[];
  /** The others are `deviations`, or lack a control or a response. */
  readonly passed: readonly Passed[];
  readonly deviations: readonly Deviation[];
  /** The orders whose controls some trial still needs. */
  readonly lacking: readonly Order[];
  /** For each class of damage and each fault, the deviations that share a field, if it recurred between new controls. */
  readonly recurring: readonly (readonly [Deviation, ...Deviation[]])[];
};

export type IsIgnored = (difference: Difference) => boolean;

/** Compares each trial of a pair with the legal states. */
export function compareTrials(
  given: Pick<Comparison, "pair" | "learned" | "tests">,
  isIgnored: IsIgnored,
  plan: ExplorationLine,
): Comparison {
  const { accept = [] } = plan;
  const { pair, learned, tests } = given;
  const judge = pair.kind === "sweep" ? faultJudge(pair, learned, accept) : raceJudge(learned);
  // The name of a field accepts its values only after a fault.
  const anyValue = pair.kind === "sweep" ? accept : [];
  const passed: Passed[] = [];
  const deviations: Deviation[] = [];
  const lacking = new Set<Order>();
  const compare = (trial: Observed) =>
    legalControls(trial, pair, learned)
      .map((nearest) => {
        const all = wrongIn(trial, nearest, learned, isIgnored);
        return { nearest, all, ...judge(trial, nearest, all) };
      })
      .sort((a, b) => gradeOf(a) - gradeOf(b) || distanceOf(a) - distanceOf(b));
  const pass = (trial: Observed, nearest: Observed, how: Pick<Passed, "excused" | "isPartial">) => {
    const error = newError(trial, nearest, learned) ?? unfinishedMove(trial, learned, anyValue);
    if (error) deviations.push({ trial, nearest, ...error });
    else passed.push({ ...trial, order: orderOf(nearest), ...how });
  };
  for (const trial of tests) {
    const compared = compare(trial);
    const [best] = compared;
    const [worst] = best?.wrong ?? [];
    const unlearned = ordersFor(unacknowledged(trial), pair).filter(
      (order) => !learned.orders.has(order),
    );
    if (best && worst === undefined) {
      const alike = compared.filter((one) => !one.wrong[0] && failsAlike(trial, one.nearest));
      const exact = alike.find((one) => !mixedRows(trial, one.nearest, learned, anyValue));
      const same = exact ?? alike[0];
      const failed =
        same &&
        (exact
          ? failedFollowUp(trial, orderOf(same.nearest), learned)
          : mixedRows(trial, same.nearest, learned, anyValue));
      if (failed) deviations.push({ trial, nearest: same.nearest, ...failed });
      else if (same) pass(trial, same.nearest, { excused: same.excused ?? [] });
    } else if (best && worst && unlearned.length === 0) {
      const ambiguous = trial.calls.find(({ isAmbiguous }) => isAmbiguous);
      const mayHaveFailed =
        ambiguous && compare(unacknowledged(trial)).some((one) => !one.wrong[0] || one.doubt);
      const { nearest } = best;
      const f = failedOperation(trial, pair);
      const beyond = f ? beyondPartialWrite(trial, compared, learned, accept) : [];
      const partial = f && beyond.length === 0 ? originalOf(f, plan) : undefined;
      const isAccepted =
        f && [f, originalOf(f, plan)].some((one) => accept.includes(partialRule(one)));
      const ownDoubt =
        best.doubt ?? (isAccepted ? partialWriteDoubt(beyond, trial, compared) : undefined);
      const doubt = mayHaveFailed
        ? describeAmbiguity(pair.operations[ambiguous.slot] ?? "")
        : ownDoubt && (newError(trial, nearest, learned)?.doubt ?? ownDoubt);
      // The report must not lead with a difference that the file accepts.
      const lead = best.wrong.find((one) => isAccepted && beyond.includes(one)) ?? worst;
      const rest = best.wrong.filter((one) => one !== lead);
      if (partial && isAccepted && failsAlike(trial, nearest))
        pass(trial, nearest, { excused: [], isPartial: true });
      else deviations.push({ trial, nearest, doubt, partial, differences: [lead, ...rest] });
    } else for (const order of unlearned) lacking.add(order);
  }
  const recurring = [
    ...groupBy(
      deviations.filter(({ doubt }) => doubt === undefined),
      (one) => `${damageOf(one.differences[0])} ${causeOf(one.trial)}`,
    ).values(),
  ].flatMap((alike) => recurrenceIn(alike, learned));
  return { ...given, passed, deviations, lacking: [...lacking], recurring };
}

/** The trial if its ambiguous responses were errors. */
function unacknowledged(trial: Observed): Observed {
  const calls = trial.calls.map((one) =>
    one.isAmbiguous ? { ...one, outcome: "error" as const } : one,
  );
  return { ...trial, calls };
}

/** The most favourable reading of a trial counts. */
function gradeOf({ wrong, doubt, excused = [] }: Judgement): number {
  if (wrong.length === 0) return excused.length === 0 ? 0 : 1;
  return doubt === undefined ? 3 : 2;
}

/** A half-made object is one difference from the state without it, but the whole object shows what it lacks. */
function distanceOf({ wrong, nearest }: Judgement & Pick<Deviation, "nearest">): number {
  const isMade =
    nearest.calls.length === 0 &&
    wrong.some((one) => damageOf(one) === "extra-effect" || one.expected[0] === "404");
  return isMade ? Number.MAX_SAFE_INTEGER : wrong.length;
}

/** A read that fails on only one side was not compared, so it may hide a difference. */
function failsAlike(trial: Observed, { reads }: Observed): boolean {
  return Object.entries(trial.reads).every(
    ([read, seen]) => hasFailed(seen) === hasFailed(reads[read] ?? seen),
  );
}

function wrongIn(
  trial: Observed,
  control: Observed,
  learned: Learned,
  isIgnored: IsIgnored,
): Difference[] {
  // A call with an error may have created an object whose id the trial never learned.
  const unknownIds = Object.keys(control.ids).filter((name) => !(name in trial.ids));
  const needsUnknownId = ({ path, expected }: Difference) =>
    unknownIds.some(
      (name) => path.includes(`[id ${name}]`) || expected.join().includes(idText(name)),
    );
  const mayLeaveTraces = Object.values(trial.reads).some(({ isAbsent }) => isAbsent);
  // After a fault, an order may be absent although its price has left the wallet.
  const isOwn = ({ read, expected }: Difference) =>
    trial.fault === undefined ||
    trial.reads[read]?.isAbsent ||
    ["", "404"].includes(expected.join());
  const isTrace = (one: Difference) =>
    isOwn(one) &&
    !trial.reads[one.read]?.isStrict &&
    !["unreadable-data", "lost-effect"].includes(damageOf(one));
  const found = differences(control.state, trial.state)
    .filter((one) => !isIgnored(one) && !needsUnknownId(one))
    .filter((one) => !(mayLeaveTraces && isTrace(one)));
  return [...found.sort(byDamage), ...failedChecks(trial, learned)];
}

/** The `expect` expressions that are false, although they held in every control that sent the whole pair. */
function failedChecks({ reads, calls, fault }: Observed, { orders }: Learned): Difference[] {
  const whole: Order[] = fault === undefined ? ["01", "10"] : ["0"];
  const controls = whole.flatMap((order) => orders.get(order) ?? []);
  if (controls.length === 0 || calls.some(({ outcome }) => outcome !== "ok")) return [];
  return Object.entries(reads).flatMap(([read, { checks = {} }]) =>
    Object.keys(checks)
      .filter((call) => !checks[call] && controls.every((one) => one.reads[read]?.checks?.[call]))
      .map((call) => ({
        read,
        path: [`.expect of ${call}`],
        expected: ["true"],
        observed: ["false"],
      })),
  );
}

/** The controls between and after the deviations rule out a state that only drifts, such as the first page of a growing list. */
function recurrenceIn(alike: readonly Deviation[], { orders }: Learned): Comparison["recurring"] {
  const controls = [...orders.values()].flat().map(({ id }) => id);
  for (const [at, first] of alike.entries()) {
    const field = fieldOf(first.differences[0]);
    const recurs = ({ trial, nearest, differences }: Deviation) =>
      differences.some((one) => fieldOf(one) === field) &&
      controls.some((id) => first.trial.id < id && id < trial.id) &&
      orders.get(orderOf(nearest))?.some(({ id }) => trial.id < id);
    if (alike.some(recurs)) return [[first, ...alike.toSpliced(at, 1)]];
  }
  return [];
}
