// Labels each difference between a trial of `explore` and a legal state. The rows of `table.ts` then decide by that label. The
// legal states are those of the controls, which have no race and no fault. `before` and `after` are the states without and with
// the operation. A failure sign is a value with which the application may have recorded a failure, such as a refund.
import { type Difference, damageOf, growthOf } from "../compare/differences.ts";
import { resultRead } from "../lines.ts";
import { fieldOf, isItem, isWithin, valuesAt } from "../normalize/places.ts";
import { countOf, isEmpty, lacking, numberOf } from "../normalize/values.ts";
import { isRefundedTwice, reverses } from "./recorded-failures.ts";
import type { RuleContext } from "./rule-context.ts";

/** `not applied`: the place is as in another control, or lacks what the calls add. So only a part of their work is there. */
type Label = "lost" | "repeated" | "new" | "not applied";
export type LabelledDifference = Difference & { readonly label: Label };

export function labelled(difference: Difference, context: RuleContext): LabelledDifference {
  return { ...difference, label: labelOf(difference, context) };
}

function labelOf(difference: Difference, context: RuleContext): Label {
  const { hasFault, before, losses, nearest } = context;
  if (difference.source) return difference.source === "retried effect" ? "repeated" : "new";
  // Only the state before the operation tells older data from its own.
  if ((!hasFault || before.size > 0) && losses.isLost(difference, nearest.state)) return "lost";
  if (isRepeated(difference, context)) return "repeated";
  return isNew(difference, context) ? "new" : "not applied";
}

export function isRepeatedEffect(difference: Difference, context: RuleContext): boolean {
  const isEffect = context.trial.reads[difference.read]?.promisedBy !== undefined;
  return isEffect && difference.observed.length > Math.max(1, mostAt(difference, context));
}

/** The most values that any control has at a place. */
function mostAt(difference: Difference, { learned }: RuleContext): number {
  const counts = learned.controls.map(({ state }) => valuesAt(state, difference).length);
  return Math.max(difference.expected.length, ...counts);
}

/** An item is there more often than in any control, or a number has taken its step twice. */
function isRepeated(difference: Difference, context: RuleContext): boolean {
  const failureSigns = context.failureSigns.filter((one) => isWithin(one, difference));
  if (failureSigns.some((one) => isRefundedTwice(one, context))) return true;
  if (isItem(difference) && growthOf(difference) > 0) {
    // A log may have a further entry about the failure.
    const notes = failureSigns.filter((sign) =>
      sign.observed.some((one) => one.type === "text" || reverses(one, context.known(sign))),
    );
    const noted = Math.max(
      0,
      ...[...Map.groupBy(notes, fieldOf).values()].map(({ length }) => length),
    );
    const most = mostAt(difference, context);
    return most > 0 && difference.observed.length - noted > most;
  }
  const [from = 0, to = 0] = [context.before, context.after].map((one) =>
    numberOf(valuesAt(one, difference)),
  );
  const isStep = difference.path.length > 0 && from !== to;
  return isStep && numberOf(difference.observed) - to === to - from;
}

/** The trial has a value here that no control has, such as a fallback. */
function isNew(difference: Difference, { known }: RuleContext): boolean {
  const { read, path, expected, observed } = difference;
  const isEmptyResult =
    read === resultRead && observed.every((one) => isEmpty(one) || one.text === "0");
  if (path[0] !== ".body" || isEmptyResult || damageOf(difference) === "lost-effect") return false;
  const added = lacking(observed, expected);
  // One id in a list has replaced another, as when a post has the wrong category.
  if (isItem(difference) && added.length === observed.length && expected.length > 0) return false;
  return added.length > 0 && added.every((one) => countOf(known(difference), one) === 0);
}
