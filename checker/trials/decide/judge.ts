// Finds the legal state that is most favourable to a trial, and gives each difference from it a result.
//
// For example, `edit` and `star` ran at once, and the title has its old value. Both serial orders leave the new title, so that
// difference gets the result `lost-data`.
import { compareStates } from "../compare/compare-states.ts";
import { legalControls, type ObservedTrial, orderOf } from "../compare/controls.ts";
import { type Difference, damageOf } from "../compare/differences.ts";
import { hiddenDifferences } from "../compare/hidden-differences.ts";
import { maskedChanges } from "../compare/masked-changes.ts";
import { responseDifferences } from "../compare/responses.ts";
import { hasFailed } from "../lines.ts";
import { isItem, nameOf, placesIn } from "../normalize/places.ts";
import { textOf } from "../normalize/values.ts";
import { isAcceptedByRule } from "./accept-rules.ts";
import { isCompletedByRetry, isTotalOf } from "./best-effort.ts";
import { doubtAbout } from "./doubts.ts";
import { type LabelledDifference, labelled } from "./labels.ts";
import { lossesIn } from "./losses.ts";
import { failedOperation, hasNewGaps, isHalfway } from "./partial-writes.ts";
import { failureSignsIn, isFailureSign } from "./recorded-failures.ts";
import {
  acceptsPartial,
  findingName,
  isInBaseline,
  isKnownFinding,
  resultName,
} from "./result-names.ts";
import type { PairContext, RuleContext } from "./rule-context.ts";
import { type Code, codeOf, type Outcome, table } from "./table.ts";

/** What the first fitting row of `table.ts` says about one difference from a control (a trial without a race or a fault). */
export type DifferenceResult = {
  readonly difference: LabelledDifference;
  readonly code: Code;
  readonly outcome: Outcome | "accepted";
  /** The name of its result, which a baseline can list. */
  readonly name: string;
  readonly advice: string;
};

/** A trial as measured against one legal state. The worst result comes first. */
export type TrialEvaluation = {
  readonly context: RuleContext;
  readonly results: readonly DifferenceResult[];
};

const severities = { accepted: 1, warning: 1, undecided: 2, finding: 3 } as const;

/** Whether a result keeps the trial from passing: it is a finding or undecided. */
export function isOpen({ outcome }: DifferenceResult): boolean {
  return severities[outcome] > 1;
}

/** Whether a result says how far the operation got. Its feeds, its outside effects and the shared numbers do not. */
function isOfOperation(one: DifferenceResult, { trial }: RuleContext): boolean {
  const { isChange, isCounted } = trial.reads[one.difference.read] ?? {};
  const isAside = ["missing-entry", "stray-effect"].includes(one.code) || isChange;
  return !isAside && !(isCounted && one.code === "possible-repeat");
}

/** Undefined if no control can be compared with the trial. */
export function judge(trial: ObservedTrial, pairContext: PairContext): TrialEvaluation | undefined {
  const evaluations = evaluationsOf(trial, pairContext);
  const [best] = evaluations;
  if (best === undefined) return undefined;
  if (severityOf(best) < severities.finding) {
    const tied = evaluations.filter((one) => severityOf(one) === severityOf(best));
    return ranked(tied.map(withHidden))[0];
  }
  const [other] = trial.calls.some(({ isAmbiguous }) => isAmbiguous)
    ? evaluationsOf(unacknowledged(trial), pairContext)
    : [];
  const mayHaveFailed = other && severityOf(other) < severities.finding;
  return mayHaveFailed ? evaluate({ ...best.context, mayHaveFailed }) : best;
}

/** Adds the results for the responses, which no legal state can excuse. */
export function withResponses(
  { context, results }: TrialEvaluation,
  pairContext: PairContext,
): TrialEvaluation {
  const own = responseDifferences(context.trial, pairContext).map((one) => resultOf(one, context));
  return worstFirst(context, [...results, ...own]);
}

/** The trial if its ambiguous responses were errors. */
export function unacknowledged(trial: ObservedTrial): ObservedTrial {
  const calls = trial.calls.map((one) =>
    one.isAmbiguous ? { ...one, outcome: "error" as const } : one,
  );
  return { ...trial, calls };
}

