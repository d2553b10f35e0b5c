// Recognizes two kinds of difference in a race of `explore` that need not be bugs. A read and a background worker have many steps
// by nature, so another actor may rightly come between two of them. No control shows that, because a control runs the actors one
// after the other, in the order `01` or `10`.
import type { ObservedTrial } from "../compare/controls.ts";
import type { Difference } from "../compare/differences.ts";
import { writesOf } from "../lines.ts";
import { plain, suggests } from "../normalize/names.ts";
import { isItem, listNameOf, nameOf, valuesAt } from "../normalize/places.ts";
import { countOf, isWord, marksOf, numberOf, textOf, type Value } from "../normalize/values.ts";
import type { LabelledDifference } from "./labels.ts";
import type { RuleContext } from "./rule-context.ts";

/**
 * Next to a write, any response may be a mix. Of two reads, each may see the count or the cache as in another order. But if an
 * order gives an object to only one of them, so must the race.
 */
export function isMixedRead(
  difference: Difference,
  { trial, pair, learned }: RuleContext,
): boolean {
  const { read, path, observed } = difference;
  const { responseTo } = trial.reads[read] ?? {};
  if (responseTo === undefined) return false;
  if (writesOf(pair).length > 0 || isAlsoIn(trial, difference, responseTo)) return true;
  const isDetail = path.length > 0 && marksOf(observed).length === 0;
  return isDetail && learned.controls.some((control) => isAlsoIn(control, difference, read));
}

/**
 * No control has a request between two commits of a worker, so such a trial may rightly keep what the worker has written so far. But
 * that must not damage a unique value, a state word, a check, an outside effect, or a sum on which both orders agree.
 */
export function mayBeOverlappedWork(difference: LabelledDifference, context: RuleContext): boolean {
  const { read, expected, observed, source, label } = difference;
  const { isBetweenCommits, committed = [], reads } = context.trial;
  // An older history keeps its findings in the fields that those commits did not name.
  const name = plain(isItem(difference) ? listNameOf(difference) : nameOf(difference));
  const isBetween = isBetweenCommits ?? committed.some((word) => plain(word).endsWith(name));
  if (!isBetween || source || reads[read]?.isStrict) return false;
  const isChanged = (one: Value) => countOf(observed, one) !== countOf(expected, one);
  const replacesData =
    label === "lost" || marksOf(expected).length > 0 || expected.filter(isWord).some(isChanged);
  // A worker may reset a number to 0 at its end, and a retry raises a version. A status is no sum.
  const isSum =
    difference.path.length > 0 &&
    Math.abs(numberOf(expected)) > 0 &&
    !suggests(nameOf(difference), "version") &&
    isLeftByBothOrders(difference, context);
  return !replacesData && !isSum;
}

function isLeftByBothOrders(difference: Difference, { learned }: RuleContext): boolean {
  const isExpected = ({ state }: ObservedTrial) =>
    textOf(valuesAt(state, difference)) === textOf(difference.expected);
  return ["01", "10"].every((order) => learned.orders.get(order)?.some(isExpected));
}

function isAlsoIn({ state }: ObservedTrial, { path, observed }: Difference, read: string): boolean {
  return state.has(read) && textOf(valuesAt(state, { read, path })) === textOf(observed);
}
