// Checks each trial of a pair (two actors that race, or one operation with faults), and confirms a finding by its recurrence. The
// legal states are those of the controls, which send the calls one after the other without a fault. An order names the actors of
// a control, such as `01`. A result is open if it is a finding or undecided.
import {
  acknowledgesAll,
  type LearnedControls,
  mayHaveDeleted,
  type ObservedTrial,
  type Order,
  orderOf,
  ordersFor,
} from "../compare/controls.ts";
import { startOf } from "../compare/deletions.ts";
import { type Difference, damageOf } from "../compare/differences.ts";
import { causeOf, type PlannedPair } from "../lines.ts";
import { fieldOf } from "../normalize/places.ts";
import {
  type DifferenceResult,
  failsAlike,
  isOpen,
  judge,
  openIn,
  type TrialEvaluation,
  unacknowledged,
  withResponses,
} from "./judge.ts";
import { isInBaseline, lateCallName } from "./result-names.ts";
import { type PairContext, pairContextOf, type RuleContext } from "./rule-context.ts";
import { table } from "./table.ts";

/** A trial that ended in no legal state. */
export type Deviation = {
  readonly trial: ObservedTrial;
  /** The control with the nearest legal state. */
  readonly nearest: ObservedTrial;
  readonly results: readonly [DifferenceResult, ...DifferenceResult[]];
  /** Those that are neither accepted nor warnings. The worst comes first. */
  readonly differences: readonly [Difference, ...Difference[]];
  /** Present if it is undecided: the advice. */
  readonly doubt?: string | undefined;
  /** Present if the operation itself has left the state of this order, and only a feed or an outside effect differs. */
  readonly order?: Order | undefined;
  /** The operation that got an error, if the trial only mixes the legal states. */
  readonly partial?: string | undefined;
};

/** A trial that ended in the state of `order`, apart from its warnings and accepted results. */
type Passed = ObservedTrial & {
  readonly order: Order;
  readonly results: readonly DifferenceResult[];
};

export type Comparison = {
  readonly pair: PlannedPair;
  readonly learned: LearnedControls;
  readonly tests: readonly ObservedTrial[];
  /** The others are `deviations`, or lack a control or a response. */
  readonly passed: readonly Passed[];
  readonly deviations: readonly Deviation[];
  /** The orders whose controls some trial still needs. */
  readonly lacking: readonly Order[];
  /** For each class of damage and each fault, the deviations that share a field, if it recurred between new controls. */
  readonly recurring: readonly (readonly [Deviation, ...Deviation[]])[];
};

export const impossibleAdvice =
  "Whitewater injected that deadlock. It is a bug if another transaction can take the same locks in the other order";

export function compareTrials(tests: readonly ObservedTrial[], given: PairContext): Comparison {
  const pairContext = withAcceptedCalls(tests, given);
  const { pair, learned } = pairContext;
  const all = tests.map((trial) => compareTrial(trial, pairContext));
  const passed = all.flatMap((one) => one.passed ?? []);
  const deviations = all.flatMap((one) => one.deviation ?? []);
  const lacking = new Set(all.flatMap((one) => one.lacking ?? []));
  // An order always does the same damage, so another field has another cause.
  const isForced = tests.some(({ schedule }) => schedule?.hold);
  const alike = Map.groupBy(
    deviations.filter(({ doubt }) => doubt === undefined),
    ({ differences: [lead], trial }) =>
      `${damageOf(lead)} ${causeOf(trial)} ${isForced && fieldOf(lead)}`,
  );
  const recurring = [...alike.values()].flatMap((all) => recurrenceIn(all, learned));
  return { pair, learned, tests, passed, deviations, lacking: [...lacking], recurring };
}

function compareTrial(
  trial: ObservedTrial,
  pairContext: PairContext,
): { passed?: Passed; deviation?: Deviation; lacking?: Order[] } {
  const { pair, learned } = pairContext;
  const evaluation = likeSingle(trial, pairContext) ?? judge(trial, pairContext);
  const { context, results = [] } = (evaluation && withResponses(evaluation, pairContext)) ?? {};
  const [worst, ...rest] = results;
  const lacking = ordersFor(unacknowledged(trial), pair).filter((one) => !learned.orders.has(one));
  if (context === undefined) return { lacking };
  // No further legal state could explain a server error.
  const isError = results.filter(isOpen).every(({ code }) => code === "server-error");
  if (worst && isOpen(worst)) {
    if (lacking.length > 0 && !isError) return { lacking };
    // The control without calls may still show a deletion, which excuses two successes.
    const lacksStart = mayHaveDeleted(context.nearest) && !startOf(learned);
    return { deviation: deviationOf(context, [worst, ...rest]), lacking: lacksStart ? [""] : [] };
  }
  // An order without controls may still show that the nearest one is not legal.
  if (pair.kind === "race" && lacking.length > 0 && !acknowledgesAll(context.nearest, trial))
    return { lacking };
  const passed = { ...trial, order: orderOf(context.nearest), results };
  return failsAlike({ context, results }) ? { passed } : {};
}

/** Most races equal a control with the same outcomes, and then need no second one. */
function likeSingle(trial: ObservedTrial, pairContext: PairContext): TrialEvaluation | undefined {
  const isTwin = ({ calls }: ObservedTrial) =>
    calls.length === 2 &&
    calls.every((one) =>
      trial.calls.some(({ slot, outcome }) => slot === one.slot && outcome === one.outcome),
    );
  const twins = pairContext.learned.singles.filter(isTwin);
  const orders = new Map(twins.map((one) => [orderOf(one), [one] as const]));
  const learned = { ...pairContext.learned, orders, controls: twins };
  const evaluation = twins[0] && judge(trial, pairContextOf({ ...pairContext, learned }));
  return evaluation?.results.length === 0 && failsAlike(evaluation) ? evaluation : undefined;
}

/** A baseline that accepts a call accepts its damage, also if another schedule of the pair causes that. */
function withAcceptedCalls(tests: readonly ObservedTrial[], pairContext: PairContext): PairContext {
  const { plan } = pairContext;
  const damage = tests
    .filter((trial) => isInBaseline(lateCallName(trial, plan) ?? "", plan))
    .flatMap((trial) => judge(trial, pairContext)?.results ?? [])
    .flatMap(({ name, code }) => (table[code].outcome === "finding" ? name : []));
  return { ...pairContext, plan: { ...plan, baseline: [...(plan.baseline ?? []), ...damage] } };
}

function deviationOf(context: RuleContext, results: Deviation["results"]): Deviation {
  const { trial, nearest, partial } = context;
  const [worst, ...rest] = results;
  const others = rest.filter(isOpen).map(({ difference }) => difference);
  const ofFault = trial.mayBeImpossible ? impossibleAdvice : undefined;
  const doubt = worst.outcome === "undecided" ? worst.advice : ofFault;
  const order = openIn({ context, results })[0] ? undefined : orderOf(nearest);
  return {
    trial,
    nearest,
    results,
    differences: [worst.difference, ...others],
    doubt,
    order,
    partial,
  };
}

/** The controls between and after the deviations rule out a state that only drifts, such as the first page of a growing list. */
function recurrenceIn(
  alike: readonly Deviation[],
  { orders }: LearnedControls,
): Comparison["recurring"] {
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