/** A read that fails on only one side was not compared, so it may hide a difference. */
export function failsAlike({ context: { trial, nearest }, results }: TrialEvaluation): boolean {
  return Object.entries(trial.reads).every(
    ([read, seen]) =>
      hasFailed(seen) === hasFailed(nearest.reads[read] ?? seen) ||
      results.some(({ code }) => code === "unreadable-data"),
  );
}

function evaluationsOf(trial: ObservedTrial, pairContext: PairContext): TrialEvaluation[] {
  const legal = legalControls(trial, pairContext);
  // After a fault, only what the operation found is certain. In a race, so is what the acknowledged calls wrote.
  const losses = lossesIn(
    trial,
    pairContext.hasFault ? pairContext.learned.controls : legal,
    pairContext,
  );
  const contexts = legal.map((nearest): RuleContext => {
    const differences = compareStates(
      trial,
      nearest,
      pairContext.learned,
      pairContext.isIgnored,
    ).filter(
      ({ read }) => !(trial.reads[read]?.promisedBy && isCompletedByRetry(trial, pairContext)),
    );
    const failureSigns =
      pairContext.hasFault && differences[0] ? failureSignsIn(trial, nearest, pairContext) : [];
    return { ...pairContext, trial, nearest, differences, failureSigns, losses };
  });
  const equal = contexts.filter(({ differences }) => differences.length === 0);
  const evaluations = ranked((equal[0] ? equal : contexts).map(evaluate));
  const [best] = evaluations;
  const partial = best && openIn(best)[0] && failedOperation(best.context);
  if (!partial) return evaluations;
  const isBeyond = (one: DifferenceResult) =>
    isOpen(one) && isOfOperation(one, best.context) && !isHalfway(one.difference, contexts);
  if (!evaluations.some(({ results }) => results.some(isBeyond)))
    return ranked(contexts.map((context) => evaluate({ ...context, partial })));
  if (!acceptsPartial(partial, pairContext.plan)) return evaluations;
  // The report must not lead with a difference that the user accepts.
  return evaluations.map(({ context, results }) =>
    worstFirst(context, [...results.filter(isBeyond), ...results.filter((one) => !isBeyond(one))]),
  );
}

function evaluate(context: RuleContext): TrialEvaluation {
  const first = context.differences.map((one) => resultOf(one, context));
  const results = first.map((one) => sharedResultOf(one, first, context) ?? one);
  const doubted = results.filter(({ code }) => code === "gave-up" || code === "new-value");
  // The signs that the application recorded a failure come first, also from inside a new item. They form one result with the
  // undone work that they may explain.
  const code = doubted.some((one) => one.code === "gave-up") ? "gave-up" : "new-value";
  const failureSigns = (doubted[0] ? context.failureSigns : []).map((one) =>
    resultOf(one, context, code),
  );
  const isUndone = (one: DifferenceResult) =>
    failureSigns[0] && one.code === "missing-entry" && isOpen(one);
  const rest = results
    .filter((one) => !doubted.includes(one) || !isFailureSign(one.difference, context))
    .map((one) =>
      code === "gave-up" && isUndone(one) ? resultOf(one.difference, context, code) : one,
    );
  return worstFirst(context, [...failureSigns, ...rest]);
}

function resultOf(given: Difference, context: RuleContext, chosen?: Code): DifferenceResult {
  const difference = labelled(given, context);
  const code = chosen ?? codeOf(difference, context);
  const name = resultName(difference, code, context);
  const { outcome } = table[code];
  const advice =
    (code === "unclear-state" && doubtAbout(difference, context)) || table[code].advice;
  const result = { difference, code, name, advice, outcome };
  const { trial, plan, partial } = context;
  const isPart = code === "missing-entry" || isOfOperation(result, context);
  const isAccepted =
    isAcceptedByRule(difference, code, context) ||
    (!difference.source && acceptsPartial(partial, plan) && isPart) ||
    isInBaseline(name, plan) ||
    isKnownFinding(findingName(difference, context), damageOf(difference), trial, plan);
  return isAccepted ? { ...result, outcome: "accepted" } : result;
}

/** A difference shares the result of another if it only follows that one. */
function sharedResultOf(
  own: DifferenceResult,
  all: readonly DifferenceResult[],
  context: RuleContext,
): DifferenceResult | undefined {
  const { difference } = own;
  const entries = all.filter(
    ({ difference: one, code, outcome }) =>
      one.read === difference.read &&
      isItem(one) &&
      (["missing-entry", "possible-repeat"].includes(code) ||
        (code === "repeated-data" && outcome === "accepted")),
  );
  // Another read shows the same field of an accepted finding.
  const isSame = ({ difference: one, code, outcome }: DifferenceResult) =>
    outcome === "accepted" &&
    code === own.code &&
    one.read !== difference.read &&
    !isItem(one) &&
    nameOf(one) === nameOf(difference) &&
    textOf([...one.expected, ...one.observed]) ===
      textOf([...difference.expected, ...difference.observed]);
  const leader = isTotalOf(
    difference,
    entries.map((one) => one.difference),
    context,
  )
    ? entries[0]
    : all.find((one) => own.outcome === "finding" && one.difference.path[0] && isSame(one));
  return leader && { ...leader, difference };
}

/** Adds the differences that matter only if the trial is no finding. */
function withHidden({ context, results }: TrialEvaluation): TrialEvaluation {
  const { trial, nearest, learned, losses, partial } = context;
  const states = learned.controls.map(({ state }) => state);
  const equals = learned.orders.get(orderOf(nearest)) ?? [];
  // A message to a stand-in may mention data, but is no place for it.
  const isEntry = (one: Difference) => isItem(one) && !trial.reads[one.read]?.promisedBy;
  const hasVanished = ({ difference, code }: DifferenceResult) =>
    code === "missing-entry"
      ? isEntry(difference) && losses.isInNeither(difference, nearest.state, true)
      : code !== "stray-effect" &&
        !trial.reads[difference.read]?.isChange &&
        difference.label === "not applied" &&
        losses.isInNeither(difference, nearest.state, false);
  const moved = results.filter(
    (one) =>
      ((context.hasFault || partial) && hasVanished(one)) ||
      (partial && hasNewGaps(one.difference, trial.state, states)),
  );
  const hidden = [
    ...hiddenDifferences(trial, nearest, learned, context.isExempt),
    ...placesIn(nearest.state).flatMap((one) =>
      maskedChanges(one, trial, equals, context.isIgnored),
    ),
    ...moved.map(({ difference }): Difference => ({ ...difference, source: "move" })),
  ];
  const others = results.filter((one) => one.code !== "missing-entry" || !moved.includes(one));
  return worstFirst(context, [...hidden.map((one) => resultOf(one, context)), ...others]);
}

export function openIn({ context, results }: TrialEvaluation): DifferenceResult[] {
  return results.filter((one) => isOpen(one) && isOfOperation(one, context));
}

function worstFirst(context: RuleContext, results: readonly DifferenceResult[]): TrialEvaluation {
  return {
    context,
    results: results.toSorted((a, b) => severities[b.outcome] - severities[a.outcome]),
  };
}

function ranked(evaluations: readonly TrialEvaluation[]): TrialEvaluation[] {
  return evaluations.toSorted(
    (a, b) =>
      severityOf(a) - severityOf(b) ||
      distanceOf(a) - distanceOf(b) ||
      doubtsIn(a) - doubtsIn(b) ||
      Number(failsAlike(b)) - Number(failsAlike(a)),
  );
}

function severityOf({ results: [worst] }: TrialEvaluation): number {
  return worst ? severities[worst.outcome] : 0;
}

function doubtsIn({ results }: TrialEvaluation): number {
  return results.filter(({ code, outcome }) => code === "odd-response" || outcome === "undecided")
    .length;
}

/** A half-made object is one difference from the state without it, but the whole object shows what it lacks. */
function distanceOf(evaluation: TrialEvaluation): number {
  const { context } = evaluation;
  const open = openIn(evaluation).map(({ difference }) => difference);
  const isMade =
    context.nearest.calls.length === 0 && open.some((one) => damageOf(one) === "extra-effect");
  return isMade ? Number.MAX_SAFE_INTEGER : open.length;
}
